/** Which commands may enter the log while the members run different releases. */

import { expect, test } from 'vitest'
import type { Change, LogCommand } from '#key-value-service/operation'
import { ClusterVersionGate, type ClusterVersionGateOptions, versionOf } from '#key-value-service/replica/version-gate'
import type { OutcomeCallback } from '#key-value-service/service'
import { MOVE_TYPE } from '#key-value-service/store/move'

/** The gate of node a, which reads `version`. Node b is a voter, and node c is a learner. */
function gateWith(versions: Readonly<Record<string, number>>, commandVersion = 2, version = 7) {
  const settles: OutcomeCallback[] = []
  const allowed: unknown[] = []
  const gate = new ClusterVersionGate({
    version,
    peers: { lastVersionOf: (id: string) => versions[id] },
    machine: { store: { types: {}, revision: 1, commandVersion } },
    driver: { state: { id: 'a', configuration: { voters: ['a', 'b'], formerVoters: [], learners: ['c'] } } },
    allow: (command: { version: number }, settle: OutcomeCallback) => {
      allowed.push(command.version)
      settles.push(settle)
    },
    atTurnEnd: queueMicrotask,
  } as unknown as ClusterVersionGateOptions) // the gate uses no other part of the store or of Raft
  return { gate, allowed, settles }
}

test.each<[string, Record<string, number>, number, boolean, number[]]>([
  ['all members support it', { b: 7, c: 8 }, 2, true, [7]],
  ['a voter is older', { b: 6, c: 7 }, 2, false, []],
  ['a learner is older', { b: 7, c: 6 }, 2, false, []],
  ['a member has not connected', { b: 7 }, 2, false, []],
  ['the log allows it already', {}, 7, true, []],
])('the gate decides on a new command if %s', (_, versions, commandVersion, isAllowed, logged) => {
  const { gate, allowed } = gateWith(versions, commandVersion)
  expect([gate.allows(7), allowed]).toEqual([isAllowed, logged])
})

test.each([
  [{ b: 7, c: 6 }, [6]],
  [{ b: 7 }, []],
])('with the members %j, the leader enables only what a rollback can read', (versions, logged) => {
  const { gate, allowed } = gateWith(versions)
  gate.allowAll()
  gate.allowAll()
  expect(allowed).toEqual(logged)
})

test('a server may join unless it is known to be too old for the log', () => {
  const { gate } = gateWith({ d: 5, e: 6 }, 6)
  expect([...'def'].map((id) => gate.allowsChange({ kind: 'add', id, address: '' }, () => {}))).toEqual([
    false,
    true,
    true,
  ])
  expect(gate.allowsChange({ kind: 'remove', id: 'd' }, () => {})).toBe(true)
})

test('a new command counts wherever it is nested', () => {
  const typed = { kind: 'other', key: new Uint8Array(1), type: 'stream', change: new Uint8Array(0) } as const
  const plain = { guards: [], steps: [], otherwise: [] }
  const commands: LogCommand[] = [
    typed,
    { kind: 'transaction', ...plain, steps: [typed] },
    { kind: 'transaction', ...plain, otherwise: [typed] },
    { kind: 'batch', guards: [], transactions: [plain, { ...plain, steps: [typed] }] },
    { kind: 'inSession', session: 1, serial: 1, firstOpen: 1, write: typed },
  ]
  expect(commands.map(versionOf)).toEqual([7, 7, 7, 7, 7])
})

const key = new Uint8Array(1)

test.each<[number, Change]>([
  [1, { kind: 'set', key, value: key, condition: { kind: 'absent' } }],
  [2, { kind: 'set', key, value: key, condition: { kind: 'unchanged', revision: 1 } }],
  [2, { kind: 'replace', key, value: key }],
  [2, { kind: 'expire', key, lifetime: { kind: 'forever' }, only: [] }],
  [3, { kind: 'addDecimal', key, by: key }],
  [7, { kind: 'other', key, type: 'stream', change: key }],
  [10, { kind: 'other', key, type: MOVE_TYPE, change: key }],
])('a change needs version %i, also among older steps in either branch (%#)', (version, change) => {
  const old = [{ kind: 'nothing' }] as const
  const nested = ['steps', 'otherwise'].map((branch) =>
    versionOf({ kind: 'transaction', guards: [], steps: old, otherwise: old, [branch]: [...old, change, ...old] }),
  )
  expect([versionOf(change), ...nested]).toEqual([version, Math.max(2, version), Math.max(2, version)])
})

test.each<[number, LogCommand]>([
  [2, { kind: 'openSession' }],
  [3, { kind: 'allow', version: 3 }],
  [6, { kind: 'beginAnew', above: 1 }],
  [7, { kind: 'joinSession', session: 1 }],
  [
    7,
    {
      kind: 'transaction',
      guards: [],
      steps: [{ kind: 'look', keys: [key], type: 'stream', question: key }],
      otherwise: [],
    },
  ],
  [8, { kind: 'configure', quotaBytes: 1, types: [] }],
])('version %i introduced the command %j', (version, command) => {
  expect(versionOf(command)).toBe(version)
})

test.each([
  [{ kind: 'done' }, [8]],
  [{ kind: 'not done', reason: 'late' }, [8, 8]],
] as const)('members of version 9 enable version 8, and after the outcome %j have proposed %j', (outcome, logged) => {
  const { gate, allowed, settles } = gateWith({ b: 9, c: 9 }, 2, 9)
  gate.allowAll()
  settles[0]?.(outcome)
  gate.allowAll()
  expect(allowed).toEqual(logged)
})

test('commands share an entry only once the log allows version 5', () => {
  expect([4, 5].map((version) => gateWith({ b: 7, c: 7 }, version).gate.areEntriesShared)).toEqual([false, true])
})
