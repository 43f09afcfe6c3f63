/** Elections after log compaction. Inside a server, indexes are relative to the start of its compacted log. */
import { describe, expect, test } from 'vitest'
import { OneServer } from './fixtures/one-server.ts'

/** Returns a server whose snapshot covers entries 1 to 5 and ends in term 2, followed by entries of these terms. */
function compacted(...log: readonly number[]): OneServer {
  return new OneServer({ snapshot: [5, 2], log, term: 4 })
}

describe('a server with a compacted log', () => {
  test.each([
    ['ends at the snapshot', [5, 2], [], 'yes'],
    ['extends past the snapshot', [6, 2], [], 'yes'],
    ['is empty, like the compacted log', [0, 0], [], 'no'],
    ['ends before the snapshot', [4, 2], [], 'no'],
    ['is longer, but ends in an earlier term than the snapshot', [9, 1], [], 'no'],
    ['lacks an entry after the snapshot', [6, 3], [3, 3], 'no'],
    ['ends in a higher term', [6, 4], [3, 3], 'yes'],
  ] as const)(
    "takes its snapshot into account when the candidate's log %s",
    (_, [lastIndex, lastTerm], log, answer) => {
      const voter = compacted(...log)
      const last = log.length === 0 ? 'entry 5 of term 2, which is in its snapshot' : 'entry 7 of term 3'
      voter.receives('b', { kind: 'requestVote', term: 5, lastIndex, lastTerm })
      const seen = `The voter's last entry is ${last}, and the candidate's is ${lastIndex} of term ${lastTerm}`
      expect(
        voter.replies,
        `the last term and index must decide as usual, even if a snapshot has left the log empty. ${seen}`,
      ).toEqual([`${answer} to b in term 5`])
    },
  )

  test.each([
    [[], 5, 2],
    [[2, 3], 7, 3],
  ] as const)('reports the cluster-wide end of its log when it starts an election: %j', (log, lastIndex, lastTerm) => {
    const request = compacted(...log)
      .timesOut()
      .messages.find(({ kind }) => kind === 'requestVote')
    expect(
      request,
      'a RequestVote must describe the end of the log with lastIndexOf and lastTermOf, which also work after a snapshot',
    ).toMatchObject({ lastIndex, lastTerm })
  })
})
