/** Describes the stops of the route for the terminal. */
import pc from 'picocolors'
import { labelOf } from '#minikv-checks/step-order'
import { findExercise, pathOfExercise, readBook } from '../contents/exercises.ts'
import { root } from '../files/root.ts'
import { pathOf, recordOf } from '../minikv/find-step.ts'
import { adviceWithoutSite, invitationToRead, type Site } from '../terminal/site-address.ts'
import type { Progress } from './progress-record.ts'
import { FIRST_TASK, type Stop } from './route.ts'

/** The command with which a new reader begins. */
export const TO_BEGIN = `npm run minikv next ${FIRST_TASK.id}`

/** Returns the lines that send a reader who has begun nothing to their first task. */
export function describeFirstTask(book: string): readonly string[] {
  return [
    `Start with ${labelOf(FIRST_TASK.id)}: ${pc.bold(FIRST_TASK.title)}`,
    invitationToRead(book, pathOf(FIRST_TASK)),
    `To begin, run ${TO_BEGIN}`,
  ]
}

/** Returns the line for a checkpoint whose current code the reader hasn't checked. They may have read far past it. */
export function describeUnchecked(stop: Stop, progress: Progress): string | undefined {
  const record = stop.kind === 'checkpoint' ? recordOf(progress, stop.step) : undefined
  if (record?.state !== 'failed' || record.passed + record.failed > 0) return undefined
  return `Your minikv is at ${stop.name}, whose current code you haven't checked`
}

/** Returns the lines that name the first stop as the next one, and then list the others. */
export function describeStops(stops: readonly Stop[], site: Site, progress: Progress = {}): readonly string[] {
  const [first, ...later] = stops
  if (first === undefined) return []
  const { title, path } = detailsOf(first)
  const unchecked = describeUnchecked(first, progress)
  return [
    unchecked === undefined
      ? formatNext(first.name, title)
      : `${unchecked}.\nTo check it and see what follows, run npm run minikv check`,
    `Read ${site.origin}${path}`,
    ...adviceWithoutSite(site, path),
    ...(first.kind === 'lesson' ? [`To check it on every save, run npm run learn ${first.number}`] : []),
    ...(later.length === 0 ? [] : ['After it, or if you skip it:', ...listStops(later, site)]),
  ]
}

/** Returns an indented line for each stop, with its address. */
export function listStops(stops: readonly Stop[], site: Site): readonly string[] {
  return stops.map((stop) => `  ${stop.name}: ${addressOf(stop, site)}`)
}

export function addressOf(stop: Stop, { origin }: Site): string {
  return `${origin}${pathOfStop(stop)}`
}

/** Returns the stop's address without the origin. */
export function pathOfStop(stop: Stop): string {
  return detailsOf(stop).path
}

/** Returns the stop's address without the origin, and its title, unless it is a page, whose name says enough. */
export function detailsOf(stop: Stop): { readonly title?: string; readonly path: string } {
  if (stop.kind === 'page') return { path: stop.path }
  if (stop.kind === 'checkpoint') return { title: stop.step.title, path: stop.path }
  const exercise = findExercise(readBook(root), stop.number)
  return { title: exercise.title, path: pathOfExercise(exercise) }
}

/** Returns the line that names what is next. */
export function formatNext(name: string, title: string | undefined): string {
  return title === undefined ? `Next is ${name}.` : `Next is ${name}: ${pc.bold(title)}`
}
