/** The situations at which a page can open the playground. `scripts.node.ts` prepares them. */
import type { Action, Mode, TimedAction } from '#minikv-checks/playground/protocol'

export interface Situation {
  readonly mode: Mode
  readonly title: string
  /** What the reader should do first. */
  readonly instruction: string
  /** Actions that follow the instruction. A published site's recording has them. */
  readonly demo: readonly TimedAction[]
  /** What a single server's picture shows. Default: the chunks that it reads in stage 3, and otherwise its disk. */
  readonly picture?: 'chunks' | 'disk'
  /** Whether the console's commands go to a follower at first, instead of the leader. */
  readonly asksFollower?: boolean
  /** Added to the request's seed, so that our nodes take the roles that the page's text gives them. */
  readonly seedOffset?: number
  /** The nodes' `--log-bytes`. Without it, they don't get that flag. */
  readonly logBytes?: number
  /** Whether a fourth node, d, starts with `--join`. */
  readonly hasSpare?: boolean
}

/** The members with which a cluster starts. */
export const FOUNDERS: readonly string[] = ['a', 'b', 'c']

/** Spaces actions out evenly. A string is a command. */
function every(gapMs: number, ...actions: readonly (Action | string)[]): readonly TimedAction[] {
  return actions.map((action, index) => ({
    ...(typeof action === 'string' ? { kind: 'command', text: action } : action),
    afterMs: (index + 1) * gapMs,
  }))
}

const RESTART = { kind: 'restart' } as const
/** A few entries fill such a log, so that the picture has room for all of them. */
const LOG_BYTES = 600

