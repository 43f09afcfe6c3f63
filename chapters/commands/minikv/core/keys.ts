/** The keys of minikv's watcher. */

const KEYS = { hint: 'h', list: 'l', next: 'n', solve: 's', run: 'r', reset: 'x', quit: 'q' } as const

/** What a key asks for. */
export type Action = keyof typeof KEYS

/** The actions of a reader who writes the core. */
export const CORE_ACTIONS: readonly Action[] = ['hint', 'list', 'next', 'solve', 'run', 'reset', 'quit']

/** The actions of a reader who writes everything, and so has no task to get, to solve or to reset. */
export const OWN_DESIGN_ACTIONS: readonly Action[] = ['hint', 'list', 'run', 'quit']

/** Returns the help line, such as `r run   q quit`. */
export function formatKeys(actions: readonly Action[]): string {
  return actions.map((action) => `${KEYS[action]} ${action}`).join('   ')
}

/** Returns the action of a key, if it is one of those that are available. */
export function actionOf(key: string, available: readonly Action[]): Action | undefined {
  return available.find((action) => KEYS[action] === key)
}
