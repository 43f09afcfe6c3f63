/** The keys of minikv's watcher. */
import pc from 'picocolors'
import { readKeys } from '../../terminal/raw-input.ts'

/** What a key asks for. The key is its first letter. */
export type Action = 'hint' | 'list' | 'next' | 'solve' | 'run' | 'quit'

/** The actions of a reader who writes the core. */
export const CORE_ACTIONS: readonly Action[] = ['hint', 'list', 'next', 'solve', 'run', 'quit']

/** The actions of a reader who writes everything, and so has no task to get or to solve. */
export const OWN_DESIGN_ACTIONS: readonly Action[] = ['hint', 'list', 'run', 'quit']

const CTRL_C = '\u0003'

/** Returns the help line, such as `r run   q quit`. */
export function formatKeys(actions: readonly Action[]): string {
  return actions.map((action) => `${action[0]} ${action}`).join('   ')
}

/**
 * Reports the keys of the actions that are `available` at that moment, until the returned function is called. Returns
 * `undefined` if there is no terminal.
 */
export function listenForKeys(
  available: () => readonly Action[],
  onAction: (action: Action) => void,
): (() => void) | undefined {
  const { stdin, stdout } = process
  if (!stdin.isTTY || !stdout.isTTY) return undefined
  let hasAsked = false
  const onData = (typed: string) => {
    // Pasted text and an arrow key arrive as several characters, which are no commands.
    const action = typed.includes(CTRL_C) ? 'quit' : available().find((each) => each[0] === typed)
    hasAsked = action === 'solve' && !hasAsked
    if (hasAsked) console.log(pc.bold('Press s again to back up your code for this task, and replace it with ours.'))
    else if (action !== undefined) onAction(action)
  }
  return readKeys(onData)
}
