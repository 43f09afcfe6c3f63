/** What each playground of minikv's pages tells the reader to do, and what it promises to show. */

/** A button's name, or one of these. `play` goes to the end of the run. */
export type Move = string | { readonly type: string; readonly splitAfter?: number } | { readonly play: true }

/** Some moves, and their result. */
export interface Trial {
  readonly moves: readonly Move[]
  /** All key events, in order. A wrong reply begins with `wrong: `. */
  readonly shows: readonly RegExp[]
  /** The end of the console. */
  readonly console?: readonly string[]
  readonly hasEqualLogs?: boolean
  readonly breaksPromise?: true
}

export interface Experiment extends Trial {
  /** The answer that the page's prediction marks as right. */
  readonly predicted?: RegExp
  /** What the page then asks for: after its edit in `TAKE_OUTS` if it has one, and otherwise on the reader's program. */
  readonly afterwards?: Trial
}

/** The edits that the pages suggest, on our code of that checkpoint. Each text occurs once in the program. */
export const TAKE_OUTS: Readonly<Record<string, readonly [text: RegExp, replacement: string]>> = {
  '6b': [/.*#appliedIds\.has\(.*\n/, ''],
}

const PLAY = { play: true } as const
const DROPS = /^\w drops 3 entries of its old term/
const STEPS_DOWN = /^\w steps down, after 1\.\d s without replies/
const FIRST_INCR = /INCR n returns \(integer\) 1/
const CRASHES = [
  /^INCR n goes to the follower \w\. The leader \w crashes before/,
  FIRST_INCR,
  /^\w has restarted\. A second INCR n goes/,
]
const SIGTERM = /^\w gets SIGTERM while INCR n is in progress/
const APPLIED = /^\w applies it, and n is 1/
const RETRY = /^\w sends INCR n again, although/
const STALLED_RETRY = /^The disk of \w has stalled, .* \w sends INCR n again, although/

/** By the playground's step. */
export const EXPERIMENTS: Readonly<Record<string, Experiment>> = {
  '1a.3': {
    moves: [{ type: 'SET name Ada' }, { type: 'GET name' }],
    shows: [],
    console: ['> SET name Ada', 'OK', '> GET name', '"Ada"'],
  },
  '2a.2': {
    predicted: /"101", without any warning/,
    moves: ['Restart', 'GET balance'],
    shows: [/^wrong: After the restart, GET balance returns "101"/],
    breaksPromise: true,
    afterwards: { moves: [], shows: [/^The program exits, instead of serving damaged data/] },
  },
  '2b': {
    moves: ['Cut the power', 'Restart', 'GET name'],
    shows: [/^wrong: After the power failure, GET name returns \(nil\)/],
    breaksPromise: true,
    afterwards: { moves: [], shows: [/^After the power failure, GET name returns "Ada"/] },
  },
  '3a.3': {
    moves: [{ type: 'GET name', splitAfter: 5 }],
    shows: [/^GET name returns "Ada", after it arrived in 2 chunks/],
  },
  '3b.4': {
    moves: ['INCR n ⏎ INCR n ⏎ INCR n'],
    shows: [/^wrong: A pipeline of 3 commands takes 3 syncs/],
    afterwards: { moves: [], shows: [/^A pipeline of 3 commands takes 1 sync /] },
  },
  '4a.1': {
    predicted: /"Ada"/,
    moves: ['SET name Grace', 'GET name', 'Free the disk', 'SET name Grace'],
    shows: [/full, SET name Grace returns UNCERTAIN/, /full, GET name returns "Ada"/, /SET name Grace returns OK/],
  },
  '5a.3': {
    moves: ['Restart c', PLAY],
    shows: [/^No message reaches c/],
    afterwards: { moves: [PLAY], shows: [/^A message from [ab] reaches c again/] },
  },
  '5a.6': {
    predicted: /About ten/,
    moves: [PLAY],
    shows: [/^\w wins term/, /^Nothing has failed, but \w wins/, /third election/, /^(?:9|10|11) elections/],
  },
  '5a.7': { moves: ['Kill the leader'], shows: [/^\w wins term \d, .* after \w was killed/] },
  '5b.2': {
    predicted: /Neither/,
    moves: ['SET x 1'],
    shows: [/^SET x 1 returns OK\. Neither follower has/, /^Both followers have it/],
    hasEqualLogs: true,
  },
  '5b.3': {
    predicted: /OK, although/,
    moves: ['Cut off the leader', 'SET x 2', 'GET x'],
    shows: [/^\w is cut off, and still answers SET x 2 with OK/, /^wrong: \w told the client that SET x 2 was done/],
    breaksPromise: true,
    afterwards: {
      moves: ['Back to the story', 'Do it yourself', 'Cut off the leader', 'SET x 2', 'GET x', 'Reconnect'],
      shows: [/^\w is cut off, and gives no OK to SET x 2/, /^\w says that x is still 1\. That breaks no promise/],
      hasEqualLogs: false,
    },
  },
  '5b.4': {
    moves: ['Lose the next append', 'SET x 1'],
    shows: [
      /^The append from \w to \w is lost/,
      /^\w rejects a later append/,
      /^\w has entry 1, which \w has sent again/,
    ],
    hasEqualLogs: true,
  },
  '5b.5': {
    moves: ['Reconnect', PLAY],
    shows: [/^wrong: \w answers SET x 2 with OK/, DROPS, /^wrong: The logs are now equal, but x is 2/],
    hasEqualLogs: true,
  },
  '5b.6': { moves: ['Reconnect'], shows: [DROPS, /None of its waiting clients gets an OK/], hasEqualLogs: true },
  '5b.7': {
    moves: [PLAY],
    shows: [/^c has missed SET x new, and asks/, /^b refuses its vote/, /^c doesn’t win/, /^GET x returns "new"/],
  },
  '5c': {
    predicted: /first entry is committed/,
    moves: ['Restart a, b, c', 'GET x'],
    shows: [/with 2 entries in its log, and a commit index of 0/, /commits up to entry 3/, /^GET x returns "1"/],
  },
  '5d': { moves: ['SET x 1'], shows: [/which \w has forwarded/, /^At the follower \w, SET x 1 returns OK/] },
  '6a.1': {
    predicted: /"2"/,
    moves: ['SET x 2', 'Restart a, b', 'GET x'],
    shows: [
      /^After 4\.0 s, SET x 2 returns UNCERTAIN/,
      /applies SET x 2 after all/,
      /^After the restart, GET x returns "2"/,
    ],
  },
  '6b': {
    moves: [PLAY],
    shows: [...CRASHES, STALLED_RETRY, /skips the second copy, so n is 2/, /^After two INCRs, GET n returns "2"/],
    afterwards: {
      moves: [PLAY],
      shows: [
        ...CRASHES,
        STALLED_RETRY,
        /applies both copies, so n is 3/,
        /^wrong: After two INCRs, GET n returns "3"/,
      ],
      breaksPromise: true,
    },
  },
  '6c': {
    moves: [PLAY],
    shows: [
      SIGTERM,
      /exits with code 143/,
      /^INCR n gets no reply/,
      /without a leader/,
      /^wrong: .*INCR n has taken effect/,
    ],
    afterwards: {
      moves: [PLAY],
      shows: [SIGTERM, FIRST_INCR, /exits with code 0/, /after [3-9]\d\d ms without a leader/, /^GET n returns "1"/],
    },
  },
  '7a.3': {
    moves: ['INCR n', 'INCR n', 'INCR n', 'Kill the leader', 'Restart c'],
    shows: [/replaces \d entries with a snapshot/, /snapshot up to entry ([1-9]), and a commit index of \1/],
  },
  '7a.4': {
    moves: [PLAY],
    shows: [APPLIED, RETRY, /^wrong: The client sent INCR n once, but n is 2/],
    breaksPromise: true,
    afterwards: { moves: [PLAY], shows: [APPLIED, RETRY, /^The client sent INCR n once, and n is 1/] },
  },
  '7b.1': {
    moves: ['Restart a', PLAY],
    shows: [/^wrong: .* a still hasn’t caught up\. It needs entry 3/],
    hasEqualLogs: false,
    afterwards: { moves: [PLAY], shows: [/^The log of a ended at entry 2\. It now has a snapshot/] },
  },
  '7c.1': {
    moves: ['GET x', 'Cut off the leader', 'GET x'],
    shows: [
      /first asks its followers/,
      /GET x returns "1"\. No log has grown/,
      /is cut off, .* GET x returns (?:UNCERTAIN|NOTDONE)/,
    ],
  },
  '7c.3': {
    predicted: /the old one soon deposes it/,
    moves: [PLAY],
    shows: [STEPS_DOWN, /^\w wins term/, /^\w has raised its term to \d+, and \w stops leading/],
  },
  '7c.4': {
    moves: [PLAY],
    shows: [STEPS_DOWN, /^\w wins term/, /^\w still asks for pre-votes in term 1, and \w still/],
  },
  '7d.3': {
    predicted: /An error/,
    moves: ['MEMBER REMOVE c', 'a', 'Kill node a', 'SET x 2'],
    shows: [/returns OK\. The members are a and b/, /^With b and c running, SET x 2 returns (?:UNCERTAIN|NOTDONE)/],
  },
  '7d.5': {
    moves: ['MEMBER REMOVE c', 'MEMBER ADD d=d:7401'],
    shows: [/The members are a and b/, /The members are a, b and d/, /^d began with an empty log/],
  },
  '7d.7': {
    moves: [PLAY, 'SET x 2'],
    shows: [/has committed its own removal, and steps down/, /^\w wins term/, /SET x 2 returns OK/],
  },
}
