/** What a replica's state keeps and drops when it takes a snapshot, installs one, or begins a restore. */
import { expect, test, vi } from 'vitest'
import type { Answer, LogCommand, Write } from '#key-value-service/operation'
import { COMMAND_VERSION_MAX } from '#key-value-service/peers/messages'
import type { Peers } from '#key-value-service/peers/peers'
import { encodeEntries, encodeUpdate } from '#key-value-service/replica/log-command'
import { Members } from '#key-value-service/replica/members'
import { StateMachine, type StateMachineOptions } from '#key-value-service/replica/state-machine'
import { SESSION_MS } from '#key-value-service/session'
import { VirtualClock } from '#message-passing/virtual-clock'
import { configurationEntry, configurationOf } from '#raft/core/configuration'
import { CompactingStorage } from '#raft/disk/compacting-storage'
import type { Snapshot } from '#raft/disk/snapshot-storage'
import { SimulatedFolders } from '#raft/simulated/folders'
import { formatResult, increment, set } from '../../07-key-value-service/fixtures/store-fixture.ts'

const ALLOW: LogCommand = { kind: 'allow', version: 11 }
const JOIN: LogCommand = { kind: 'joinSession', session: 7 }
const inSession = (serial: number, write: Write): LogCommand => ({
  kind: 'inSession',
  session: 7,
  serial,
  firstOpen: 1,
  write,
})

/** A state machine without Raft. */
function replica(logBytesMin = Infinity, isAwaited = true) {
  const clock = new VirtualClock()
  const peers = { addAddress: vi.fn(), retire: vi.fn(), applyConfiguration: vi.fn() }
  const members = new Members(peers as unknown as Peers, undefined, () => {}) // it calls nothing else
  const answers: Answer[] = []
  const onFatal = (error: unknown) => expect.fail(`${error}`)
  const { promise: snapshot, resolve: onFinished } = Promise.withResolvers<Snapshot>()
  const draft: CompactingStorage['draft'] = async (start) => {
    const own = await (await CompactingStorage.open(new SimulatedFolders().open(), { onFatal })).draft(start)
    const { finish } = own
    return Object.assign(own, {
      finish: () =>
        finish()
          .then(onFinished)
          .then(() => snapshot),
    })
  }
  const machine = new StateMachine({
    ...{ clock, members, storage: {}, firstSerial: 1, atTurnEnd: queueMicrotask, isAwaited: () => isAwaited },
    ...{ onSlice() {}, onReplaced() {}, onReconfigured() {}, onSnapshot() {} },
    snapshots: { storage: { draft }, logBytesMin, onFatal },
    onApplied: (_origin: string, _serial: number, answer: Answer) => answers.push(answer),
  } as unknown as StateMachineOptions) // without TTLs and reads, it uses nothing else
  let index = 0
  /** Applies the updates at the time `atMs`, and returns the last result. */
  const apply = (updates: readonly LogCommand[], atMs = 1) => {
    const requests = updates.map((update, serial) => ({ serial, update: encodeUpdate(update) }))
    for (const command of encodeEntries(atMs, 'a', requests, true)) machine.apply(++index, { term: 1, command })
    return formatResult(answers.at(-1))
  }
  return { clock, peers, members, machine, answers, snapshot, apply }
}

test('a running replica stops at a command version that it does not know, in an entry or in the leader’s snapshot', async () => {
  const [leader, follower] = [replica(1), replica()]
  const version = COMMAND_VERSION_MAX + 1
  const message = `written by a newer release: command version ${version}`
  expect(() => follower.apply([{ kind: 'allow', version }])).toThrow(message)
  leader.machine.store.commandVersion = version
  leader.apply([increment('n')])
  await expect(follower.machine.prepare(await leader.snapshot)).rejects.toThrow(message)
})

test('a snapshot carries the members, and its receiver learns who has joined and who has left', async () => {
  const [leader, follower] = [replica(1), replica()]
  const addresses = new Map(Object.entries({ d: 'host:4', e: 'host:5' }))
  const configuration = { ...configurationOf(['a', 'b', 'd']), addresses, retired: ['c', 'e'] }
  leader.machine.apply(1, configurationEntry(configuration, 1))
  expect(await follower.members.read(await leader.snapshot)).toEqual(configuration)
  expect(follower.members.inSnapshot, 'for its own next snapshot').toEqual({ configuration })
  expect(follower.peers.addAddress.mock.calls).toEqual([['d', { host: 'host', port: 4 }]])
  expect(follower.peers.retire.mock.calls).toEqual([['c'], ['e']])
})

