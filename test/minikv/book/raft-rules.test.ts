/** Raft's rules, as the checks apply them to published state. */
import { describe, expect, test } from 'vitest'
import { Random } from '#message-passing/random'
import { LESSONS } from '#minikv-checks/harness/lessons'
import { CompactedLogs } from '#minikv-checks/inspection/compacted-logs'
import { termsOf } from '#minikv-checks/inspection/log-terms'
import { GapInLog, isSameState, type NodeState, readState } from '#minikv-checks/inspection/node-state'
import { RuleChecker } from '#minikv-checks/inspection/rule-checker'
import type { Design } from '../model-node.ts'
import { ModelCluster } from '../model-raft.ts'

const SEEDS = Number(process.env.RULE_SEEDS ?? 40)
/** In its run, a node without a disk votes, and crashes before it publishes its vote. */
const UNPUBLISHED_VOTE_SEED = 877
const NODES = ['a', 'b', 'c']
const [COMPACTS, CHANGES] = [{ compacts: true }, { spares: 1 }]
const CRASHES = { crashes: 'with a disk' } as const

function run(design: Design, random: Random): ModelCluster {
  const cluster = new ModelCluster(design, random)
  for (let step = 0; step < 1_500 && cluster.broken === undefined; step++) cluster.step()
  return cluster
}

test('no correct design breaks a rule', () => {
  const totals = { commits: 0, compactions: 0, changes: 0, losses: 0 }
  for (const seed of [...Array.from({ length: SEEDS }, (_, at) => at + 1), UNPUBLISHED_VOTE_SEED]) {
    const random = new Random(seed)
    const pick = <const T>(...choices: T[]) => choices[random.integer(0, choices.length)] as T // the index is in range
    const design = {
      size: pick(3, 3, 5),
      publishes: pick('before saving', 'after sending', 'later'),
      onlyOnChange: pick(true, false),
      batchMax: pick(1, 3, 8),
      hasPreVote: pick(true, false),
      hasEmptyEntry: pick(true, false),
      sendsWhileSyncing: pick(true, false),
      isLiteral: pick(true, false),
      crashes: pick('never', 'with a disk', 'with a disk', 'without a disk'),
      compacts: pick(true, false),
      resigns: pick(true, false),
      spares: pick(undefined, undefined, 0, 1, 2),
      ...(seed !== UNPUBLISHED_VOTE_SEED && {
        tearsWrites: pick(true, false),
        publishesBeforeLoading: pick(true, false, false, false),
        showsLeaderAsVote: pick(true, false),
        showsFirstMembersOutside: pick(true, false),
        hidesMatchIndex: pick(true, false, false),
      }),
    }
    const { broken, highestCommit, counts } = run(design, random)
    expect(broken, `seed ${seed}: ${JSON.stringify(design)}`).toBeUndefined()
    totals.commits += highestCommit
    totals.compactions += counts.compactions
    totals.changes += counts.changes
    totals.losses += counts.losses
  }
  expect(totals.commits, 'the runs commit entries').toBeGreaterThan(SEEDS)
  expect(totals.compactions, 'the runs take snapshots').toBeGreaterThan(SEEDS)
  expect(totals.changes, 'the runs change members').toBeGreaterThan(SEEDS)
  expect(totals.losses, 'restarts lose entries that were published, but not saved').toBeGreaterThan(0)
})

