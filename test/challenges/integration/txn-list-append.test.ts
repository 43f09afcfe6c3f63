import { expect, test } from 'vitest'
import { txnListAppend } from '#challenges/levels/txn-list-append'
import { program, reportOf, solutionOf, testChecker, type WrongSolution } from '../solutions.ts'

const HELPERS = `
function execute(lists, [type, key, value]) {
  if (type === 'r') return [type, key, lists[key] ?? null]
  lists[key] = [...(lists[key] ?? []), value]
  return [type, key, value]
}
async function update(node, key, change) {
  for (;;) {
    const from = await node.rpc('lin-kv', { type: 'read', key }).then(({ value }) => value, (error) => {
      if (error.code !== 20) throw error
      return {}
    })
    const to = { ...from }
    const result = change(to)
    try {
      await node.rpc('lin-kv', { type: 'cas', key, from, to, create_if_not_exists: true })
      return result
    } catch (error) {
      if (error.code !== 22) throw error
    }
  }
}`

const serving = (handler: string, topLevel = ''): string => program(`node.on('txn', ${handler})`, HELPERS + topLevel)

const WRONG: readonly WrongSolution[] = [
  {
    name: 'shares its lists at the top level of its module',
    level: 1,
    report: /strict-serializable\n.*missed the \d+ that T1 appended; T1 was over before T2 began/,
    source: serving('({ txn }) => ({ txn: txn.map((step) => execute(lists, step)) })', '\nconst lists = {}'),
  },
  {
    name: 'aborts every transaction that writes',
    level: 1,
    report: /are served while the cluster is healthy/,
    source: serving(
      `({ txn }) => { if (txn.some(([type]) => type !== 'r')) throw new RpcError(30, 'no'); return { txn } }`,
    ),
  },
  {
    name: 'runs each step on its own',
    level: 1,
    report: /\((G0|G1b|G1c|G-single|internal|lost update)[:)]/,
    source: serving(`async ({ txn }) => {
        const done = []
        for (const step of txn) done.push(await update(node, step[1], (lists) => execute(lists, step)))
        return { txn: done }
      }`),
  },
  {
    name: 'locks only the keys that it writes',
    level: 1,
    report: /\((G-single: read skew|G2-item: write skew)\)/,
    design: 'intents',
    edits: [
      [
        'lists.set(key, await lock(id, key, appended))',
        `const intent = appended.length === 0 && (await read<Intent>(key))
          lists.set(key, intent === false ? await lock(id, key, appended) : intent ? await resolve(intent) : [])`,
      ],
    ],
  },
  {
    name: 'answers read-only transactions from its own copy',
    level: 1,
    report: /was over before T\d began \(G-single-realtime/,
    design: 'order-first',
    edits: [
      [
        '({ txn }) => new Promise(',
        "({ txn }) => txn.every(([type]) => type === 'r') ? { txn: txn.map(execute) } : new Promise(",
      ],
    ],
  },
  {
    name: 'takes a lost reply for a lost race',
    level: 2,
    report: /appended \d+ only once \(duplicate elements\)/,
    design: 'order-first',
    edits: [['if (error.code !== ErrorCode.timeout) return undefined', 'return undefined']],
  },
  {
    name: 'commits with a blind write',
    level: 2,
    report: /transactions are strict-serializable/,
    design: 'intents',
    edits: [
      [
        "(await decide(id, 'committed')) === 'aborted'",
        "!(await ask(node, { type: 'write', key: id, value: 'committed' }))",
      ],
    ],
  },
  {
    name: 'waits forever for the locks of a crashed node',
    level: 3,
    seed: 3,
    report: /(served while the cluster is healthy|once the faults have healed)[\s\S]*crash/,
    design: 'intents',
    edits: [
      ['WAITS_MAX = 15', 'WAITS_MAX = Infinity'],
      ['await node.sleep(WAIT_MS)', 'await node.sleep(Math.min(WAIT_MS * (waits + 1), 300))'],
    ],
  },
  {
    name: 'keeps the whole database in one value',
    level: 5,
    report: /bytes of internal messages per operation, where 1000 is the limit/,
    source: program(
      `const queue = []
        node.on('txn', ({ txn }) => new Promise((resolve) => queue.push({ txn, resolve })))
        node.every(80, async () => {
          const batch = queue.splice(0)
          if (batch.length === 0) return
          const done = await update(node, 'all', (lists) => batch.map(({ txn }) => txn.map((step) => execute(lists, step))))
          batch.forEach(({ resolve }, index) => resolve({ txn: done[index] }))
        })`,
      HELPERS.replaceAll(/(key|true) \}\)/g, '$1 }, 100)'),
    ),
  },
]

test('a lock that is never released is reported as a stuck node, in a shrunk run', {
  tags: 'exhaustive',
  timeout: 300_000,
}, async () => {
  const source = program(`const kv = (body) => node.rpc('lin-kv', body, 200)
    const lock = { type: 'cas', key: 'lock', from: 0, to: 1, create_if_not_exists: true }
    node.on('txn', async ({ txn }) => {
      while (!(await kv(lock).catch(() => false))) await node.sleep(50)
      const { value: db } = await kv({ type: 'read', key: 'db' }).catch((e) => { if (e.code !== 20) throw e; return { value: {} } })
      const done = txn.map(([f, k, v]) => (f === 'r' ? [f, k, db[k] ?? []] : ((db[k] = [...(db[k] ?? []), v]), [f, k, v])))
      await kv({ type: 'write', key: 'db', value: db })
      await kv({ type: 'write', key: 'lock', value: 0 })
      return { txn: done }
    })`)
  const report = /once the faults have healed.* 1 fault and 1?\d operations? \(shrunk/s
  expect(await reportOf(txnListAppend, await solutionOf(source), { level: 2, seed: 1, report })).toMatch(report)
})

testChecker(txnListAppend, WRONG, { intents: [1, 2, 3, 4] })
