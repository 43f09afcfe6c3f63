import { expect, test } from 'vitest'
import { start } from '#challenges/designs/unique-ids/blocks'
import { runLevel } from '#challenges/harness/level'
/** Tests the checker of the `unique-ids` challenge. */
import { uniqueIds } from '#challenges/levels/unique-ids'
import { program, testChecker } from '../solutions.ts'

const TWICE = /no ID is issued twice/

testChecker(
  uniqueIds,
  [
    {
      name: 'shares a counter through a module',
      level: 1,
      report: /issued 0 .* and so did n\d/,
      source: program(`node.on('generate', () => ({ id: next++ }))`, 'let next = 0'),
    },
    {
      name: 'shares a counter through the global object',
      level: 1,
      report: TWICE,
      source: program(`node.on('generate', () => ({ id: (globalThis.next = (globalThis.next ?? 0) + 1) }))`),
    },
    {
      name: "returns the request's msg_id",
      level: 1,
      report: TWICE,
      source: program(`node.on('generate', ({ msg_id }) => ({ id: msg_id }))`),
    },
    {
      name: 'reserves only one block for each start',
      level: 3,
      seed: 36,
      report: /no ID is issued twice/,
      design: 'blocks',
      edits: [
        ['BLOCK_SIZE = 1_000', 'BLOCK_SIZE = 500\nlet blocks = 0'],
        ['count === reserved', 'blocks++ === 0'],
      ],
    },
    {
      name: 'tells its starts apart by the wall clock',
      level: 3,
      report: /twice[\s\S]*jumps \d+ ms back/,
      shrinks: true,
      source: program(
        `let next = 0; const boot = Date.now(); node.on('generate', () => ({ id: [node.id, boot, next++] }))`,
      ),
    },
    {
      name: 'asks one node for every ID',
      level: 2,
      report: /every request is served/,
      source: program(
        `let next = 0; node.on('next', () => ({ id: next++ })); node.on('generate', () => node.rpc(node.ids[0], { type: 'next' }))`,
      ),
    },
    {
      name: 'counts in memory',
      level: 3,
      report: /and again at[\s\S]*1 fault/,
      shrinks: true,
      source: program(`let next = 0; node.on('generate', () => ({ id: [node.id, next++] }))`),
    },
    {
      name: 'trusts the wall clock',
      level: 3,
      report: /no ID is issued twice[\s\S]*wall clock of n\d jumps \d+ ms back/,
      shrinks: true,
      source: program(`let last = 0, count = 0
        node.on('generate', () => { const now = Date.now(); count = now === last ? count + 1 : 0; last = now; return { id: [now, node.id, count] } })`),
    },
    {
      name: 'answers before its sync has finished',
      level: 3,
      report: TWICE,
      design: 'blocks',
      edits: [['await synced', '']],
    },
    {
      name: 'lets only the first request of a block wait for its sync',
      level: 3,
      report: /no ID is issued twice[\s\S]*the crash undid its unsynced writes to \["reserved"\]/,
      shrinks: true,
      design: 'blocks',
      edits: [['await synced', 'if (count % BLOCK_SIZE === 0) await synced']],
    },
    {
      name: 'draws six random digits',
      level: 1,
      report: TWICE,
      source: program(`node.on('generate', () => ({ id: Math.floor(Math.random() * 1e6) }))`),
    },
    {
      name: 'syncs for every ID',
      level: 5,
      report: /disk syncs per operation, where 0.05/,
      design: 'blocks',
      edits: [['= 1_000', '= 1']],
    },
  ],
  { random: [1, 2, 3] },
)

test('a correct design passes a run in which all disks stall from the first request to the last', async () => {
  const { failure, tried } = await runLevel(uniqueIds, 3, start, { seed: 759 })
  expect(tried?.[0]).toContain('(0 with a known outcome)')
  expect(failure?.text).toBeUndefined()
})