test.for([
  ['clears its vote', 'keeps its one vote', 3],
  ['votes twice', 'keeps its one vote', 3],
  ['keeps its vote', 'clears its vote', 3],
  ['keeps its role', 'becomes a follower', 3],
  ['counts an old voted', 'votes of a majority', 3],
  ['ignores the log', 'as recent as its own', 3],
  ['always truncates', 'only where they conflict', 3],
  ['ignores a conflict', 'only where its log matches', 3],
  ['appends duplicates', 'each at its index', 3],
  ['confirms its whole log', 'match index counts only', 3],
  ['commits too far', 'a follower commits only', 3],
  ['counts itself twice', 'is on a majority', 5],
  ['counts old entries', 'entries of its own term', 3],
  ['compacts its whole log', 'covers only committed entries', 3, COMPACTS],
  ['saves its own term', 'the term of its last entry', 3, COMPACTS],
  ['empties its log', 'keeps the entries that follow its snapshot', 3, COMPACTS],
  ['installs over its log', 'keeps the entries that follow its snapshot', 3, COMPACTS],
  ['installs an old snapshot', 'never goes back to an older snapshot', 3, COMPACTS],
  ['changes two members', 'one node at a time', 3, CHANGES],
  ['changes again at once', 'after the previous one is committed', 3, CHANGES],
  ['changes before its own term', 'before it changes the members', 3, CHANGES],
  ['campaigns while joining', 'once its log makes it a member', 3, CHANGES],
  ['counts non-members', 'majority', 3, CHANGES],
  ['keeps overwritten members', 'has just dropped entries', 3, CHANGES],
  ['takes no members from a snapshot', 'has just taken or installed a snapshot', 3, { ...CHANGES, ...COMPACTS }],
  ['loses its last entry', 'had confirmed entry', 3, CRASHES],
  ['loses its last entry', 'no longer on a majority', 3, { ...CRASHES, hidesMatchIndex: true }],
  ['saves no entry after its snapshot', 'gets all entries after its snapshot', 3, { ...CRASHES, ...COMPACTS }],
  ['saves no vote with its snapshot', 'without a vote', 3, { ...CRASHES, ...COMPACTS }],
  ['saves no term with its snapshot', 'has restarted in term 0', 3, { ...CRASHES, ...COMPACTS }],
] as const)('a node that %s breaks the rule "%s"', ([mistake, rule, size, features]) => {
  const plain = { onlyOnChange: false, hasPreVote: false, sendsWhileSyncing: false, isLiteral: false }
  const design = { ...plain, crashes: 'never', ...features, size, mistake, batchMax: 1, hasEmptyEntry: false } as const
  let broken: string | undefined
  for (let seed = 1; seed <= 100 && !broken?.includes(rule); seed++)
    broken = run({ ...design, publishes: 'after sending' }, new Random(seed)).broken
  expect(broken).toContain(rule)
})

test('if a voter doesn’t record its vote, the report counts votedFor, and not the votes that were sent', () => {
  const checker = new RuleChecker(NODES, () => false, NODES, false)
  const publish = (node: string, role: string, votedFor: string | null) =>
    checker.check({ node, before: undefined, now: readState({ role, term: 1, votedFor }, NODES) }, 0)
  for (const node of ['b', 'c']) publish(node, 'follower', null)
  expect(publish('a', 'leader', 'a')?.suspicion.seen).toContain('only 1 of the 3 nodes had set votedFor to a')
})

describe('a node with the committed entries 1 and 2, and an entry 3,', () => {
  /** Returns what the node's next state breaks. */
  function suspicionOf(next: object, { restarts = false, maySendSnapshots = true }) {
    const [checker, logs] = [new RuleChecker(NODES, () => false, NODES, maySendSnapshots), new CompactedLogs()]
    const stateOf = (fields: object) => logs.restore(readState({ role: 'follower', term: 2, ...fields }, NODES))
    const check = (node: string, now: NodeState, before?: NodeState) => checker.check({ node, before, now }, 0)
    const before = stateOf({ log: [1, 2, 2], commitIndex: 1 })
    const earlier = [check('a', stateOf({ log: [1, 2, 2] })), check('c', stateOf({ log: [1, 2, 2] }))]
    earlier.push(check('b', stateOf({ log: [1, 2, 2], commitIndex: 2 })), check('a', before))
    expect(earlier.filter(Boolean)).toEqual([])
    return check('a', stateOf(next), restarts ? undefined : before)?.suspicion
  }

  test.for([0, 1])('must not restart with a snapshot that gives entry 2 the term %i', (term) => {
    const restartWith = (term: number) => suspicionOf({ log: [2], logStart: { index: 2, term } }, { restarts: true })
    expect([restartWith(term)?.seen, restartWith(2)]).toEqual([expect.stringContaining('is of term 2'), undefined])
  })

  test('that drops entry 3 with a snapshot is sent to step 7b only if that snapshot may be from the leader', () => {
    const next = { log: [], logStart: { index: 2, term: 2 }, commitIndex: 2 }
    expect(suspicionOf(next, { maySendSnapshots: false })?.lesson).toBe(LESSONS.snapshotApplied)
    expect(suspicionOf(next, {})?.lesson).toBe(LESSONS.installSnapshot)
  })
})

