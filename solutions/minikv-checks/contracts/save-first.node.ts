/** The direct checks of `write-ahead.ts` and `turn.ts`, which let nothing out before the disk has it. */

import type { Command } from '#minikv/command'
import type { Reply } from '#minikv/reply'
import type * as Turn from '#minikv/turn'
import type * as WriteAhead from '#minikv/write-ahead'
import { type Contract, contractsOf, type Demand } from '#minikv-checks/contracts/contract'
import { sequences } from '#minikv-checks/contracts/inputs'
import { type Probe, show } from '#minikv-checks/contracts/probe.node'
import { codeOf } from '#minikv-checks/contracts/replies'
import { countOf } from '#minikv-checks/contracts/wording'

type Names = readonly (readonly Command['name'][])[]
/** What an append or a save does. No clause forbids giving up on a slow one, but it must not count as done. */
type Disk = 'takes 5 ms' | 'rejects' | 'takes minutes'

/** What `handleBatch` has done. */
interface Handled {
  readonly requests: readonly { readonly commands: readonly Command[]; readonly responses: Reply[][] }[]
  readonly appends: readonly Command[][]
  readonly applied: readonly Command[]
  readonly hasRejected: boolean
}

/** `SETNX` arrives only in stage 7, and must then be logged too. */
const BATCHES: readonly Names[] = [
  ...sequences(sequences(['SET', 'GET'] as const, 1, 2), 1, 2),
  [['DEL'], ['INCR']],
  [['SETNX']],
]
/** All commands of these have the same key, and replaying the log needs each of their writes. */
const ONE_KEY_BATCHES: readonly Names[] = [
  [['INCR'], ['INCR']],
  [
    ['SET', 'GET'],
    ['INCR', 'GET'],
  ],
]
const LARGE_BATCH: Names = Array(150).fill(['SET'])

const writeAhead = contractsOf<typeof WriteAhead>('write-ahead.ts')
const turn = contractsOf<typeof Turn>('turn.ts')

function waitFor(probe: Probe, disk: Disk): Promise<void> {
  return disk === 'takes minutes' ? probe.stall() : probe.sleep(5)
}

function isWrite({ name }: Command): boolean {
  return name !== 'GET'
}

function showCommands(commands: readonly Command[]): string {
  return `[${commands.map(({ name, key }) => `${name} ${key}`).join(', ')}]`
}

/** The store of this check returns a command's key as its reply. */
function showReplies(replies: readonly Reply[]): string {
  if (!Array.isArray(replies)) return show(replies)
  const showOne = (reply: Reply) =>
    reply?.type === 'bulk' ? `reply to ${reply.value}` : (codeOf(reply) ?? show(reply))
  return `[${replies.map(showOne).join(', ')}]`
}

async function handle(
  probe: Probe,
  module: typeof WriteAhead,
  names: Names,
  logsFirst: Demand,
  disk: Disk,
): Promise<Handled> {
  const fails = disk === 'rejects'
  const hasOneKey = ONE_KEY_BATCHES.includes(names)
  let count = 0
  const requests = names.map((each) => {
    const commands = each.map((name): Command => ({ name, key: hasOneKey ? 'k' : `k${++count}`, value: '1' }))
    const responses: Reply[][] = []
    const respond = (replies: Reply[]) => {
      probe.note(`respond(${showReplies(replies)})`)
      responses.push(replies)
    }
    return { commands, responses, respond }
  })
  const appends: Command[][] = []
  const logged = new Set<string>()
  const applied: Command[] = []
  const apply = (command: Command): Reply => {
    probe.note(`store.apply(${command.name} ${command.key})`)
    logsFirst(
      !isWrite(command) || logged.has(command.key),
      `apply ${command.name} ${command.key} only after an awaited log.append with that command has succeeded. Every command but GET is a write`,
      'the log does not have that write at this point',
    )
    applied.push(command)
    return { type: 'bulk', value: command.key }
  }
  const append = async (commands: Command[]) => {
    if (commands.length === 0) return
    probe.note(`log.append(${showCommands(commands)}) began`)
    await waitFor(probe, disk)
    probe.note(fails ? 'the append failed' : 'the append finished')
    if (fails) throw new Error('EIO')
    appends.push([...commands])
    for (const { key } of commands) logged.add(key)
  }
  const remark = names.flat().includes('SETNX') ? '. SETNX is a write that a later stage adds' : ''
  probe.begin(
    'handleBatch',
    () =>
      `a batch of ${countOf(requests.length, 'request')}, with the commands ${requests
        .slice(0, 2)
        .map(({ commands }) => showCommands(commands))
        .join(
          ' and ',
        )}${requests.length > 2 ? ' and so on' : ''}${remark}${disk === 'takes 5 ms' ? '' : `. log.append ${disk}`}`,
  )
  const batch = requests.map(({ commands, respond }) => ({ commands: [...commands], respond }))
  const { state, error } = await probe.outcome(() => module.handleBatch(batch, { apply }, { append }))
  if (state === 'rejected' && disk === 'takes 5 ms') throw error
  // After the replies, a rejection is the right ending, so the report must not point at its line.
  if (requests.every(({ responses }) => responses.length > 0)) probe.error = undefined
  return { requests, appends, applied, hasRejected: state === 'rejected' }
}

