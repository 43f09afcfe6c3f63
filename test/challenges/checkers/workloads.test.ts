/** Tests the workloads under Maelstrom's rules, on programs that do too little or have habits of other languages. */
import { expect, test } from 'vitest'
import { WORKLOADS } from '#challenges/catalog'
import type { Level } from '#challenges/harness/challenge'
import { runLevel } from '#challenges/harness/level'
import { echo } from '#challenges/levels/echo'
import { program, solutionOf } from '../solutions.ts'

const KAFKA = `const logs = {}
  const offsetOf = (index) => '(integer) ' + (2n ** 62n + BigInt(index))
  node.on('send', ({ key, msg }) => ({ offset: offsetOf((logs[key] ??= []).push(msg) - 1) }))
  node.on('poll', ({ offsets }) => hangs() ? new Promise(() => {}) : { msgs: Object.fromEntries(Object.entries(offsets).map(([key, from]) =>
    [key, (logs[key] ?? []).map((msg, index) => [offsetOf(index), msg]).filter(([offset]) => from === 0 || offset >= from)])) })
  for (const type of ['commit_offsets', 'list_committed_offsets']) node.on(type, () => ({ offsets: {} }))`
const FORGETFUL = `node.on('txn', async ({ txn }) => {
    await node.sleep(200)
    const lists = {}
    return { txn: txn.map(([type, key, value]) => type === 'r' ? [type, key, [...(lists[key] ?? [])]] : ((lists[key] ??= []).push(value), [type, key, value])) }
  })`
const WEAK = { options: { 'consistency-models': 'read-committed' } }

test.each<[string, string, RegExp, string, Partial<Level>?]>([
  [
    'g-counter',
    'rejects every add',
    /some add requests succeed/,
    `node.on('add', () => { throw new RpcError(13, '') }); node.on('read', () => ({ value: 0 }))`,
  ],
  [
    'g-set',
    'reads null',
    /and at \d+ ms no node had it/,
    `node.on('add', () => {}); node.on('read', () => ({ value: null }))`,
  ],
  ['kafka', 'has 64-bit offsets', /^passed$/, `const hangs = () => false; ${KAFKA}`],
  ['kafka', 'answers no final poll', /poll .* got no reply/, `const hangs = () => node.clock.now() > 3000; ${KAFKA}`],
  ['txn-list-append', 'is slow and forgetful', /strict-serializable/, FORGETFUL, { rate: 1_000 }],
  [
    'txn-rw-register',
    'stores nothing',
    /nothing stored.*\n.*stricter than Maelstrom/,
    `node.on('txn', (body) => body)`,
    WEAK,
  ],
  [
    'txn-rw-register',
    'reads 0',
    /must read as null/,
    `node.on('txn', ({ txn }) => ({ txn: txn.map(([type, key, value]) => [type, key, value ?? 0]) }))`,
  ],
])('a %s node that %s gets the verdict %s', async (name, _what, report, body, settings = {}) => {
  const level = {
    title: name,
    seeds: 1,
    nodeCount: 1,
    clientsPerNode: 1,
    durationMs: 3_000,
    availability: 0,
    ...settings,
  }
  const challenge = { ...echo, workload: WORKLOADS[name] ?? echo.workload, levels: [level] }
  const { failure } = await runLevel(challenge, 1, await solutionOf(program(body)), { shrinks: false })
  expect(failure?.text ?? 'passed').toMatch(report)
})