describe('a published state', () => {
  test('may have Maps, entries instead of terms, a placeholder at index 0, and further fields', () => {
    const log = [{ term: 0 }, { term: 1 }, { term: 1 }, { term: 2 }]
    const matchIndex = new Map([['b', 3]])
    const state = readState({ role: 'Leader', votedFor: undefined, log, matchIndex, votes: new Set('ab') }, NODES)
    log.pop()
    matchIndex.clear()
    expect(state).toMatchObject({ role: 'leader', votedFor: null, matchIndex: { b: 3 }, further: { votes: '[a b]' } })
    expect(termsOf(state.log ?? [])).toEqual([1, 1, 2])
    expect(readState({}, NODES).votedFor).toBeUndefined()
  })

  test('has the terms of its compacted entries restored, if an earlier state had their last term', () => {
    const logs = new CompactedLogs()
    const restored = (state: object) => logs.restore(readState(state, NODES))
    restored({ log: [1, 1, 3] })
    const logStart = { index: 4, term: 3 }
    expect(termsOf(restored({ log: [3, 4], logStart }).log ?? [])).toEqual([1, 1, 3, 3, 3, 4])
    expect(termsOf(restored({ log: [logStart], logStart }).log ?? [])).toEqual([1, 1, 3, 3])
    expect(restored({ log: [], logStart: { index: 9, term: 7 } }).hasUnknownPrefix).toBe(true)
  })

  test('may name nodes that run nowhere, once members can change', () => {
    const state = { members: new Set('xa'), matchIndex: { x: 0 } }
    expect(readState(state, NODES)).toMatchObject({ members: ['a', 'x'], matchIndex: { x: 0 } })
    expect(() => readState(state, NODES, false)).toThrow('matchIndex is {x:0}')
    expect(readState({ members: 3 }, NODES, false).members).toBeUndefined()
  })

  test('is the same as another only if all fields are', () => {
    const [logStart, members] = [{ index: 1, term: 1 }, ['a', 'b']]
    const base = {
      role: 'leader',
      term: 2,
      votedFor: 'a',
      commitIndex: 1,
      log: [2],
      logStart,
      members,
      matchIndex: { b: 1 },
    }
    const changes: Record<Exclude<keyof NodeState, 'hasUnknownPrefix'>, readonly object[]> = {
      role: [{ role: 'follower' }],
      term: [{ term: 3 }],
      votedFor: [{ votedFor: null }],
      commitIndex: [{ commitIndex: 2 }],
      log: [{ log: [2, 2] }, { log: [3] }, { log: [2, 3] }, { log: undefined }],
      logStart: [{ logStart: { index: 2, term: 1 } }, { logStart: { index: 1, term: 2 } }],
      hasPlaceholder: [{ log: [0, 2] }],
      members: [{ members: ['a', 'c'] }, { members: NODES }, { members: undefined }],
      matchIndex: [{ matchIndex: { b: 2 } }, { matchIndex: { c: 1 } }, { matchIndex: undefined }],
      further: [{ nextIndex: 1 }],
    }
    const isSame = (change: object) => isSameState(readState(base, NODES), readState({ ...base, ...change }, NODES))
    expect(isSame({})).toBe(true)
    expect(Object.values(changes).flat().filter(isSame)).toEqual([])
  })

  test('is shown without control characters, even if it is circular', () => {
    const cycle: Record<string, unknown> = { text: '\u001b[2J' }
    cycle.self = cycle
    expect(readState({ cycle }, NODES).further.cycle).toMatch(/^\{text:\\x1b\[2J self:[^\p{Cc}]+…\}+$/u)
  })

  test.for([
    [null, 'the state is null, but should be an object'],
    [{ role: { name: 'leader' } }, 'role is {name:leader}, but should be "follower"'],
    [{ term: '2' }, 'term is "2", but should be an integer'],
    [{ votedFor: 'z' }, `votedFor is "z", but should be null or a node's ID (a, b, c)`],
    [{ log: 3 }, 'log is 3, but should be an array'],
    [{ log: [1, undefined] }, 'log[1] is undefined'],
    [{ log: [1, Number.NaN] }, 'log[1] is NaN'],
    [{ commitIndex: -1 }, 'The first entry has index 1'],
    [{ matchIndex: [3, 2] }, 'matchIndex is [3 2], but should be a Map or an object'],
    [{ matchIndex: { b: Number.NaN } }, 'matchIndex of b is NaN'],
    [{ logStart: 7 }, 'logStart is 7, but should be the { index, term }'],
    [{ logStart: { index: 7, term: undefined } }, 'logStart.term is undefined'],
    [{ members: 'a,b' }, 'members is "a,b", but should be an array or a Set'],
    [{ members: ['a', 'a'] }, 'members is [a a], but should be a list that has each ID once'],
  ] as const)('%j is rejected with the name of the field', ([published, message]) => {
    expect(() => readState(published, NODES)).toThrow(message)
  })

  test.for([[[1, undefined, 2]], [[undefined, undefined, 1]]])('with the log %j has a gap', ([log]) => {
    expect(() => readState({ log }, NODES)).toThrow(GapInLog)
  })
})
