/** Resolves the names by which `check`, `learn` and `npm test` select the reader's work. */

import { join } from 'node:path'
import { labelOf } from '#minikv-checks/step-order'
import { CommandLineError } from '../command-line.ts'
import { readText } from '../files/text-file.ts'
import { MINE } from '../minikv/folder.ts'
import { currentStep } from '../minikv/progress/passes.ts'
import { readPosition } from '../minikv/progress/position.ts'
import { CHECKPOINTS, STEPS, type Step } from '../minikv/steps.ts'
import { nearestNames } from '../terminal/nearest.ts'
import { type Chapter, type Exercise, findChapter } from './exercises.ts'

/** What a name selects. minikv without a `step` is the reader's current checkpoint. Its `file` is relative to its folder. */
export type Work =
  | {
      readonly kind: 'exercises'
      readonly exercises: readonly Exercise[]
      readonly chapter?: Chapter
      readonly part?: string
    }
  | { readonly kind: 'minikv'; readonly step?: Step; readonly file?: string | undefined }

const ADVICE = 'name a chapter (3), an exercise (3.1), a part (3.1a), a step (3a) or a checkpoint (3a.1)'

const ALL_STEPS: readonly Step[] = [...new Set([...STEPS, ...CHECKPOINTS])]

/**
 * Resolves a chapter (`3`), an exercise (`3.1`), a part (`3.1a`), a step (`3a`), a checkpoint (`3a.1`), `minikv` or a
 * path. A part selects its exercise, because most checks need several parts. Throws an error with the nearest names, or
 * else with `advice`.
 */
export function findWork(root: string, book: readonly Chapter[], typed: string, advice: string = ADVICE): Work {
  const name = typed.toLowerCase()
  if (name === 'minikv') return { kind: 'minikv' }
  if (/[\\/]|\.[a-z]{2,}$/.test(name)) return workAt(book, typed)
  if (/^\d+$/.test(name)) return wholeChapter(findChapter(book, name))
  const step = ALL_STEPS.find(({ id }) => id === name)
  if (step !== undefined) return { kind: 'minikv', step }
  const exercises = book.flatMap((chapter) => chapter.exercises)
  const exercise = exercises.find(({ number }) => number === name.replace(/[a-z]$/, ''))
  if (exercise === undefined) throw unknownName(typed, exercises, advice)
  if (name === exercise.number) return { kind: 'exercises', exercises: [exercise] }
  requirePart(root, exercise, name)
  return { kind: 'exercises', exercises: [exercise], part: name }
}

/** Returns the line that names the command for a chapter's stage of minikv, or no line if it has no stage. */
export function adviceOnStage(root: string, chapter: number, command: string): readonly string[] {
  const steps = STEPS.filter(({ stage }) => stage === chapter)
  if (steps.length === 0) return []
  try {
    const supplied = readPosition(root)?.checkpoint
    // No check of the stage can pass before `next` has supplied its files.
    if (supplied !== undefined && supplied.stage < chapter)
      return [`Your minikv is at ${labelOf(supplied.id)}. To continue, run ${command} minikv`]
  } catch (error) {
    return [Object(error).message] // the chapter's exercises don't need the position
  }
  const current = currentStep(root)
  const step = current.stage === chapter ? current : steps.at(current.stage < chapter ? 0 : -1)
  return step === undefined ? [] : [`For chapter ${chapter}'s stage of minikv, run ${command} ${step.id}`]
}

function wholeChapter(chapter: Chapter): Work {
  return { kind: 'exercises', exercises: chapter.exercises, chapter }
}

/** Resolves one of the reader's files, a file of checks, or a chapter's folder. */
function workAt(book: readonly Chapter[], typed: string): Work {
  const path = `/${typed.replaceAll('\\', '/').replace(/\/$/, '')}`
  if (`${path}/`.includes(`/${MINE}/`)) return { kind: 'minikv', file: path.split(`/${MINE}/`)[1] }
  const chapter = book.find(({ folder }) => path.endsWith(`/${folder}`))
  if (chapter !== undefined) return wholeChapter(chapter)
  const isOwner = ({ modules, checks }: Exercise) =>
    [...modules.map(({ mine }) => mine), ...checks].some((own) => path.endsWith(`/${own}`))
  const exercise = book.flatMap(({ exercises }) => exercises).find(isOwner)
  if (exercise !== undefined) return { kind: 'exercises', exercises: [exercise] }
  throw new CommandLineError(
    `${typed} does not belong to an exercise; choose an exercise file in chapters/, or one of its checks`,
  )
}

function requirePart(root: string, { number, modules }: Exercise, part: string): void {
  const text = modules.map(({ reference }) => readText(join(root, reference))).join('\n')
  const parts = new Set(text.match(/(?<=@exercise )\d+\.\d+[a-z]?/g)?.sort())
  if (!parts.has(part))
    throw new CommandLineError(`exercise ${number} has no part ${part}; try ${[...parts].join(', ')}`)
}

function unknownName(typed: string, exercises: readonly Exercise[], advice: string): CommandLineError {
  const name = typed.toLowerCase()
  const numbered = exercises.map(({ number, title }) => ({ id: number, title }))
  const [problem, candidates] = /^\d+[a-z]/.test(name)
    ? [`minikv has no step or checkpoint ${typed}`, ALL_STEPS]
    : /^\d/.test(name)
      ? [`there is no exercise ${typed}`, numbered]
      : [
          `no exercise or step is named ${JSON.stringify(typed)}`,
          [...numbered, ...ALL_STEPS].filter(({ title }) => title.toLowerCase().includes(name)),
        ]
  const titles = new Map(candidates.map(({ id, title }) => [id, title]))
  const lines = nearestNames(name, [...titles.keys()]).map((id) => `  ${id.padEnd(5)} ${titles.get(id)}`)
  return new CommandLineError(`${problem}; ${lines.length === 0 ? advice : ['the nearest are:', ...lines].join('\n')}`)
}