const ALL = {
  prompt: {
    mode: 'prompt',
    title: 'The prompt',
    instruction: 'Type SET name Ada, and then GET name.',
    demo: every(500, 'SET name Ada', 'GET name', 'INCR visits', 'INCR name', 'DEL name', 'GET name'),
  },
  kill: {
    mode: 'prompt',
    title: 'A killed process',
    instruction: 'Two keys are set. Kill the process, restart it, and type GET name.',
    demo: every(500, { kind: 'kill' }, RESTART, 'GET name'),
  },
  'flipped-bit': {
    mode: 'prompt',
    title: 'A flipped bit',
    instruction: 'The balance was set to 100, and then a bit of the file flipped. Restart, and type GET balance.',
    demo: every(500, RESTART, 'GET balance'),
  },
  'power-failure': {
    mode: 'prompt',
    title: 'A power failure',
    instruction: 'The program has answered OK. Cut the power, restart it, and type GET name.',
    demo: every(500, { kind: 'power-failure' }, RESTART, 'GET name'),
  },
  'split-command': {
    mode: 'server',
    title: 'A command in pieces',
    instruction: 'SET name Ada arrived in three chunks. Send GET name, and split it somewhere else.',
    demo: every(500, { kind: 'command', text: 'GET name', cuts: [3, 19] }, 'INCR visits\nINCR visits'),
  },
  pipeline: {
    mode: 'server',
    title: 'A pipeline',
    picture: 'disk',
    instruction: 'Send INCR n three times at once, and see how many syncs that takes.',
    demo: every(500, 'INCR n\nINCR n\nINCR n'),
  },
  'full-disk': {
    mode: 'server',
    title: 'A full disk',
    instruction:
      'The name is Ada, and the disk is full. Send SET name Grace, and GET name. Then free the disk, and send the SET again.',
    demo: every(500, 'SET name Grace', 'GET name', { kind: 'disk', state: 'working' }, 'SET name Grace'),
  },
  peers: {
    mode: 'cluster',
    title: 'Three nodes',
    instruction: 'Play the run, and read the messages that the nodes send each other.',
    demo: [],
  },
  'peer-dies': {
    mode: 'cluster',
    title: 'A peer dies',
    instruction: 'Node c was killed. Restart it, and watch whether messages reach it again.',
    demo: every(500, { kind: 'restart', node: 'c' }),
  },
  election: {
    mode: 'cluster',
    title: 'The first election',
    instruction: 'Play the run, and watch the roles and the terms.',
    demo: [],
  },
  'leader-dies': {
    mode: 'cluster',
    title: 'The leader dies',
    instruction: 'Kill the leader, and watch the others replace it.',
    demo: every(200, { kind: 'kill', node: 'leader' }),
  },
  replication: {
    mode: 'cluster',
    title: 'A write is replicated',
    instruction: 'Send SET x 1 to the leader, and follow the entry to the other logs.',
    demo: every(300, 'SET x 1', 'INCR x', 'GET x'),
  },
  'lost-append': {
    mode: 'cluster',
    title: 'An append is lost',
    instruction: 'Press “Lose the next append”, and send SET x 1. Watch how the follower gets the entry after all.',
    demo: every(300, { kind: 'drop-next' }, 'SET x 1'),
  },
  'cut-off-leader': {
    mode: 'cluster',
    title: 'A leader is cut off',
    instruction: 'x is 1. Cut off the leader, and send it SET x 2. Once there is a new leader, send that one GET x.',
    demo: [
      ...every(10, { kind: 'partition', nodes: ['leader'] }, 'SET x 2'),
      ...every(2_000, 'GET x', { kind: 'heal' }),
    ],
  },
  'log-repair': {
    mode: 'cluster',
    title: 'A log that needs repair',
    instruction: 'The old leader is cut off, with entries that no other node has. Reconnect it, and watch its log.',
    demo: [...every(200, { kind: 'heal' }), ...every(2_000, 'GET x')],
  },
  'stale-candidate': {
    mode: 'cluster',
    title: 'A candidate that missed a write',
    instruction: 'A follower missed SET x new, and campaigns first. Play the run, and watch whether it gets a vote.',
    seedOffset: 8,
    demo: [],
  },
  'restart-all': {
    mode: 'cluster',
    title: 'All nodes lose power',
    instruction: 'After SET x 1, all nodes lost power. Restart them, wait for a leader, and send GET x.',
    demo: [...every(100, ...['a', 'b', 'c'].map((node) => ({ ...RESTART, node }))), ...every(1_500, 'GET x')],
  },
  forwarding: {
    mode: 'cluster',
    title: 'A command at a follower',
    instruction: 'Send SET x 1 to a follower, and follow it to the leader and back.',
    asksFollower: true,
    demo: every(300, ...['SET x 1', 'GET x'].map((text) => ({ kind: 'command', text, node: 'follower' }) as const)),
  },
  'no-majority': {
    mode: 'cluster',
    title: 'No majority',
    instruction:
      'x is 1, and both followers are down. Send SET x 2, and wait for the reply. Then restart the followers, and send GET x.',
    demo: [...every(20, 'SET x 2'), { ...RESTART, afterMs: 5_500 }, { kind: 'command', text: 'GET x', afterMs: 7_000 }],
  },
  retry: {
    mode: 'cluster',
    title: 'The leader dies during a command',
    instruction: 'Twice, the leader dies while a follower waits for INCR n. Play the run, and see whether n ends at 2.',
    demo: [],
  },
  'graceful-stop': {
    mode: 'cluster',
    title: 'A graceful stop',
    instruction: 'The leader gets SIGTERM while INCR n is in progress. Play the run, until there is a new leader.',
    demo: [],
  },
  snapshot: {
    mode: 'cluster',
    title: 'A snapshot replaces the log',
    instruction: `The nodes run with --log-bytes ${LOG_BYTES}. Send INCR n until a snapshot replaces the first entries. Then kill a node, and restart it.`,
    logBytes: LOG_BYTES,
    demo: every(300, ...Array<string>(3).fill('INCR n'), { kind: 'kill', node: 'follower' }, RESTART, 'GET n'),
  },
  'snapshot-retry': {
    mode: 'cluster',
    title: 'A retry after a snapshot',
    instruction:
      'A follower retries INCR n after the others have put it into a snapshot and restarted. Play the run, and see whether n ends at 1.',
    logBytes: LOG_BYTES,
    demo: [],
  },
  'far-behind': {
    mode: 'cluster',
    title: 'A follower is far behind',
    instruction: 'A follower is down, and the leader has deleted entries that it lacks. Restart it, and watch its log.',
    logBytes: LOG_BYTES,
    demo: every(300, RESTART),
  },
  'read-index': {
    mode: 'cluster',
    title: 'The cost of a read',
    instruction:
      'Send GET x to the leader, and see whether any log grows. Then cut the leader off, and send GET x again.',
    demo: [
      ...every(300, 'GET x', { kind: 'partition', nodes: ['leader'] }),
      { kind: 'command', text: 'SET x 2', afterMs: 2_500 },
      { kind: 'command', text: 'GET x', node: 'isolated', afterMs: 2_800 },
    ],
  },
  'deaf-leader': {
    mode: 'cluster',
    title: 'A leader without replies',
    instruction:
      'No message reaches the leader, but its own still arrive. Watch the roles and the terms, and send SET x 2 to a follower.',
    asksFollower: true,
    demo: [{ kind: 'command', text: 'SET x 2', node: 'follower', afterMs: 4_650 }],
  },
  'remove-member': {
    mode: 'cluster',
    title: 'A member is removed',
    instruction: 'Send MEMBER REMOVE c to the leader. Then aim at the other follower and kill it, and send SET x 2.',
    seedOffset: 1,
    demo: every(500, 'MEMBER REMOVE c', { kind: 'kill', node: 'follower' }, 'SET x 2'),
  },
  'replace-node': {
    mode: 'cluster',
    title: 'A node is replaced',
    instruction: 'Node c is lost, and d waits with --join. Send MEMBER REMOVE c, and then MEMBER ADD d=d:7401.',
    hasSpare: true,
    seedOffset: 1,
    demo: every(700, 'MEMBER REMOVE c', 'MEMBER ADD d=d:7401', 'SET x 2'),
  },
  'remove-leader': {
    mode: 'cluster',
    title: 'The leader removes itself',
    instruction:
      'The leader gets MEMBER REMOVE with its own ID. Play the run, and see when it steps down. Then send SET x 2.',
    demo: [{ kind: 'command', text: 'SET x 2', afterMs: 2_000 }],
  },
} as const satisfies Record<string, Situation>

/** What a page's `situation` attribute can name. */
export type SituationId = keyof typeof ALL

export const SITUATIONS: Readonly<Record<SituationId, Situation>> = ALL

/** Returns the nodes of a cluster in a situation, or without one. */
export function nodesOf(id = ''): readonly string[] {
  return isSituation(id) && SITUATIONS[id].hasSpare ? [...FOUNDERS, 'd'] : FOUNDERS
}

/** Whether a text is the ID of a situation. */
export function isSituation(id: string): id is SituationId {
  return Object.hasOwn(SITUATIONS, id)
}
