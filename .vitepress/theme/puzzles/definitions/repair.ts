/** The puzzles about what a follower does with an append. */
import type { Puzzle } from '../engine/puzzle.ts'
import { A_HAS_WRITTEN, A_LEADS, LOSE_A_WRITE, writes } from './shared.ts'

export const conflict: Puzzle = {
  goal: 'lost-write',
  task: LOSE_A_WRITE,
  scene:
    'Node a leads, and c is down. A client waits at the node to which it sent its write, even if that node stops leading. It gets OK when that node applies the entry.',
  setup: A_HAS_WRITTEN,
  moves: ['timeout', 'send', 'write'],
  down: 'c',
  writes: writes(4),
  flawed: {
    id: 'start',
    text: 'A follower accepts an append if its log is long enough, and skips each entry whose index is already filled.',
    solution: 'wa-tb-sba-wb-sba-sba',
    idea: 'Give a and b different entries at index 2. Each must be the leader when it gets its write.',
    lesson:
      'Two leaders put different entries at one index. The follower compared only indexes, so it confirmed an entry that it didn’t have.',
  },
  fixes: [
    {
      id: 'entries',
      text: 'A follower compares the term of each entry in an append with that of its own entry at the same index, and replaces its own if they differ.',
      solution: 'wa-tb-sba-sba-wb-sba-sba',
      idea: 'Once b has a reply from a, it sends each new entry at once, and you lose that append. Its next append is empty, and says only “after entry 2”.',
      lesson:
        'The append with the entry was lost. The next one was empty, so the follower had nothing to compare, and confirmed its own entry.',
    },
    {
      id: 'both',
      text: 'An append says “after entry 1, of term 1”. A follower rejects it if its entry 1 has another term, and otherwise takes the new entries in place of its own.',
      reason:
        'An index and a term together identify an entry. The follower now confirms an index only if it has the leader’s entry there.',
      searchedMoves: 9,
    },
    {
      id: 'previous',
      text: 'An append says “after entry 1, of term 1”. A follower rejects it if its entry 1 has another term, and otherwise fills the indexes that are empty.',
      solution: 'wa-tb-sba-wb-sba-sba',
      idea: 'Both logs have the same entry 1. What does the follower do with an entry 2 that it already seems to have?',
      lesson:
        'The entry before the append matched. The follower then skipped the leader’s entry, because that index was filled.',
    },
  ],
}

export const lateAppend: Puzzle = {
  goal: 'lost-write',
  task: LOSE_A_WRITE,
  scene:
    'Node a leads, and c is down. A leader sends an append as soon as it gets a write. This time, the network holds the first such append, and you may deliver it whenever you like.',
  setup: A_LEADS,
  moves: ['timeout', 'send', 'write', 'late'],
  down: 'c',
  writes: writes(3),
  flawed: {
    id: 'start',
    text: 'A follower that accepts an append stores its entries, and drops all that came after them.',
    solution: 'wa-wa-sab-lab-tb-sba',
    idea: 'Let b confirm more than the held append contains, and only then deliver it. Afterwards, make b the leader.',
    lesson:
      'The late append was valid, but old. It made the follower drop an entry that the leader had already counted.',
  },
  fixes: [
    {
      id: 'committed',
      text: 'A follower drops what came after an append’s entries, but never an entry up to its commit index.',
      solution: 'wa-wa-sab-lab-tb-sba',
      idea: 'When does the follower learn that an entry is committed?',
      lesson: 'The leader had committed the entry, but the follower didn’t know that yet.',
    },
    {
      id: 'shorter',
      text: 'A follower leaves its log as it is if the append would make it shorter.',
      solution: 'wa-wa-tb-sba-wb-sba-sba',
      idea: 'You need no late message. Sometimes a log has to become shorter: give a two entries that b never gets, and make b the leader.',
      lesson:
        'The old leader’s log was longer than the new one’s. So it kept its own entries, and confirmed them as the leader’s.',
    },
    {
      id: 'differs',
      text: 'A follower drops entries only from the first one whose term differs from the leader’s entry at that index.',
      reason:
        'A late append has only entries that the follower already has, so it changes nothing. A real conflict is still overwritten.',
      searchedMoves: 8,
    },
  ],
}

export const followerCommit: Puzzle = {
  goal: 'lost-write',
  task: 'Get an OK for a write that b’s log lacks.',
  scene:
    'Node b has just won term 2 with c’s vote, and a still believes that it leads. A node answers its client when it applies that client’s entry, even if it no longer leads.',
  setup: `${A_HAS_WRITTEN}-tb-sbc`,
  moves: ['send', 'write'],
  writes: writes(4),
  flawed: {
    id: 'start',
    text: 'A follower that accepts an append takes the leader’s commit index, as far as its own log reaches.',
    solution: 'wa-wb-sbc-sba',
    idea: 'A new leader’s first append to a follower is empty, but carries the commit index. Let b commit an entry 2 while a has a different one.',
    lesson:
      'The append showed only that entry 1 matched. Node a took the commit index for its own entry 2, and applied a write that no other node had. Repairing its log afterwards takes back neither that write nor the OK.',
  },
  fixes: [
    {
      id: 'covered',
      text: 'The follower commits no further than the point at which this append ends.',
      reason:
        'An accepted append proves that the logs are equal up to its end. Whatever follows may be left over from an earlier leader.',
      searchedMoves: 10,
    },
    {
      id: 'heartbeat',
      text: 'The follower takes the commit index only from an empty append, because the leader then has nothing left to repair.',
      solution: 'wa-wb-sbc-sba',
      idea: 'A new leader’s first append is empty too.',
      lesson: 'A leader also sends empty appends before the repair, while it finds out what the follower has.',
    },
    {
      id: 'behind',
      text: 'The follower stays one entry behind the leader’s commit index, in case its last entry is wrong.',
      solution: 'wa-wb-wb-sbc-sba',
      idea: 'Let the leader get further ahead.',
      lesson: 'No fixed distance is safe, because the leader can commit any number of entries without this follower.',
    },
  ],
}
