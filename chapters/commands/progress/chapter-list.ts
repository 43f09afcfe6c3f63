/** The list that `npm run chapter` prints, with the reader's progress in each chapter, and their place. */
import type { Chapter, Exercise } from '../contents/exercises.ts'
import { chapterProgress, describeChapterProgress } from './chapter-progress.ts'
import { describePlace } from './current-place.ts'
import { type Progress, readProgress } from './progress.ts'
import { isUnchecked } from './recheck.ts'
import { isOptionalExercise } from './route.ts'
import { describeFirstTask } from './route-advice.ts'

const NAME_COLUMNS = 28
const COUNT_COLUMNS = 52

/** `command` is the command as the user has typed it. `showsAll` also counts the optional exercises if none is begun. */
export async function listChapters(
  root: string,
  book: readonly Chapter[],
  command: string,
  { showsAll }: { readonly showsAll: boolean },
): Promise<string> {
  const isReaders = command.startsWith('npm') // an installed package has no reader's solutions
  const progress = isReaders ? readProgress(root) : {}
  const exercises = isReaders ? book.flatMap((chapter) => chapter.exercises) : []
  const unchecked = exercises.filter((exercise) => isUnchecked(root, exercise, progress))
  const withOptional = showsAll || [...Object.keys(progress), ...unchecked.map(numberOf)].some(isOptionalExercise)
  const lines = book.flatMap((chapter) => {
    const name = `  ${String(chapter.number).padStart(2)}  ${chapter.title}`
    const rows = isReaders
      ? describeProgress(chapter, progress, unchecked, withOptional)
      : [`${chapter.exercises.length} exercises`]
    return rows.map((row, index) => (index === 0 ? name : '').padEnd(NAME_COLUMNS) + row)
  })
  const place = isReaders ? await describePlace(root, exercises) : undefined
  if (place !== undefined) return [...lines, '', place].join('\n')
  return [
    ...lines,
    '',
    `${command} 1 runs the demo of chapter 1.`,
    ...(isReaders && !withOptional ? [`${command} -- --all also counts the optional exercises.`] : []),
    `${command.replace('chapter', 'kv')} runs the full key-value service.`,
    ...(isReaders ? ['', ...describeFirstTask(root)] : []),
  ].join('\n')
}

function numberOf({ number }: Exercise): string {
  return number
}

/** Returns the lines with the chapter's counts, and one more if any exercises have changed since their last check. */
function describeProgress(
  chapter: Chapter,
  progress: Progress,
  unchecked: readonly Exercise[],
  withOptional: boolean,
): readonly string[] {
  const rows: string[] = []
  for (const count of describeChapterProgress(chapterProgress(chapter, progress), withOptional)) {
    const joined = `${rows.at(-1)}, ${count}`
    if (rows.length > 0 && joined.length <= COUNT_COLUMNS) rows.splice(-1, 1, joined)
    else rows.push(count)
  }
  const due = unchecked.filter((exercise) => exercise.chapter === chapter.number).length
  return due === 0 ? rows : [...rows, `${due} to check: npm run check ${chapter.number}`]
}
