/** The checks of stages 5 and 6 on our program with the mistakes that are hardest to expose, and with other timeouts. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { checkStep } from '#minikv-checks/check.node'
import { root } from '../../../chapters/commands/root.ts'

function copyWith(file: string, text: string, replacement: string) {
  const folder = mkdtempSync(join(tmpdir(), 'minikv-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  cpSync(join(root, 'solutions/minikv'), folder, { recursive: true })
  const source = readFileSync(join(folder, file), 'utf8')
  expect(source.split(text), `${file} contains ${text} once`).toHaveLength(2)
  writeFileSync(join(folder, file), source.replace(text, replacement))
  return folder
}

const STALE = 'message.term < this.#state.term'
const SAVE = 'await this.#log.append(this.#state.takeUnsaved())'

test.for([
  ['5a', 'counts a vote of an earlier term', /arrives late/, 'raft.ts', STALE, `${STALE} && message.type !== 'vote'`],
  [
    '5b',
    'compares only the lengths of logs',
    /missed a write/,
    'raft.ts',
    'lastTerm < ourLastTerm || (lastTerm === ourLastTerm &&',
    '(',
  ],
  ['5b', 'truncates on every append', /erases no/, 'raft.ts', 'this.#state.termAt(index) !== entry.term', 'true'],
  [
    '5b',
    "commits an earlier term's entry",
    /by counting/,
    'raft.ts',
    'this.#state.termAt(onMajority) === this.#state.term',
    'onMajority > this.commitIndex',
  ],
  [
    '5b',
    'counts an answer of an earlier term',
    /elected again/,
    'raft.ts',
    STALE,
    `${STALE} && message.type !== 'appendReply'`,
  ],
  [
    '5c',
    'votes before it syncs',
    /vote twice/,
    'replica.ts',
    SAVE,
    `for (const { to, message } of this.#raft.outbox) if (message.type === 'vote') this.#context.send(to, message)\n${SAVE}`,
  ],
  ['5c', 'acknowledges after a failed write', /has synced it/, 'replica.ts', SAVE, `${SAVE}.catch(() => {})`],
  [
    '5d',
    'numbers its requests from zero',
    /has restarted/,
    'cluster.ts',
    'randomUUID()',
    'this.#options.id + (this.count = (this.count ?? 0) + 1)',
  ],
  ['6a', 'reports a timeout as NOTDONE', /true reply/, 'cluster.ts', '(!wasProposed)', '(true)'],
  ['6b', 'applies every retry', /same leader/, 'replica.ts', 'this.#appliedIds.has(request.id)', 'false'],
  ['6c', 'exits without draining', /rolling restart/, 'server.ts', 'Promise.allSettled(this.#inProgress)', 'null'],
] as const)('step %s fails a node that %s', async ([step, , names, file, text, replacement]) => {
  const { checks } = await checkStep({ folder: copyWith(file, text, replacement), step, only: true, names })
  const lines = checks.find(({ state }) => state === 'failed')?.failure?.text.split('\n') ?? ['every check passed']
  expect(lines[0]).toMatch(
    /^Broken promise: (a term has|an acknowledged|the cluster behaves|a command applies|a node that stops)/,
  )
  expect(lines.length).toBeLessThanOrEqual(16)
})

test('a node with a much longer election timeout passes step 5a', async () => {
  const folder = copyWith('raft.ts', 'ELECTION_TIMEOUT_MS * (', '1_000 * (')
  const { checks } = await checkStep({ folder, step: '5a', only: true })
  expect(checks.filter(({ state }) => state !== 'passed')).toEqual([])
})

test('the search of step 5c fails a node that compares only the lengths of logs, and its seed repeats that', async () => {
  const folder = copyWith('raft.ts', 'lastTerm < ourLastTerm || (lastTerm === ourLastTerm &&', '(')
  const options = { folder, step: '5c', only: true, names: /hits the last recovery/ } as const
  const failureOf = async (seed?: number) =>
    (await checkStep({ ...options, ...(seed && { seed }) })).checks.find(({ state }) => state === 'failed')?.failure
  const failure = await failureOf()
  expect(failure?.text).toMatch(/^Broken promise: (an acknowledged|the cluster behaves)/)
  expect(failure?.seed, 'a run that follows others').toBeGreaterThan(1)
  expect((await failureOf(failure?.seed))?.text).toBe(failure?.text)
}, 300_000)
