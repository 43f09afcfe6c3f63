/** The puzzles about who may win an election. */
import type { NodeView, Puzzle } from '../engine/puzzle.ts'
import { A_LEADS, LOSE_A_WRITE, writes } from './shared.ts'

function shorterLog(voter: NodeView, candidate: NodeView): string | undefined {
  if (candidate.log.length >= voter.log.length) return undefined
  return `${candidate.id}’s log has length ${candidate.log.length}, and ${voter.id}’s has length ${voter.log.length}`
}

function lowerCommitIndex(voter: NodeView, candidate: NodeView): string | undefined {
  if (candidate.commitIndex >= voter.commitIndex) return undefined
  return `${candidate.id}’s commit index is ${candidate.commitIndex}, and ${voter.id}’s is ${voter.commitIndex}`
}

const FIGURE_8_REMAINS =
  'The rule is right, but this code has one more flaw, and you found it early. It is the subject of the puzzle “A majority is not enough”.'

export const twoLeaders: Puzzle = {
  goal: 'two-leaders',
  task: 'Make two nodes lead the same term.',
  scene:
    'A node that times out starts an election in the next term. It leads once it has two of the three votes, counting its own.',
  setup: '',
  moves: ['timeout', 'send'],
  writes: [],
  flawed: {
    id: 'start',
    text: 'A node votes for every candidate that asks.',
    solution: 'ta-sab-tc-scb',
    idea: 'Elect one leader without telling the third node. That node is still in term 0, so its next election is for term 1 too.',
    lesson: 'Any two majorities share a node. That node voted for both candidates, so both won.',
  },
  fixes: [
    {
      id: 'followers',
      text: 'Only a follower grants votes. A candidate or a leader refuses its rivals.',
      refusal: ({ role, term }, candidate) =>
        role !== 'follower' && term === candidate.term ? `it is a ${role} itself` : undefined,
      solution: 'ta-sab-tc-scb',
      idea: 'Keep one node a follower. How many votes may it grant?',
      lesson: 'A follower can still vote for two candidates in one term.',
    },
    {
      id: 'others',
      text: 'In each term, a node votes for at most one other node, besides itself.',
      solution: 'ta-sab-tc-sca',
      idea: 'A node that has voted only for itself still has a vote to give.',
      lesson: 'A candidate’s vote for itself counts towards its majority, so it must be that node’s only vote.',
    },
    {
      id: 'once',
      text: 'In each term, a node votes for at most one node, which may be itself.',
      reason: 'Two leaders would need four votes in one term, and three nodes have only three.',
      searchedMoves: 10,
    },
  ],
}

export const staleCandidate: Puzzle = {
  goal: 'lost-write',
  task: LOSE_A_WRITE,
  scene: 'Node a leads. It answers OK once two nodes have the write in their logs.',
  setup: A_LEADS,
  moves: ['timeout', 'send', 'write'],
  writes: writes(2),
  flawed: {
    id: 'start',
    text: 'A node votes for the first candidate that asks in a term.',
    solution: 'wa-sab-tc-scb',
    idea: 'A write needs only two nodes. What if the third becomes the leader?',
    lesson: 'A node that lacked a committed entry won an election, and a leader makes every log equal to its own.',
  },
  fixes: [
    {
      id: 'commit',
      text: 'A node votes only for a candidate whose commit index is at least its own.',
      refusal: lowerCommitIndex,
      solution: 'wa-sab-tc-scb',
      idea: 'Look at the follower that has the write. Does it know that the entry is committed?',
      lesson:
        'A follower learns of a commit only with the next append. Until then, its commit index doesn’t protect the entry.',
    },
    {
      id: 'length',
      text: 'A node votes only for a candidate whose log is at least as long as its own.',
      refusal: shorterLog,
      solution: 'wa-tb-sba-sbc-wb-sbc-ta-sac',
      idea: 'Give a an entry that no other node gets, and let another leader commit a different one. Asking a for a vote makes it stop leading, and leaves its log as it is.',
      lesson: 'An entry that was never committed made a log long enough to win.',
    },
    {
      id: 'recent',
      text: 'A node votes only for a candidate whose last entry is at least as recent as its own: added by a later leader, or by the same one and no earlier.',
      reason:
        'A committed entry is on two nodes, so every candidate needs the vote of a node that has it. That node now refuses a log that is behind its own.',
      searchedMoves: 8,
      laterFlaw: FIGURE_8_REMAINS,
    },
  ],
}

