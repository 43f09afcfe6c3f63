/** How a task is declared. The pages, the commands and the reader's CONTRACTS.md all show these texts. */
import type { Id } from '#minikv-checks/steps'

/** A guarantee in one or two sentences of inline Markdown. It holds for good, or `until` a later task replaces it. */
export type Clause = string | { readonly text: string; readonly until: Id }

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
  readonly since?: string
  /** Whether `next ID` may pass the task on its way, and supply our solution. */
  readonly isSkippable?: boolean
}
