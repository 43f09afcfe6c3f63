/**
 * Chapter 11 demo. A fencing token stops a paused lock holder, transfers keep their total while their coordinators
 * crash, and a saga is resumed and compensated.
 */
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'
import { FencedValue, StaleToken } from '#transactions/fencing'
import { DistributedLock } from '#transactions/lock'
import { runSaga } from '#transactions/saga'
import { balancesOf, OPENING_BALANCE, openAccounts, totalOf, transfer } from '#transactions/simulated/bank'
import { crashAfter, unreliable } from '#transactions/simulated/faults'
import { MemoryStore } from '#transactions/simulated/memory-store'
import { Participant } from '#transactions/simulated/participant'
import type { Store } from '#transactions/store'
import { Transactions } from '#transactions/transaction'
import { runIfMain } from '../commands/run-if-main.ts'
import { type DemoContext, heading, numberWithin } from '../demo-context.ts'
import { legend, SceneStuck, suggest } from '../demo-scenes.ts'

/** The demo's command-line flags, with their defaults. */
export const flags = {
  crashes: 'the percentage of coordinators that crash, from 0 to 100 (default: 40)',
} as const

const ACCOUNTS = ['ada', 'ben', 'cleo', 'dan']
const ROUNDS = 6
/** A transfer between two keys needs this many writes if nothing conflicts. */
const WRITES = 7
/** Each account pays three times, so no balance becomes negative, whichever transfers commit. */
const AMOUNT_MAX = 33

/** Runs the sections of the demo in order. Each has its own virtual clock, and returns its verdict. */
export async function demo(context: DemoContext): Promise<void> {
  const crashRate = numberWithin(context.options, 'crashes', { usual: 40, least: 0, most: 100 }) / 100
  const verdicts: string[] = []
  for (const section of [showFencing, showTransfers, showSaga]) {
    const clock = new VirtualClock()
    const [verdict] = await Promise.all([section({ ...context, clock }, crashRate), clock.runUntilIdle()])
    verdicts.push(verdict)
  }
  for (const line of ['', ...verdicts]) context.print(line)
  suggest(context, '11-transactions', {
    'npm run chapter 11 -- --seed 7': 'other transfers, the same total',
    'npm run chapter 11 -- --crashes 100': 'every coordinator crashes',
  })
}

async function showFencing(context: DemoContext): Promise<string> {
  const { clock, print } = context
  heading(context, 'A lock holder pauses')
  legend(
    context,
    'ada pauses until her lock expires. Each holder gets a higher number, its fencing token.',
    'The store rejects a token that is lower than one that it has seen.',
  )
  const store = new MemoryStore()
  const plan = new FencedValue(store, 'plan')
  const tokens: number[] = []
  for (const name of ['ada', 'ben']) {
    const lease = await new DistributedLock(store, clock, 'plan').acquire(1_000, 5_000)
    if (lease === undefined) throw new SceneStuck(`${name} did not get the lock within 5 seconds`)
    await plan.read(lease.token)
    print(`${name} acquires the lock at ${clock.now()} ms, with token ${lease.token}`)
    tokens.push(lease.token)
  }
  try {
    await plan.write(tokens[0] ?? 0, 'ada’s plan')
    print('ada resumes, and her write is accepted')
    return 'WRONG: the former lock holder could still write.'
  } catch (error) {
    if (!(error instanceof StaleToken)) throw error
    print('ada resumes, and her write is rejected')
    return 'The fencing token stopped the former lock holder.'
  }
}

async function showTransfers(context: DemoContext, crashRate: number): Promise<string> {
  const { clock, print } = context
  heading(context, 'Two transfers at a time, while coordinators crash')
  legend(
    context,
    'A row shows two concurrent transfers, and the balances after them.',
    '"crash" means that the client that coordinates the transfer crashed during its commit.',
  )
  const [store, random] = [new MemoryStore(), new Random(context.seed)]
  const on = (connection: Store) => new Transactions(connection, { clock, random, lockTimeoutMs: 100 })
  await openAccounts(on(store), ACCOUNTS)
  // The transfers have their own random numbers, so they don't depend on how many requests a commit sends.
  const plan = new Random(context.seed)
  let [transferCount, crashCount] = [0, 0]
  const transferAtRandom = async (): Promise<string> => {
    const first = transferCount++ % ACCOUNTS.length
    const second = (first + plan.integer(1, ACCOUNTS.length)) % ACCOUNTS.length
    const [from = '', to = ''] = [ACCOUNTS[first], ACCOUNTS[second]]
    const amount = plan.integer(10, AMOUNT_MAX + 1)
    const writes = plan.chance(crashRate) ? plan.integer(2, WRITES) : Infinity
    const hasCrashed = await crashAfter(unreliable(store, clock, random, 0), writes, (connection) =>
      on(connection).run((transaction) => transfer(transaction, from, to, amount)),
    )
    if (hasCrashed) crashCount += 1
    return `${from} pays ${to} ${amount}${hasCrashed ? ', crash' : ''}`.padEnd(25)
  }
  const row = (cells: readonly (string | number)[]) => cells.map((cell) => String(cell).padStart(6)).join('')
  print(' '.repeat(50) + row([...ACCOUNTS, 'total']))
  const [opening, totals] = [ACCOUNTS.length * OPENING_BALANCE, new Set<number>()]
  for (let round = 0; round < ROUNDS; round++) {
    const transfers = await Promise.all([transferAtRandom(), transferAtRandom()])
    const balances = await on(store).run((transaction) => balancesOf(transaction, ACCOUNTS))
    print(transfers.join('') + row([...balances, totalOf(balances)]))
    totals.add(totalOf(balances))
  }
  const crashes = `${crashCount} of ${transferCount} coordinators crashed`
  return totals.size === 1 && totals.has(opening)
    ? `${crashes}, and the total was ${opening} in every snapshot.`
    : `WRONG: ${crashes}, and the total was not always ${opening}.`
}

async function showSaga(context: DemoContext): Promise<string> {
  const { clock, print } = context
  heading(context, 'A saga is interrupted, and its last step fails')
  legend(
    context,
    'An orchestrator runs the steps of a saga in order. If one fails, it undoes them, which is called compensation.',
  )
  const store = new MemoryStore()
  const ticket = new Participant('issue the ticket', print)
  ticket.isRejecting = true
  const steps = [new Participant('reserve the seat', print), new Participant('charge the card', print), ticket]
  await crashAfter(store, 2, (connection) => runSaga({ store: connection, clock }, 'order-1', steps))
  print('the orchestrator crashes, and another one resumes')
  print(`the saga is ${await runSaga({ store, clock }, 'order-1', steps)}`)
  return steps.every(({ effects }) => effects === 0)
    ? 'The saga undid every step of the order that failed.'
    : 'WRONG: a step of the order that failed is still in effect.'
}

runIfMain(11, import.meta.url)
