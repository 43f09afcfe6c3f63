/** Tells a reader who may have typed in an earlier release's listings how to get the code that today's build on. */
import { join } from 'node:path'
import { readProgress } from '../progress.ts'
import { wrap } from '../wrap.ts'
import { unfinishedStep } from './find-step.ts'
import { type Files, fingerprintOfFiles, MINE, readSources } from './folder.ts'
import { programAfter, programBefore } from './program.ts'

const COLUMNS = 80
/** Up to this many differing lines are more likely typing mistakes, and are quicker to correct than to replace. */
const TYPO_LINES_MAX = 6

/** Returns the lines to print. There are none if the next listings fit the reader's program, or if no listing is left. */
export function adviceForEarlierRelease(root: string): readonly string[] {
  const mine = readSources(join(root, MINE))
  const isStarter = mine.size === 0 || fingerprintOfFiles(mine) === fingerprintOfFiles(programBefore(root, '1a'))
  const id = unfinishedStep(readProgress(root))?.id
  if (isStarter || id === undefined) return []
  if (countDifferences(mine, programBefore(root, id), programAfter(root, id)) <= TYPO_LINES_MAX) return []
  const problem = `Our code has changed since earlier releases of the book. If you typed in their listings, those of step ${id} won't fit your program. This command backs your program up, and gives you the code that they build on:`
  return [wrap(problem, COLUMNS), `  npm run minikv start ${id}`, 'A program of your own design needs no change.']
}

/** Counts the surplus and the missing lines. The reader may have typed in any part of the checkpoint's listings. */
function countDifferences(mine: Files, before: Files, after: Files): number {
  const [typed, earlier, later] = [linesOf(mine), linesOf(before), linesOf(after)]
  const surplus = [...typed].filter((line) => !earlier.has(line) && !later.has(line))
  const missing = [...earlier].filter((line) => later.has(line) && !typed.has(line))
  return surplus.length + missing.length
}

/** Returns each line of code with its file's name. A reader may leave out our comments, and indent in their own way. */
function linesOf(files: Files): ReadonlySet<string> {
  const lines = [...files].flatMap(([name, text]) => {
    const code = text.split('\n').filter((line) => !/^\s*(?:$|\/\/|\/?\*)/.test(line))
    return code.map((line) => `${name} ${line.trim()}`)
  })
  return new Set(lines)
}