export const longestLog: Puzzle = {
  goal: 'lost-write',
  task: LOSE_A_WRITE,
  scene: 'Node a led term 1, and took two writes that it never sent on. Now b leads term 2.',
  setup: `${A_LEADS}-wa-wa-tb-sba-sbc`,
  moves: ['timeout', 'send', 'write'],
  writes: writes(4),
  flawed: {
    id: 'start',
    text: 'A node votes only for a candidate whose log is at least as long as its own.',
    refusal: shorterLog,
    solution: 'wb-sbc-ta-sac',
    idea: 'The two waiting clients were promised nothing. Get an OK for a new write, without repairing a’s log.',
    lesson:
      'A leader that is cut off can make its log as long as it likes. Length doesn’t show that a log has the committed entries.',
  },
  fixes: [
    {
      id: 'term',
      text: 'Compare only the terms of the last entries. The candidate’s must be at least as high.',
      solution: 'wb-sba-wb-sbc-ta-sac',
      idea: 'Two logs can end in the same term, and still differ. Let b commit two writes, each with another follower.',
      lesson: 'Two logs can end in the same term, while one of them lacks that term’s later entries.',
    },
    {
      id: 'recent',
      text: 'Compare the terms of the last entries. Only if they are equal, compare the lengths.',
      reason:
        'The later last term shows whose entries come from the later leader. Within one term, all entries come from one leader, so there the longer log has more of them.',
      searchedMoves: 6,
      laterFlaw: FIGURE_8_REMAINS,
    },
    {
      id: 'either',
      text: 'Vote if the candidate’s last entry has a higher term, or if its log is at least as long.',
      refusal: (voter, candidate) =>
        (candidate.log.at(-1)?.term ?? 0) > (voter.log.at(-1)?.term ?? 0) ? undefined : shorterLog(voter, candidate),
      solution: 'wb-sbc-ta-sac',
      idea: 'This rule refuses no candidate that the old one accepted.',
      lesson: 'A long log of old entries is still enough to win.',
    },
  ],
}

export const figure8: Puzzle = {
  goal: 'lost-write',
  task: LOSE_A_WRITE,
  scene:
    'Node a led term 1, and b led term 2. Each took a write that it never sent on, and both clients are still waiting. Now no node leads.',
  setup: `${A_LEADS}-wa-tb-sbc-wb-tc-sca-scb`,
  moves: ['timeout', 'send', 'write'],
  writes: writes(2),
  flawed: {
    id: 'start',
    text: 'A voter refuses a log that ends in an earlier term than its own, or in the same term but is shorter. A leader commits any entry that two nodes have.',
    solution: 'ta-sac-sac-tb-tb-sbc',
    idea: 'Get SET x 1 committed, and keep b’s log as it is. Then compare the terms of the last entries. Whom would c vote for?',
    lesson:
      'The entry was on a majority, but it still had term 1. So b’s log, which ends in term 2, looked more recent to every voter.',
  },
  fixes: [
    {
      id: 'commit',
      text: 'A voter also refuses a candidate whose commit index is below its own.',
      refusal: lowerCommitIndex,
      solution: 'ta-sac-sac-tb-tb-sbc',
      idea: 'Only the leader knows at once that it has committed an entry. Ask the other node for its vote.',
      lesson: 'The voter had the entry, but hadn’t yet learned that it was committed.',
    },
    {
      id: 'current',
      text: 'Being on a majority commits an entry only if it is of the leader’s current term. Earlier entries are committed along with it.',
      reason:
        'Each new leader now adds an empty entry, and commits the old ones together with that. A log that ends in that term is more recent than any that an earlier leader left behind.',
      searchedMoves: 8,
    },
    {
      id: 'newest',
      text: 'Being on a majority commits an entry only if it is of the last term in the leader’s log. Earlier entries are committed along with it.',
      solution: 'ta-sac-sac-tb-tb-sbc',
      idea: 'Which is the last term in a’s log, when a has just been elected?',
      lesson: 'The last term in a leader’s log can be old. Another log may end in a later one.',
    },
  ],
}
