/** How a failure describes the turn in which a node broke one of Raft's rules. */
import type { Lesson } from '#minikv-checks/harness/lessons'

/** A rule that a node broke. */
export interface BrokenRule {
  /** A clause, such as "a term has at most one leader". */
  readonly rule: string
  /** What happened, in sentences. */
  readonly seen: string
  readonly lesson: Lesson
  readonly node: string
  /** The time of the recording, and its length, when the node published the turn. */
  readonly atMs: number
  readonly position: number
  /** The node whose message probably caused the turn. */
  readonly peer?: string | undefined
  /** Whether the turn may be right in itself, and only show that the node has forgotten something. */
  readonly isConsequence?: boolean | undefined
}
