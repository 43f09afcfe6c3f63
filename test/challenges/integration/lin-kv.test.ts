import { linKv } from '#challenges/levels/lin-kv'
import { program, testChecker, type WrongSolution } from '../solutions.ts'

const EXECUTE = `
function execute(values, { type, key, value, from, to }) {
  if (type !== 'write' && !values.has(key)) throw new RpcError(20, 'missing')
  if (type === 'read') return { value: values.get(key) }
  if (type === 'cas' && values.get(key) !== from) throw new RpcError(22, 'mismatch')
  values.set(key, type === 'cas' ? to : value)
}`

/** Correct and durable, but one node has all the data. */
function singlePrimary(primary: string): string {
  return program(
    `const values = { has: (key) => values.get(key) !== undefined, get: (key) => node.disk.get('v' + key), set: (key, value) => node.disk.set('v' + key, value) }
    node.on('run', async ({ id, request }) => {
      if (node.disk.get(id)) throw new RpcError(13, 'duplicate')
      node.disk.set(id, true)
      try { return execute(values, request) } finally { await node.disk.sync() }
    })
    for (const type of ['read', 'write', 'cas'])
      node.on(type, (request) => node.rpc('${primary}', { type: 'run', id: crypto.randomUUID(), request }))`,
    EXECUTE,
  )
}

const WRONG: readonly WrongSolution[] = [
  {
    name: 'shares a map at the top level of its module',
    level: 1,
    report: /linearizable\n {2}but on key \d+, .* got error 20 .* so the key existed/,
    source: program(
      `for (const type of ['read', 'write', 'cas']) node.on(type, (request) => execute(values, request))`,
      `const values = new Map()\n${EXECUTE}`,
    ),
  },
  {
    name: 'rejects every request',
    level: 1,
    report: /are served while the cluster is healthy/,
    source: program(
      `for (const type of ['read', 'write', 'cas']) node.on(type, () => { throw new RpcError(11, 'no') })`,
    ),
  },
  {
    name: 'acknowledges writes and claims that no key exists',
    level: 1,
    report: /got error 20 \(no such key\), although the write .* so the key existed/,
    source: program(
      `node.on('write', () => {})
        for (const type of ['read', 'cas']) node.on(type, () => { throw new RpcError(20, 'missing') })`,
    ),
  },
  {
    name: "reads a follower's copy",
    level: 1,
    report: /the read on .* (had been replaced|the key existed)/,
    design: 'raft',
    edits: [
      [
        'const deadlineMs =',
        "if (request.type === 'read' && values.has(request.key)) return { value: values.get(request.key) }\nconst deadlineMs =",
      ],
    ],
  },
  {
    name: 'reads on a leader that may have been deposed',
    level: 2,
    report: /linearizable\n {2}but on key \d+, the read on /,
    design: 'raft',
    edits: [
      ['isStable: true', 'isStable: false'],
      ['if (batch.push(', "if (request.type === 'read') return execute(values, request)\nif (batch.push("],
    ],
  },
  {
    name: 'applies a retried request twice',
    level: 2,
    report: /linearizable/,
    design: 'raft',
    edits: [['results.get(id) ?? execute', 'execute']],
  },
  {
    name: 'reports a timeout as a definite failure',
    level: 2,
    seed: 8,
    report: /got error 11, which promises that it had no effect/,
    design: 'raft',
    edits: [['new RpcError(ErrorCode.timeout', 'new RpcError(ErrorCode.temporarilyUnavailable']],
  },
  {
    name: 'acknowledges a state before it is synced',
    level: 3,
    seed: 15,
    report: /linearizable[\s\S]*crash/,
    design: 'caspaxos',
    edits: [['accepted: ballot, state })\n    await disk.sync()', 'accepted: ballot, state })']],
  },
  ...['n1', 'n2', 'n3'].map((primary) => ({
    name: `keeps all data on ${primary}`,
    level: 4,
    report: /a majority serves requests again/,
    source: singlePrimary(primary),
  })),
  {
    name: 'forgets its vote in a restart',
    level: 5,
    seed: 33,
    report: /diverge on "entry \d+"/,
    design: 'raft',
    edits: [
      ['isStable: true', 'isStable: false'],
      ['votedFor: last.votedFor', 'votedFor: undefined'],
    ],
  },
  {
    name: 'gives each request its own log entry',
    level: 6,
    report: /messages between nodes per operation, where 6 is the limit/,
    design: 'raft',
    edits: [['BATCH_MS = 30', 'BATCH_MS = 0']],
  },
]

testChecker(linKv, WRONG, { caspaxos: [1, 2, 3, 4, 5, 7] })