test('entries that wait to be applied are dropped when a snapshot that covers them is installed', async () => {
  const [leader, follower] = [replica(1), replica()]
  leader.apply([increment('n')])
  const adopt = await follower.machine.prepare(await leader.snapshot)
  follower.apply([{ kind: 'delete', keys: Array.from({ length: 10_000 }, () => new Uint8Array(6)) }, increment('n')])
  expect(follower.answers, 'the increment waits for the next turn').toHaveLength(1)
  adopt()
  await follower.clock.advance(10)
  expect(follower.apply([increment('n')])).toBe('2')
})

test('a snapshot has the sessions as they were at its entry, with their deadlines', async () => {
  const [leader, follower] = [replica(1), replica()]
  leader.apply([ALLOW, JOIN, inSession(1, increment('n'))], 5)
  leader.apply([inSession(2, increment('n'))], 9)
  const adopt = await follower.machine.prepare(await leader.snapshot)
  adopt()
  expect(follower.machine.store.sessions.find(7)?.expiresAtMs).toBe(5 + SESSION_MS)
  expect(follower.apply([inSession(1, increment('n')), inSession(2, increment('n')), increment('n')])).toBe('3')
})

test('a session that is joined twice still knows its commands', () => {
  expect(replica().apply([JOIN, inSession(1, increment('n')), JOIN, inSession(1, increment('n'))])).toBe('1')
})

test('sessions keep at most 32 MiB of responses, also in a store that was installed from a snapshot', async () => {
  const [leader, follower] = [replica(1), replica()]
  for (const each of [leader, follower]) each.apply([ALLOW, JOIN, inSession(1, set('a', '1'))])
  const adopt = await follower.machine.prepare(await leader.snapshot)
  adopt()
  const { answers } = follower.machine.store.sessions.find(7) ?? expect.fail('no session')
  answers.set(2, { kind: 'value', value: new Uint8Array(2 ** 25) }) // stands for many smaller responses
  follower.apply([inSession(2, set('a', '2')), increment('n')])
  expect([...answers.values()].map(formatResult)).toEqual(['done', 'refused: answer not kept'])
})

test.each([
  [0, 5, 10 ** 9 + 5],
  [10 ** 12, 5, 10 ** 12 + 2 * 10 ** 9],
  [5, 10 ** 12, 10 ** 12 + 10 ** 9],
])(
  'after a restore above %i, one above %i starts at revision %i, although the clock is wrong',
  (first, above, revision) => {
    const { machine, apply } = replica()
    apply([ALLOW, JOIN])
    if (first > 0) apply([{ kind: 'beginAnew', above: first }])
    apply([{ kind: 'beginAnew', above }])
    expect([machine.store.revision, machine.store.commandVersion]).toEqual([revision, 11])
    expect(apply([inSession(1, increment('n'))])).toBe('refused: no session')
  },
)

test('a backup that waits for an entry learns that the replica has stopped', () => {
  const [{ machine }, observe] = [replica(), vi.fn()]
  machine.observers.add(observe)
  machine.stop()
  expect(observe.mock.calls).toEqual([[undefined]])
})

test('the responses of a closed session no longer count against the limit', () => {
  const { machine, apply } = replica()
  const save = (session: number, mib: number) => {
    apply([{ kind: 'joinSession', session }])
    machine.store.sessions.find(session)?.answers.set(1, { kind: 'value', value: new Uint8Array(mib * 2 ** 20) })
    apply([{ kind: 'inSession', session, serial: 1, firstOpen: 1, write: set('a', '1') }, increment('n')])
  }
  apply([ALLOW])
  save(1, 16)
  apply([{ kind: 'closeSession', session: 1 }])
  save(2, 17)
  expect(machine.store.sessions.find(2)?.answers.get(1)?.kind).toBe('value')
})

test('a replica that owes no reply still saves the reads of a session’s command for a retry', () => {
  const { apply } = replica(Infinity, false)
  const read = { kind: 'transaction', guards: [], steps: [{ kind: 'values', keys: [] }], otherwise: [] } as const
  expect([apply([read]), apply([JOIN, inSession(1, read)])].map((text) => text.includes('too large'))).toEqual([
    true,
    false,
  ])
})
