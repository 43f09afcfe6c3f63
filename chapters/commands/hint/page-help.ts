/** The help for work that has a page of its own: a lesson, an incident, an exercise or a challenge. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { type Exercise, pathOfExercise } from '../contents/exercises.ts'
import { findHintFolds } from '../contents/page-hints.ts'
import { readText } from '../files/text-file.ts'
import { nameOfExercise } from '../progress/route.ts'
import { invitationToRead } from '../terminal/site-address.ts'
import { type Help, hintOf } from './help.ts'

/** `howToSolve` completes a sentence, as `press s` does. */
export function helpForExercise(root: string, exercise: Exercise, howToSolve: string): Help {
  return helpOnPage(root, exercise.page, nameOfExercise(exercise.number), [
    `To see the solution, ${howToSolve}. The page has it too.`,
    invitationToRead(root, pathOfExercise(exercise)),
  ])
}

export function helpForChallenge(root: string, name: string): Help {
  return helpOnPage(root, `docs/challenges/${name}.md`, `challenge ${name}`, [
    'The page has our designs, below its hints.',
    invitationToRead(root, `/challenges/${name}`),
  ])
}

/** Returns the Markdown of a page, or nothing if the reader has deleted it. `page` is a path from the root. */
export function readPage(root: string, page: string): string {
  const path = join(root, page)
  return existsSync(path) ? readText(path) : ''
}

function helpOnPage(root: string, page: string, subject: string, remaining: readonly string[]): Help {
  const hints = findHintFolds(readPage(root, page)).map((fold) => hintOf(fold, subject))
  return { hints, remaining: hints.length === 0 ? [`There is no hint for ${subject}.`, ...remaining] : remaining }
}
