/** Tests that the default seeds of `lin-kv` find Raft's classic mistakes, from nothing but what the clients see. */
import { expect } from 'vitest'
import { runLevel } from '#challenges/harness/level'
import { linKv } from '#challenges/levels/lin-kv'
import { gateRuns } from '../../harness/exhaustive.ts'
import { editedDesign, reportOf } from '../solutions.ts'

const RAFT = 'test/challenges/plain-raft.txt'

type Mistake = [name: string, level: number, seed: number, ...edits: [text: string, replacement: string][]]

const MISTAKES: Mistake[] = [
  [
    "commits an earlier term's entry by counting copies",
    5,
    41,
    ['if (termAt(n) === term) ', ''],
    ['propose([])', 'match.set(node.id, log.length); replicate()'],
  ],
  ['votes for any longer log', 2, 44, ['m.lastTerm === lastTerm && ', '']],
  ['votes for a shorter log', 2, 3, [' && m.last >= log.length', '']],
  ['votes twice in a term', 5, 1, [' && (votedFor ?? from) === from', '']],
  ['forgets its vote', 5, 15, ["'hard', { term, votedFor }", "'hard', { term }"]],
  [
    'votes before the sync',
    5,
    26,
    ["sendSynced(from, { type: 'voted'", "disk.sync(); node.send(from, { type: 'voted'"],
  ],
  ["counts an earlier term's vote", 2, 22, ['m.granted && m.term === term', 'm.granted']],
  ['counts a duplicated vote', 7, 6, ['votes.add(from)', 'votes.add(votes.size)']],
  ["ignores the previous entry's term", 2, 24, ['termAt(m.prev) !== m.prevTerm', 'm.prev > log.length']],
  ['truncates without a conflict', 2, 73, ['let index = m.prev', 'truncate(m.prev); let index = m.prev']],
  [
    'acknowledges before the sync',
    3,
    33,
    [
      "sendSynced(from, { type: 'appended', term, ok: true",
      "disk.sync(); node.send(from, { type: 'appended', term, ok: true",
    ],
  ],
  [
    "counts the leader's copy before the sync",
    3,
    33,
    ['disk.sync().then(() => role', 'disk.sync(); Promise.resolve().then(() => role'],
  ],
  ['keeps its match indexes between terms', 7, 17, ['match.clear()', '']],
  ['campaigns before the sync', 5, 122, ['await disk.sync()', 'disk.sync()']],
  ['truncates its log only in memory', 5, 128, ['disk.delete(', 'void (']],
  ['forgets a term in which it did not vote', 7, 68, ['batch.length = 0\n    save()', 'batch.length = 0']],
]

gateRuns('votes for a shorter').each(MISTAKES)(
  'a Raft that %s fails level %i',
  async (_name, level, seed, ...edits) => {
    const report = /^the operations on each key are linearizable/
    expect(await reportOf(linKv, await editedDesign(RAFT, edits), { level, seed, report, shrinks: false })).toMatch(
      report,
    )
    const { failure } = await runLevel(linKv, level, await editedDesign(RAFT, []), { seed })
    expect(failure?.text, 'the same run without the mistake').toBeUndefined()
  },
)
