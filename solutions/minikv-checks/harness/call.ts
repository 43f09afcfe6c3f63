/** A command that a client has sent, and what became of it. */
import { type Command, showCommand, showReply } from '#minikv-checks/harness/reply'

/** Positions are lengths of the recording. */
export interface Call {
  readonly host: string
  /** The same array stands for this call in the history. */
  readonly command: Command
  readonly isQuiet: boolean
  readonly sentMs: number
  readonly sentPosition: number
  reply?: { readonly text: string; readonly atMs: number; readonly position: number } | undefined
}

/** Formats a call, as in `GET x → (nil)`. */
export function showCall({ command, reply }: Call): string {
  return `${showCommand(command)} → ${reply === undefined ? '(still unanswered)' : showReply(reply.text)}`
}
