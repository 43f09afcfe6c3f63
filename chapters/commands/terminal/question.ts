/**
 * The question that a watcher asks before it gives a solution or resets the reader's code. The next key or save ends it.
 * Until then, the watcher repeats it below each report.
 */

export interface Question {
  readonly action: 'solve' | 'reset'
  readonly text: string
}

/** After `ignored`, the key has its usual meaning. */
export type Answer = 'confirmed' | 'declined' | 'ignored'

/** A second `s` confirms a solution. Only `y` confirms a reset, and any other key but `q` declines it. */
export function answerTo({ action }: Question, key: string): Answer {
  if (action === 'solve') return key === 's' ? 'confirmed' : 'ignored'
  if (key === 'y') return 'confirmed'
  return key === 'q' ? 'ignored' : 'declined'
}

/** `what` completes the word *Reset*. */
export function resetQuestion(what: string): Question {
  return { action: 'reset', text: `Reset ${what}? Your version is kept as a backup. (y/n)` }
}
