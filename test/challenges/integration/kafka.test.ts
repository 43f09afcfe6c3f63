import { kafka } from '#challenges/levels/kafka'
import { program, testChecker, type WrongSolution } from '../solutions.ts'

const IN_MEMORY = `
const logs = {}
const committed = {}
const handlers = {
  send: ({ key, msg }) => ({ offset: (logs[key] ??= []).push(msg) - 1 }),
  poll: ({ offsets }) => ({ msgs: Object.fromEntries(Object.entries(offsets).map(([key, from]) =>
    [key, (logs[key] ?? []).map((msg, offset) => [offset, msg]).slice(from)])) }),
  commit_offsets: ({ offsets }) => { for (const key in offsets) committed[key] = Math.max(committed[key] ?? 0, offsets[key]) },
  list_committed_offsets: () => ({ offsets: committed }),
}`

/** Sends every request to n1. `before` and `after` surround its execution there. */
function onFirstNode(before = '', after = '', recovery = ''): string {
  return program(
    `const replies = new Map()
    const run = ({ id, request }) => replies.get(id) ?? replies.set(id, handlers[request.type](request) ?? {}).get(id)
    ${recovery}
    node.on('run', async (call) => { ${before}; const reply = structuredClone(run(call)); ${after}; return reply })
    for (const type in handlers) node.on(type, (request) => node.rpc('n1', { type: 'run', id: crypto.randomUUID(), request }))`,
    IN_MEMORY,
  )
}

const WRONG: readonly WrongSolution[] = [
  {
    name: 'shares its logs at the top level of its module',
    level: 1,
    report: /an offset has only one message/,
    source: program('for (const type in handlers) node.on(type, handlers[type])', IN_MEMORY),
  },
  {
    name: 'rejects every request',
    level: 1,
    report: /are served while the cluster is healthy/,
    source: program(`for (const type in handlers) node.on(type, () => { throw new RpcError(11, 'no') })`, IN_MEMORY),
  },
  {
    name: 'answers every poll with nothing',
    level: 1,
    report: /every acknowledged message can be polled/,
    design: 'list-per-key',
    edits: [['{ msgs: Object.fromEntries(await Promise.all(polls)) }', '{ msgs: {} }']],
  },
  {
    name: 'recognizes the final polls, and answers only those',
    level: 1,
    report: /a poll is at most 1000 ms behind/,
    design: 'list-per-key',
    edits: [['const polls =', 'if (node.clock.now() < 7000) return { msgs: {} }\nconst polls =']],
  },
  {
    name: 'starts a poll after the requested offset',
    level: 1,
    report: /a poll skips no message/,
    design: 'list-per-key',
    edits: [['.slice(from)', '.slice(from + 1)']],
  },
  {
    name: 'overwrites a committed offset with a lower one',
    level: 1,
    report: /a committed offset never goes back/,
    design: 'list-per-key',
    edits: [['Math.max(committed, offset)', 'offset']],
  },
  {
    name: 'appends again after a lost reply',
    level: 2,
    report: /a message has only one offset/,
    design: 'list-per-key',
    edits: [['log.some(isOwn) ? log : ', '']],
  },
  {
    name: 'reports a timeout as a definite failure',
    level: 2,
    report: /got error 11, which promises that it had no effect/,
    design: 'list-per-key',
    edits: [
      ['ATTEMPTS_MAX = 10', 'ATTEMPTS_MAX = 4'],
      ['new RpcError(ErrorCode.timeout', 'new RpcError(ErrorCode.temporarilyUnavailable'],
    ],
  },
  {
    name: 'gives up with a definite error after its client has timed out',
    level: 2,
    seed: 25,
    report: /error 11/,
    design: 'list-per-key',
    edits: [['RpcError(ErrorCode.timeout', 'RpcError(ErrorCode.temporarilyUnavailable']],
  },
  {
    name: 'keeps its logs in the memory of one node',
    level: 3,
    report: /an offset has only one message[\s\S]*n1 crash/,
    source: onFirstNode(),
  },
  {
    name: 'keeps its logs on the disk of one node',
    level: 4,
    report: /a majority serves requests again/,
    source: onFirstNode(
      'node.disk.set(call.id, call)',
      'await node.disk.sync()',
      'for (const id of node.disk.keys()) run(node.disk.get(id))',
    ),
  },
  {
    name: 'asks the service for every request',
    level: 5,
    report: /requests to services per operation, where 1 is the limit/,
    design: 'list-per-key',
    edits: [],
  },
]

testChecker(kafka, WRONG, { 'list-per-key': [1, 2, 3, 4] })
