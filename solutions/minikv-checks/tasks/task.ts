/** How a task is declared. The pages, the commands and the reader's CONTRACTS.md all show these texts. */
import type { Id } from '#minikv-checks/steps'

/** A release that added tasks. */
export type TaskRelease = '0.8.0' | '0.9.0'

/** One guarantee of a task. A failure quotes it alone, so its texts must not refer to the clauses around it. */
export interface Clause {
  /** Unique in its task. The direct check and the planted mistake use this name. */
  readonly name: string
  /** The sentence of plain text with which a report begins: what went wrong, however the clause was broken. */
  readonly fault: string
  /** A few sentences of inline Markdown. */
  readonly text: string
  /** One sentence of plain text: what goes wrong in a running service without the guarantee. */
  readonly reason: string
  /** The unfolded text that explains it: `#anchor` on the task's page, or `/path#anchor`. Default: the task's section. */
  readonly lesson?: string
  /** The checkpoint whose task replaces it. By default, it holds for good. */
  readonly until?: Id
}

/** What a reader who writes the core does in one file at one checkpoint. The file is theirs from its first task on. */
export interface Task {
  readonly checkpoint: Id
  /** Such as `election.ts`. */
  readonly file: string
  /** The exported functions and the methods to write or change, such as `grantVote` and `Channel.send`. */
  readonly names: readonly [string, ...string[]]
  /** One imperative sentence of plain text. */
  readonly goal: string
  /** What must be true afterwards, and not how to get there. Given code relies on nothing else. */
  readonly clauses: readonly Clause[]
  /** Who calls this code, and which given names it needs, in inline Markdown. */
  readonly context: string
  /** The release that added the task, if later than 0.8.0. A reader who was already there gets the task solved. */
  readonly since?: TaskRelease
  /** Whether `next ID` may pass the task on its way, and supply our solution. */
  readonly isSkippable?: boolean
}
