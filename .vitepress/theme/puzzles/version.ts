/** A version of our minikv that a puzzle runs. The build compiles it, and the page receives the result. */

/** Replaces a text that occurs exactly once in a file. The page shows both texts. */
export interface Edit {
  readonly file: string
  readonly old: string
  readonly new: string
}

/** Our code after a checkpoint, with the edits that give it a wrong rule. */
export interface Version {
  readonly checkpoint: string
  readonly edits?: readonly Edit[]
}

export interface CompiledVersion extends Required<Version> {
  readonly script: string
}

/** A puzzle's versions, by the ID of their rule. */
export type CompiledVersions = Readonly<Record<string, CompiledVersion>>
