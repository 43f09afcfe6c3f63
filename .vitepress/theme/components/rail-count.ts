/** The one count for which a chapter's entry in the table of contents has room. */
import {
  type ChapterProgress,
  type Count,
  chapterProgress,
  countPassed,
  type NumberedChapter,
} from '../../../chapters/commands/progress/chapter-progress.ts'
import type { Progress } from '../../../chapters/commands/progress/progress.ts'
import { isIncident } from '../../../chapters/commands/progress/route.ts'

/** On the route, counts all of the chapter's checkpoints and lessons. Otherwise counts its exercises, without the incident. */
export function railCountOf(chapter: NumberedChapter, progress: Progress, isOnRoute: boolean): Count {
  const { checkpoints, lessons } = chapterProgress(chapter, progress)
  if (checkpoints.done > 0 || (lessons.done > 0 && isOnRoute))
    return { ...checkpoints, done: checkpoints.done + lessons.done, total: checkpoints.total + lessons.total }
  return countPassed(
    chapter.exercises.filter(({ number }) => !isIncident(number)).map(({ number }) => progress[number]),
  )
}

/** Whether the reader has skipped the chapter: the book supplied all of its checkpoints, and no lesson has passed. */
export function isSkipped({ checkpoints, lessons }: ChapterProgress): boolean {
  return checkpoints.given === checkpoints.total && lessons.done === 0
}
