/** The steps in which the reader builds minikv, and their checkpoints. Stage N belongs to chapter N. */

/** A step's ID and title, and the titles of its checkpoints. A step without any is its own only checkpoint. */
type Row = readonly [id: string, title: string, ...checkpoints: string[]]

const ROWS: readonly Row[] = [
  // Stage 1
  ['1a', 'A store at a prompt', 'Lines in, lines out', 'A map behind the prompt', 'Counting exactly'],
  ['1b', 'One owner, behind a channel', 'An owner and its queue', 'A limit on the queue'],
  // Stage 2
  ['2a', 'A log of checksummed records', 'A write-ahead log', 'Noticing damage'],
  ['2b', 'Surviving a power failure'],
  // Stage 3
  ['3a', "Speaking Redis' protocol", 'Listening on a port', 'Commands and replies', 'Framing', 'Real clients'],
  [
    '3b',
    'Clients that misbehave',
    'Malformed input',
    'A limit on every length',
    'Clients that leave',
    'One sync for many writes',
  ],
  // Stage 4
  ['4a', 'A supervisor', 'Restarting from the log', 'After a failed sync'],
  ['4b', 'A slow client'],
  // Stage 5
  [
    '5a',
    'Electing a leader',
    'A node that answers INFO',
    'Two nodes exchange a message',
    "A link survives its peer's death",
    'A timeout starts an election',
    'The newest term wins',
    'A candidate collects votes',
    'Heartbeats keep a leader',
  ],
  [
    '5b',
    'Replicating the log',
    'The leader keeps a log',
    'The leader sends its entries',
    'A majority commits',
    'A follower fills a gap',
    'The leader overwrites a conflict',
    'How far a follower commits',
    'A vote protects committed entries',
    'When a majority is not enough',
  ],
  ['5c', 'Surviving restarts'],
  ['5d', 'Forwarding'],
  // Stage 6
  ['6a', 'Deadlines and load shedding', 'Every wait has a deadline', 'A full node sheds load'],
  ['6b', 'Retries that apply once'],
  ['6c', 'A graceful stop'],
  // Stage 7
  [
    '7a',
    'Snapshots',
    'A snapshot replaces the log',
    'A crash during a snapshot loses nothing',
    "Raft's log begins later",
    'A snapshot remembers requests',
    'Request IDs expire',
    "A snapshot doesn't stop the node",
  ],
  [
    '7b',
    'Catching up from a snapshot',
    'The leader sends its snapshot',
    'A snapshot travels in pieces',
    'Catching up under load',
  ],
  [
    '7c',
    'Reads without the log',
    'A read without the log',
    'A follower reads too',
    'A leader without replies steps down',
    'A node asks before it campaigns',
  ],
  [
    '7d',
    'Replacing a node',
    'A node knows its members',
    'The MEMBER command',
    'The members live in the log',
    'Keeping changes safe',
    'A node joins',
    'No change may cost the majority',
    'The leader removes itself',
  ],
  ['7e', 'A conditional write'],
]

/** The pages below `docs/`, in order, each with its first checkpoint or step. */
const PAGES: readonly (readonly [first: string, page: string])[] = [
  ['1a', '01-message-passing/minikv'],
  ['2a', '02-serialization/minikv'],
  ['3a', '03-networking/minikv'],
  ['4a', '04-actors/minikv'],
  ['5a', '05-raft/minikv'],
  ['5a.4', '05-raft/minikv-election'],
  ['5b', '05-raft/minikv-replication'],
  ['5b.4', '05-raft/minikv-repair'],
  ['5b.7', '05-raft/minikv-safety'],
  ['5c', '05-raft/minikv-restarts'],
  ['6a', '06-resilience/minikv'],
  ['7a', '07-key-value-service/minikv'],
  ['7b', '07-key-value-service/minikv-catch-up'],
  ['7c', '07-key-value-service/minikv-reads'],
  ['7d', '07-key-value-service/minikv-members'],
  ['7e', '07-key-value-service/minikv-seat'],
]

/** A step, or a checkpoint within one. */
export interface Step {
  /** Such as `5b`, or `5b.2`. */
  readonly id: string
  /** The ID of the whole step. */
  readonly stepId: string
  readonly stage: number
  readonly title: string
  /** The page on which it begins, below `docs/` and without an extension: `'05-raft/minikv'`. */
  readonly page: string
}

function entryOf(id: string, title: string): Step {
  const page = PAGES.findLast(([first]) => first <= id)?.[1] ?? '' // a step has at most nine checkpoints
  return { id, stepId: id.slice(0, 2), stage: Number(id[0]), title, page }
}

/** The whole steps, in order. */
export const STEPS: readonly Step[] = ROWS.map(([id, title]) => entryOf(id, title))

/** What the reader passes one at a time, in order. */
export const CHECKPOINTS: readonly Step[] = STEPS.flatMap((step, index) => {
  const titles = ROWS[index]?.slice(2) ?? []
  return titles.length === 0 ? [step] : titles.map((title, at) => entryOf(`${step.id}.${at + 1}`, title))
})
