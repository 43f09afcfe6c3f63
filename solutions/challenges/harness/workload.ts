/**
 * A workload is the part of a test that knows what the messages mean: which requests the clients send, and which
 * histories are valid. The same workload runs against simulated nodes and against processes.
 */
import { unquoteLongIntegers } from '#challenges/harness/long-integers'
import type { Figures, RunSettings } from '#challenges/harness/settings'
import type { Body, Fields, NodeProgram } from '#challenges/node'
import type { Random } from '#message-passing/random'
import type { InjectedFault } from '#message-passing/simulation/fault'

/** One request of a client, and what became of it. */
export interface Operation {
  /** Such as `c3`. A client has one request in progress at most, and always talks to the same node. */
  readonly client: string
  readonly node: string
  readonly request: Body
  /** `failed` is a definite error. After a timeout or an indefinite error, the outcome is `unknown`. */
  readonly outcome: 'ok' | 'failed' | 'unknown'
  /** The reply without its message IDs, or undefined after a timeout. */
  readonly reply: Body | undefined
  readonly startMs: number
  readonly endMs: number
  /** Positions among all starts and ends, which order those at one instant: `a` precedes `b` if `a.end < b.start`. */
  readonly start: number
  readonly end: number
  /** Whether the request was sent after the faults had healed and the nodes had had time to recover. */
  readonly isFinal: boolean
  /** Set if a node's misbehaviour ended the run while the client was waiting. */
  readonly isPending?: true
}

/** A simulated client. */
export interface Client {
  readonly id: string
  readonly node: string
  /** Sends a request, and records it in the history. In the final phase, it retries a request that isn't served. */
  call(request: Body): Promise<Operation>
}

/** Evidence that a history is invalid. */
export interface Violation {
  /** What must hold, such as *every acknowledged message reaches every node*. Shrinking keeps the rule the same. */
  readonly rule: string
  /** What happened instead, in a sentence that names the operations, nodes and values involved. */
  readonly seen: string
  /** The operations that prove it. The report lists them. */
  readonly operations?: readonly Operation[]
  /** Further events for the report's timeline, such as what a service did. */
  readonly events?: readonly { readonly atMs: number; readonly text: string }[]
  /** The page that teaches the missing idea, such as `/05-raft/5.7-reads`. */
  readonly lesson?: string
  /** Set if the rule is about the run as a whole, as a budget is, so that a smaller run would prove nothing. */
  readonly isStatistical?: true
  /** Set if the rule is about progress. Broken safety often stops progress too, and explains more. */
  readonly isLiveness?: true
  /** Set if `lesson` holds whichever faults the run needs. */
  readonly provesCause?: boolean
  /** A remark that the report adds, such as that Maelstrom lacks the rule. */
  readonly note?: string | undefined
}

/** A finished run, as a checker sees it. */
export interface History {
  /** In the order in which they started. Every reply with the outcome `ok` has passed `Workload.replies`. */
  readonly operations: readonly Operation[]
  readonly nodes: readonly string[]
  /** A crash counts from the moment at which the node's disk stalled. */
  readonly faults: readonly InjectedFault[]
}

/** A description of a reply's field, such as *an integer*, and a test for it. */
export type FieldType = readonly [description: string, matches: (value: unknown) => boolean]

/** The state and rules of one run. */
export interface Workload {
  /** The required fields of the successful reply, by request type. */
  readonly replies: Readonly<Record<string, Readonly<Record<string, FieldType>>>>
  /** Error codes that answer a request, such as *key does not exist*, and so don't count against availability. */
  readonly answerCodes?: readonly number[]
  /** Services of this workload, by ID. They never crash. */
  readonly services?: Readonly<Record<string, NodeProgram>>
  /** A request that each node receives after `init`, at every start. */
  readonly setup?: Body
  /**
   * Performs one action of a client. `number` counts the run's actions from 1. Neither it nor `random` changes when the shrinker
   * removes other actions.
   */
  act(client: Client, number: number, random: Random): Promise<unknown>
  /** The final phase, which runs with one new client for each node. */
  finish?(client: Client): Promise<unknown>
  /** How many clients of each node run `finish` concurrently, instead of one. */
  readonly finalClients?: number
  /** What to tell a reader whose nodes never recover from the faults. */
  readonly whenStuck?: Pick<Violation, 'lesson' | 'note'>
  check(history: History): Violation | undefined
  /** Figures beyond those that the harness measures. */
  measure?(history: History): Figures
}

/** Creates the workload for one run. `random` depends on the run's seed. */
export type WorkloadFactory = (settings: RunSettings, nodes: readonly string[], random: Random) => Workload

/** Common types of fields. */
export const FIELD = {
  any: ['a JSON value', (value) => value !== undefined],
  integer: ['an integer', Number.isSafeInteger],
  string: ['a string', (value) => typeof value === 'string'],
  array: ['an array', Array.isArray],
} as const satisfies Readonly<Record<string, FieldType>>

const VALUE_CHARACTERS_MAX = 120

/** Formats a JSON value for a report, and shortens a long one. */
export function formatValue(value: unknown): string {
  const text = unquoteLongIntegers(JSON.stringify(value) ?? 'nothing')
  return text.length > VALUE_CHARACTERS_MAX ? `${text.slice(0, VALUE_CHARACTERS_MAX - 1)}…` : text
}

/** Formats a message's body: `write {"key":1,"value":4}`. */
export function formatBody({ type, msg_id: _id, in_reply_to: _to, ...fields }: Fields): string {
  const name = formatValue(type).replaceAll('"', '')
  return Object.keys(fields).length === 0 ? name : `${name} ${formatValue(fields)}`
}

/** Formats a count with its noun: `3 nodes`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

/** Formats a time of the run: `1204 ms`. */
export function formatMs(ms: number): string {
  return `${Math.round(ms)} ms`
}

/** Returns JSON in which every object's keys are sorted, so that equal values have equal texts. */
export function canonicalJson(value: unknown): string {
  const sorted = (_key: string, each: unknown): unknown =>
    typeof each === 'object' && each !== null && !Array.isArray(each)
      ? Object.fromEntries(Object.entries(each).sort(([left], [right]) => (left < right ? -1 : 1)))
      : each
  return typeof value === 'object' ? JSON.stringify(value, sorted) : (JSON.stringify(value) ?? 'null')
}
