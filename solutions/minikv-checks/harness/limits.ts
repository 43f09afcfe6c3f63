/** What works in Node, but not in the simulator. `docs/debugging.md` lists the same. */

/** The promise that a program breaks if a run cannot continue without such a feature. */
export const ONLY_SIMULATED = 'the program uses only what the checks can simulate'

/** The message for a program that reads descriptor 0. */
export const READS_DESCRIPTOR =
  'It reads standard input through node:fs. That works in Node, but is not simulated. Read process.stdin instead, for example with node:readline.'

/** Returns a sentence about a thread or process that the run has started, or an empty text. */
export function limitNote(suspects: readonly string[]): string {
  const [, what] = /used a (?:synchronous )?(worker thread|child process|file watcher)/.exec(suspects.join()) ?? []
  if (what === undefined) return ''
  return `\nThe program started a ${what}, which is not simulated: the checks don't wait for it. Do that work in the main thread.`
}
