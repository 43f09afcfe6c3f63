/** The checks of stages 5 and 6 on our program after 6c, with the mistakes that are hardest to expose or other timeouts. */
import { expect, test } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { type Edit, programFolder } from '../program-folder.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

const checkStep = checkStepInWarmWorker()
const folderWith = programFolder()

/** By default the copy doesn't publish its state, so the checks have to find the mistake from outside. */
function copyWith(file: string, text: string, replacement: string, { publishes = false } = {}) {
  const silence: readonly Edit[] = publishes ? [] : [['inspection.ts', 'inspection.hasSubscribers', 'false']]
  return folderWith(programAfter(root, '6c'), [[file, text, replacement], ...silence])
}

const STALE = '!election.acceptTerm(this, term)'
const SAVE = 'await turn.save()'
const FINISH = 'await finishTurn('
const COMPARE_LOGS = 'theirs.lastTerm !== ours.lastTerm'

/** Each has a seed of its check that exposes it. If a change moves that seed, `ANY_SEED=1` names the new one. */
const MISTAKES = [
  [
    '5a',
    'counts a vote of an earlier term',
    /arrives late/,
    1,
    'raft.ts',
    STALE,
    `${STALE} && message.type !== 'vote'`,
  ],
  ['5b', 'compares only the lengths of logs', /missed a write/, 2, 'election.ts', COMPARE_LOGS, 'false'],
  ['5b', 'truncates on every append', /erases no/, 1, 'follower.ts', 'log.termAt(index) !== entry.term', 'true'],
  ['5b', "commits an earlier term's entry", /by counting/, 3, 'commit.ts', 'termAt(index) !==', 'term !=='],
  [
    '5b',
    'commits beyond the verified part',
    /trusts only/,
    1,
    'follower.ts',
    'commitIndex, index)',
    'commitIndex, log.lastIndex)',
  ],
  [
    '5b',
    'counts an answer of an earlier term',
    /elected again/,
    2,
    'raft.ts',
    STALE,
    `${STALE} && message.type !== 'appendReply'`,
  ],
  [
    '5c',
    'votes before it syncs',
    /vote twice/,
    3,
    'replica.ts',
    FINISH,
    `for (const { to, message } of raft.outbox) if (message.type === 'vote') this.#context.send(to, message)\n${FINISH}`,
  ],
  ['5c', 'acknowledges after a failed write', /has synced it/, 3, 'turn.ts', SAVE, `${SAVE}.catch(() => {})`],
  [
    '5d',
    'numbers its requests from zero',
    /has restarted/,
    2,
    'cluster.ts',
    'randomUUID()',
    'this.#options.self.id + (this.count = (this.count ?? 0) + 1)',
  ],
  ['6a', 'reports a timeout as NOTDONE', /true reply/, 2, 'retry.ts', 'usedRoute === undefined', 'true'],
  ['6b', 'applies every retry', /same leader/, 2, 'state-machine.ts', 'this.#appliedIds.has(request.id)', 'false'],
  ['6b', 'ignores a lost connection', /has overtaken/, 1, 'peers.ts', 'this.losses++', '{}'],
  ['6c', 'exits without draining', /rolling restart/, 1, 'shutdown.ts', '[closed,', '[null,'],
] as const

gateRuns('5c', '6b').for(MISTAKES)(
  'step %s fails a node that %s',
  async ([step, , names, seed, file, text, replacement]) => {
    const folder = copyWith(file, text, replacement)
    const pinned = process.env.ANY_SEED ? undefined : seed
    const { checks } = await checkStep({ folder, step, only: true, names, seed: pinned, skipsShrinking: true })
    const failure = checks.find(({ state }) => state === 'failed')?.failure
    expect.soft(failure?.seed).toBe(seed)
    expect(failure?.text).toMatch(
      /^Broken promise: (a term has|an acknowledged|the cluster behaves|a command applies|a follower retries|a node that stops)/,
    )
    expect(failure?.text.split('\n').length).toBeLessThanOrEqual(16)
  },
)

test('step 5b fails a node that counts an answer of an earlier term, by its published state', {
  tags: 'exhaustive',
}, async () => {
  const folder = copyWith('raft.ts', STALE, `${STALE} && message.type !== 'appendReply'`, { publishes: true })
  const { checks } = await checkStep({
    folder,
    step: '5b',
    only: true,
    names: /elected again/,
    seed: 2,
    skipsShrinking: true,
  })
  expect(checks[0]?.failure?.text).toMatch(/^Broken promise: a leader's match index/)
})

test('a node with a much longer election timeout passes step 5a', { tags: 'exhaustive' }, async () => {
  const folder = copyWith('election.ts', 'ELECTION_TIMEOUT_MS * (', '1_000 * (')
  const { checks } = await checkStep({ folder, step: '5a', only: true })
  expect(checks.filter(({ state }) => state !== 'passed')).toEqual([])
})

test('the search of step 5c fails a node that compares only the lengths of logs, and its seed repeats that', {
  tags: 'exhaustive',
  timeout: 300_000,
}, async () => {
  const folder = copyWith('election.ts', COMPARE_LOGS, 'false')
  const options = { folder, step: '5c', only: true, names: /hits the last recovery/ } as const
  const failureOf = async (seed?: number) =>
    (await checkStep({ ...options, ...(seed && { seed }) })).checks.find(({ state }) => state === 'failed')?.failure
  const failure = await failureOf()
  expect(failure?.text).toMatch(/^Broken promise: (an acknowledged|the cluster behaves)/)
  expect(failure?.seed, 'a run that follows others').toBeGreaterThan(1)
  expect((await failureOf(failure?.seed))?.text).toBe(failure?.text)
})
