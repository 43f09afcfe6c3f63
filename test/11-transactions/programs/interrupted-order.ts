import { Orchestrator } from '#client/sagas/saga-orchestrator'
import { sleep } from '#message-passing/clock'
import { errorMessage } from '#message-passing/error-message'
import { Random } from '#message-passing/random'
import { runSaga, type SagaStep } from '#transactions/saga'
import { crashAfter } from '#transactions/simulated/faults'
import { MemoryStore } from '#transactions/simulated/memory-store'
import { Participant } from '#transactions/simulated/participant'
import { Transactions } from '#transactions/transaction'
import type { Program } from '../../harness/program.ts'

export async function chargedWithoutSeat({ clock, print }: Program): Promise<void> {
  const transactions = new Transactions(new MemoryStore(), { clock, random: new Random(1) })

  async function buy(customer: string): Promise<void> {
    const hasSeat = await transactions.run(async (transaction) => {
      if ((await transaction.get('friday:12')) !== undefined) return false
      print(`the payment provider charges ${customer}`)
      transaction.set('friday:12', customer)
      return true
    })
    print(`${customer} ${hasSeat ? 'has the seat' : 'has no seat'}`)
  }
  await Promise.all([buy('ada'), buy('ben')])
}

export async function interruptedOrder({ clock, print }: Program): Promise<void> {
  const store = new MemoryStore()
  const seat = new Participant('reserve the seat', print)
  const card = new Participant('charge the card', print)
  const ticket = new Participant('issue the ticket', print)
  const steps = [seat, card, ticket]

  await crashAfter(store, 2, (connection) => runSaga({ store: connection, clock }, 'order-1', steps))
  print('the orchestrator crashes before it can log the charge')
  print(`the saga is ${await runSaga({ store, clock }, 'order-1', steps)}; charges: ${card.effects}`)
}

/** The provider sends the e-mail at the first request, but its responses are lost for half a second. */
function confirmation({ clock, print }: Program): SagaStep {
  const sent = new Set<string>()
  return {
    name: 'send the confirmation',
    async run(key) {
      if (!sent.has(key)) print('send the confirmation: done')
      sent.add(key)
      if (clock.now() < 500) throw new Error('timeout')
      return 'done'
    },
    async compensate() {},
  }
}

export async function undoneAfterConfirmation({ clock, print }: Program): Promise<void> {
  const steps = [new Participant('reserve the seat', print), confirmation({ clock, print })]
  print(`the saga is ${await runSaga({ store: new MemoryStore(), clock }, 'order-1', steps)}`)
}

export async function confirmedOrder({ clock, print }: Program): Promise<void> {
  const store = new MemoryStore()
  const steps = [
    new Participant('reserve the seat', print),
    { ...confirmation({ clock, print }), pointOfNoReturn: true },
  ]
  const resume = () => new Orchestrator({ store, clock }, 'order-1', steps).run()
  await resume().catch((error: unknown) =>
    print(errorMessage(error).replace(', and ', ',\n  and ').replace('; ', ';\n  ')),
  )
  await sleep(clock, 1_000)
  print(`the saga is ${await resume()}`)
}