/** The checks of a single server's batch, and of a Raft node's turn. */
export const SAVE_FIRST_CONTRACTS: readonly Contract[] = [
  writeAhead('2a.1', async (probe, module, { answers, logsFirst, oneAppend }) => {
    for (const names of [...BATCHES, ...ONE_KEY_BATCHES, LARGE_BATCH]) {
      const { requests, appends, applied } = await handle(probe, module, names, logsFirst, 'takes 5 ms')
      const all = requests.flatMap(({ commands }) => commands)
      answers(
        showCommands(applied) === showCommands(all),
        () =>
          `apply each command once before it resolves, reads and writes alike in the batch's order: ${showCommands(all)}`,
      )
      for (const { commands, responses } of requests)
        answers(
          responses.map(showReplies).join() === showReplies(commands.map(({ key }) => ({ type: 'bulk', value: key }))),
          () =>
            `call respond once on the request ${showCommands(commands)}, with an array of the replies to exactly those commands`,
          () => `that request got ${countOf(responses.length, 'response')}`,
        )
      oneAppend(
        appends.length <= 1 && appends.flat().every(isWrite),
        'collect the writes of all requests, without any GET, and pass them to one log.append',
      )
      logsFirst(
        showCommands(appends.flat()) === showCommands(all.filter(isWrite)),
        () => `log each write once, in the batch's order: ${showCommands(all.filter(isWrite))}`,
      )
    }
    await handle(probe, module, [['SET']], logsFirst, 'takes minutes')
  }),

  writeAhead('4a.1', async (probe, module, { tellsTruth, escalates }) => {
    for (const names of BATCHES.filter((each) => each.flat().some((name) => name !== 'GET'))) {
      const { requests, hasRejected } = await handle(probe, module, names, escalates, 'rejects')
      for (const { commands, responses } of requests) {
        const [replies] = responses
        const isAnswered = responses.length === 1 && replies?.length === commands.length
        tellsTruth(
          isAnswered,
          () =>
            `call respond once on the request ${showCommands(commands)} before it rejects, with ${countOf(commands.length, 'error reply', 'error replies')}: one for each command`,
        )
        // A read has no effect, so both codes are true of it.
        const codesFor = (command: Command) => (isWrite(command) ? ['UNCERTAIN'] : ['UNCERTAIN', 'NOTDONE'])
        tellsTruth(
          commands.every((command, at) => codesFor(command).includes(codeOf(replies?.[at]) ?? '')),
          'reply with the code UNCERTAIN, because a failed append may still have reached the file, and then takes effect at the restart',
        )
      }
      escalates(hasRejected, 'throw the error again after it has replied, so that the supervisor replaces this owner')
    }
  }),

  turn('5c', async (probe, { finishTurn }, { savesFirst, runsAll, stops }) => {
    const saves: readonly (readonly [disk: Disk, code?: string])[] = [
      ['takes 5 ms'],
      ['rejects'],
      ['rejects', 'EIO'],
      ['rejects', 'ENOSPC'],
      ['takes minutes'],
    ]
    for (const [disk, code] of saves) {
      const fails = disk === 'rejects'
      const calls: string[] = []
      let isSaved = false
      const step = (name: string) => () => {
        calls.push(name)
        probe.note(`it called ${name}()`)
        if (fails) stops(false, `not call ${name}() after a failed save, and reject with the save's error`)
        savesFirst(
          isSaved,
          `await save() before it calls ${name}(), which shows the turn's changes outside the node`,
          'the save had not finished',
        )
      }
      const save = async () => {
        probe.note('save() began')
        if (calls.push('save') > 1 && fails) stops(false, "reject with the first save's error, without saving again")
        await waitFor(probe, disk)
        probe.note(fails ? 'the save failed' : 'the save finished')
        if (fails) throw Object.assign(new Error('the disk failed'), code && { code })
        isSaved = true
      }
      const failure = `fails after 5 ms${code === undefined ? '' : `, with the code ${code}`}`
      probe.begin('finishTurn', `a turn whose save ${fails ? failure : disk}`)
      const steps = { save, send: step('send'), apply: step('apply'), report: step('report') }
      const { state } = await probe.outcome(() => finishTurn(steps))
      const hasRunAll = calls.toSorted().join() === 'apply,report,save,send'
      if (fails)
        stops(
          state === 'rejected',
          "reject with the save's error, so that the supervisor restarts the node from its file",
        )
      else if (disk === 'takes 5 ms' || state !== 'rejected') {
        runsAll(
          state === 'resolved' && hasRunAll,
          'call each of save(), send(), apply() and report() exactly once, and then resolve',
        )
        runsAll(calls.indexOf('apply') < calls.indexOf('report'), 'call apply() before report()')
      }
    }
  }),
]
