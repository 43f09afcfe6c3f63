/** The checks of steps 7b to 7d on our program with the mistakes that are hardest to expose. */
// @module-tag exhaustive

import { expect, test } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { type Edit, programFolder } from '../program-folder.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

interface Mistake {
  readonly mistake: string
  readonly step: string
  readonly names: RegExp
  /** If a change moves the seed that exposes the mistake, `ANY_SEED=1` names the new one. */
  readonly seed: number
  readonly edits: readonly Edit[]
  readonly promise: string
}

const checkStep = checkStepInWarmWorker()
const folderWith = programFolder()

/** The checks have to find each mistake from outside. */
const PUBLISH_NOTHING: Edit = ['inspection.ts', 'inspection.hasSubscribers', 'false']
/** Our leader repeats the members in its first entry, which hides some mistakes. */
const PLAIN_FIRST_ENTRY: Edit = [
  'leader.ts',
  'request: null, membership }',
  'request: null, ...(membership !== this.#state.membership && { membership }) }',
]

const MISTAKES: readonly Mistake[] = [
  {
    mistake: 'forgets at a restart that its snapshot is committed',
    step: '7b.1',
    names: /arrives late/,
    seed: 4,
    edits: [['raft-state.ts', 'this.commit(change.snapshot.index)', '']],
    promise: 'the cluster behaves like one store',
  },
  {
    mistake: 'reads before its first commit as leader',
    step: '7c.1',
    names: /new leader/,
    seed: 1,
    edits: [['read-queue.ts', 'log.termAt(log.commitIndex) !== log.term', 'false']],
    promise: 'a read returns the latest acknowledged write',
  },
  {
    mistake: "reads as a follower once its log is as long as the read's index",
    step: '7c.2',
    names: /deposed leader/,
    seed: 1,
    edits: [
      [
        'replica.ts',
        'input.request, input.index)',
        'input.request, input.index <= this.#state.lastIndex ? this.#state.commitIndex : input.index)',
      ],
    ],
    promise: 'a read returns the latest acknowledged write',
  },
  {
    mistake: 'never tells the leader of its newer term',
    step: '7c.4',
    names: /term is ahead/,
    seed: 1,
    edits: [
      [
        'raft.ts',
        'acceptTerm(this, term)',
        'acceptTerm(this, message.type === "preVoteRequest" ? Math.min(term, this.state.term) : term)',
      ],
      ['raft.ts', "this.send(from, { type: 'newerTerm' })", 'undefined'],
    ],
    promise: 'a node with a newer term rejoins within 5 s',
  },
  {
    mistake: 'saves uncommitted members in a snapshot',
    step: '7d.3',
    names: /overwritten/,
    seed: 3,
    edits: [['state-machine.ts', 'membershipAt(index)', 'membership'], PLAIN_FIRST_ENTRY],
    promise: 'when a change is overwritten, the earlier members return',
  },
  {
    mistake: 'saves its own uncommitted removal in a snapshot',
    step: '7d.7',
    names: /leader of two/,
    seed: 1,
    edits: [['state-machine.ts', 'membershipAt(index)', 'membership']],
    promise: 'a majority has a leader within 5 s',
  },
  {
    mistake: 'changes the members before its first commit as leader',
    step: '7d.4',
    names: /own term/,
    seed: 1,
    edits: [['member-rules.ts', '!hasCommittedInTerm', 'false'], PLAIN_FIRST_ENTRY],
    promise: 'an acknowledged write is never lost',
  },
  {
    mistake: 'ignores a full disk',
    step: '7d.7',
    names: /during a change/,
    seed: 1,
    edits: [['replica.ts', 'this.#log.append(changes)', 'this.#log.append(changes).catch(() => {})']],
    promise: 'a change returns OK only once a majority has saved it',
  },
  {
    mistake: 'remembers an overwritten change beyond the end of its log',
    step: '7d.3',
    names: /overwritten/,
    seed: 4,
    edits: [['member-rules.ts', 'each.index < index', 'true']],
    promise: 'when a change is overwritten, the earlier members return',
  },
  {
    mistake: 'never replies to a committed change',
    step: '7d.3',
    names: /REMOVE takes/,
    seed: 1,
    edits: [['replica.ts', 'this.#changer.answerIfCommitted()', '']],
    promise: 'with a working majority, a change returns OK or NOTDONE',
  },
  {
    mistake: 'compares addresses without their ports',
    step: '7d.6',
    names: /mistyped/,
    seed: 1,
    edits: [['address.ts', ' && one.port === other.port', '']],
    promise: "a new node may share a member's host",
  },
  {
    mistake: "counts a late reply for a learner's new address",
    step: '7d.6',
    names: /mistyped/,
    seed: 2,
    edits: [['progress.ts', 'reply.round < this.firstRound', 'false']],
    promise: 'adding an address at which nothing runs changes nothing',
  },
  {
    mistake: 'forgets a silent member',
    step: '7d.7',
    names: /long time/,
    seed: 1,
    edits: [['leader.ts', 'isSilent && !this.#state.memberIds.includes(id)', 'isSilent']],
    promise: 'every member executes commands',
  },
]

test.for(MISTAKES)('checkpoint $step fails a node that $mistake', async ({ step, names, seed, edits, promise }) => {
  const folder = folderWith(programAfter(root, '7d.7'), [...edits, PUBLISH_NOTHING])
  const pinned = process.env.ANY_SEED ? undefined : seed
  const { checks } = await checkStep({ folder, step, only: true, names, seed: pinned, skipsShrinking: true })
  const failure = checks.find(({ state }) => state === 'failed')?.failure
  expect.soft(failure?.seed).toBe(seed)
  expect(failure?.text.split('\n')[0]).toBe(`Broken promise: ${promise}.`)
})
