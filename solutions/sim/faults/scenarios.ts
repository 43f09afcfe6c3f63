/**
 * The ways in which a seed aims its faults at messages.
 *
 * Independent faults seldom meet, and one often repairs the damage of another, as a crash clears a stale cache. So most seeds
 * play a single *scenario*, at a few of the calm run's messages.
 */
import type { FaultKind } from '#sim/api'

/** A kind of fault, the end of a message that it hits, and when. */
export type Aim = readonly [kind: FaultKind, party: 'from' | 'to', event: 'sent' | 'delivered', weight: number]

/** The faults that a seed chooses from. */
export interface Scenario {
  /** The receiver of a request has work in progress once it is delivered. */
  readonly requests?: readonly Aim[]
  /** At a reply, the request has taken effect, but the caller has not taken its next step. */
  readonly replies?: readonly Aim[]
  /** A short fault ends before the usual timeouts, and a long one outlasts them. An outage also outlasts a driver's retries. */
  readonly length?: 'short' | 'long' | 'outage'
  /** How much of the message its fault drops, instead of resetting the connection between two messages. */
  readonly loss?: 'whole' | 'part'
  /** Whether it aims at the messages that precede the clients, instead of the later ones. */
  readonly isStartUp?: boolean
  /** What follows: the caller dies meanwhile, another fault hits its recovery, or the same fault hits the retries. */
  readonly sequel?: 'death' | 'recovery' | 'retries'
}

const LOST_REPLY: Scenario = { replies: [['lost-reply', 'from', 'sent', 4]] }

/** An operation is left half done, or what was acknowledged is forgotten. */
const CRASH: Scenario = {
  requests: [['crash', 'to', 'delivered', 0.5]],
  replies: [
    ['crash', 'to', 'sent', 3],
    ['crash', 'from', 'delivered', 2],
  ],
}

/** Another operation gets between two steps. */
const RACE: Scenario = {
  requests: [['delay', 'from', 'sent', 2]],
  replies: [['delay', 'from', 'sent', 3]],
  length: 'short',
}

/** A message arrives after the caller has given up, or after its retry. */
const LATE_MESSAGE: Scenario = {
  requests: [['delay', 'from', 'sent', 2]],
  replies: [['delay', 'from', 'sent', 1]],
  length: 'long',
}

/** A host acts on what it knew before its lease expired, or wakes up to a backlog. */
const PAUSE: Scenario = {
  requests: [['pause', 'to', 'delivered', 0.7]],
  replies: [['pause', 'to', 'sent', 3]],
  length: 'long',
}

/** A dependency is away until the caller's retries run out. */
const OUTAGE: Scenario = {
  requests: [
    ['crash', 'to', 'sent', 2],
    ['pause', 'to', 'sent', 1.5],
    ['partition', 'to', 'delivered', 0.5],
  ],
  replies: [
    ['partition', 'to', 'sent', 0.7],
    ['crash', 'from', 'sent', 1],
  ],
  length: 'long',
}

const LOST_CONNECTION: Scenario = {
  requests: [
    ['reset', 'to', 'sent', 0.7],
    ['half-open', 'to', 'delivered', 0.5],
  ],
  replies: [
    ['reset', 'to', 'sent', 0.3],
    ['half-open', 'from', 'delivered', 1],
  ],
}

const DEPLOY: Scenario = {
  requests: [['deploy', 'to', 'delivered', 2]],
  replies: [
    ['deploy', 'to', 'delivered', 1],
    ['deploy', 'from', 'delivered', 1],
  ],
}

const SKEW: Scenario = { requests: [['skew', 'to', 'sent', 1]], replies: [['skew', 'to', 'sent', 0.5]] }

function anyOf(...scenarios: readonly Scenario[]): Scenario {
  return {
    requests: scenarios.flatMap(({ requests = [] }) => requests),
    replies: scenarios.flatMap(({ replies = [] }) => replies),
  }
}

const MIXED = anyOf(LOST_REPLY, CRASH, RACE, PAUSE, OUTAGE, LOST_CONNECTION, DEPLOY, SKEW)

/** Random times also reach what the calm run didn't show, and what sends no message, such as a write to the disk. */
export type Rotation = readonly (Scenario | 'random times' | 'start-up times')[]

/** The seeds take these in turn. */
export const ROTATION: Rotation = [
  LOST_REPLY,
  CRASH,
  RACE,
  PAUSE,
  OUTAGE,
  DEPLOY,
  LATE_MESSAGE,
  SKEW,
  LOST_CONNECTION,
  { ...RACE, replies: [], sequel: 'death' },
  'random times',
  { ...anyOf(LOST_REPLY, CRASH), sequel: 'recovery' },
  RACE,
  PAUSE,
  { ...OUTAGE, sequel: 'death' },
  { ...anyOf(LOST_REPLY, LOST_CONNECTION, LATE_MESSAGE), sequel: 'retries' },
  CRASH,
  { ...anyOf(LATE_MESSAGE, PAUSE, OUTAGE), length: 'long', sequel: 'recovery' },
  LATE_MESSAGE,
  MIXED,
]

/** A request has arrived, so its sender has nothing to retransmit, and no reply or reset follows. */
const UNANSWERED: Scenario = {
  replies: [
    ['lost-reply', 'from', 'sent', 2],
    ['crash', 'from', 'sent', 1],
  ],
  loss: 'whole',
}

/** A parser is left with half a message. */
const CUT: Scenario = {
  requests: [['reset', 'from', 'sent', 1]],
  replies: [['lost-reply', 'from', 'sent', 3]],
  loss: 'part',
}

/** A migration is left half done, or another replica's overtakes it. */
const START_UP: Scenario = { ...anyOf(LOST_REPLY, CRASH, RACE, DEPLOY), isStartUp: true }

/** A driver gives up, and the program has to cope with that. */
const LONG_OUTAGE: Scenario = {
  requests: [
    ['crash', 'to', 'sent', 3],
    ['partition', 'to', 'sent', 1],
  ],
  replies: [['crash', 'from', 'delivered', 1]],
  length: 'outage',
}

const HARSH: Rotation = [
  UNANSWERED,
  START_UP,
  LONG_OUTAGE,
  CUT,
  'start-up times',
  UNANSWERED,
  START_UP,
  LONG_OUTAGE,
  CUT,
  { ...UNANSWERED, isStartUp: true },
]

/** With the option `harsh`, every third seed plays a harsh scenario. */
export const HARSH_ROTATION: Rotation = HARSH.flatMap((harsh, index) => [
  ...ROTATION.slice(2 * index, 2 * index + 2),
  harsh,
])
