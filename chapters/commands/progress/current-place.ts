/** Finds the reader's place for the end of `npm run chapter`. It runs no checks. */
import { type Exercise, pathOfExercise } from '../contents/exercises.ts'
import { readState } from '../minikv/progress/passes.ts'
import { describeMinikvPlace, destinationOnRoute } from '../minikv/status.ts'
import { starterOf } from '../reader-files/starters.ts'
import type { FolderFacts } from './current-work.ts'
import { readFacts } from './facts.ts'
import { type CurrentWork, type Destination, formatPlace, stateOf } from './place.ts'
import { isChallengeStale } from './record-challenge.ts'
import { CONCLUSION, nameOfExercise } from './route.ts'
import { standingOf, unfinishedFrom } from './standing.ts'
import { isUnchecked } from './work-files.ts'

/** Returns the current work and what to do next, or `undefined` if the reader has begun nothing. */
export async function describePlace(root: string, exercises: readonly Exercise[]): Promise<string | undefined> {
  const facts = readFacts(root)
  const { current, isOnRoute, stops } = standingOf(facts)
  const atChallenge = facts.history.at(-1) === current ? undefined : await describeChallenge(root, facts)
  if (atChallenge !== undefined) return atChallenge
  if (current === 'minikv') return describeMinikvPlace(root, readState(root), facts, 'npm run learn')
  const exercise = exercises.find(({ number }) => number === current)
  if (exercise === undefined) return undefined
  const work: CurrentWork = {
    name: nameOfExercise(exercise.number),
    title: exercise.title,
    files: exercise.modules.map(({ mine }) => mine),
    state: stateOf(facts.progress[exercise.number], isUnchecked(root, exercise, facts.progress)),
  }
  const destination = isOnRoute
    ? destinationOnRoute(readState(root), stops, 'npm run minikv')
    : destinationAmong(exercises, facts)
  return formatPlace(root, work, destination)
}

function destinationAmong(exercises: readonly Exercise[], { current, progress }: FolderFacts): Destination {
  const numbers = exercises.filter(({ number, way }) => way === 'do' || number === current).map(({ number }) => number)
  const [unfinished] = unfinishedFrom(numbers, current, progress)
  const exercise = exercises.find(({ number }) => number === unfinished)
  if (exercise === undefined) {
    const advice = 'For the optional exercises, run npm run learn -- --all'
    return { name: 'the conclusion', path: CONCLUSION, advice }
  }
  const advice = `To continue, run npm run learn ${exercise.number}`
  return { name: nameOfExercise(exercise.number), title: exercise.title, path: pathOfExercise(exercise), advice }
}

/** Returns `undefined` unless the history ends with a challenge. */
async function describeChallenge(root: string, { history, progress }: FolderFacts): Promise<string | undefined> {
  const { CHALLENGES } = await import('#challenges/catalog') // loads their workloads, which no other reader needs
  const latest = CHALLENGES.find(({ name }) => name === history.at(-1))
  if (latest === undefined) return undefined
  const { mine } = starterOf(latest.name)
  const record = progress[latest.name]
  const isStale = isChallengeStale(root, latest.name, record)
  const work = { name: `challenge ${latest.name}`, title: latest.title, files: [mine] }
  const names = CHALLENGES.map(({ name }) => name)
  const [unfinished] = unfinishedFrom(names, latest.name, progress)
  const { name, title } = CHALLENGES.find((each) => each.name === unfinished) ?? latest
  const advice = `To continue, run npm run challenge ${name}`
  const destination = { name: `challenge ${name}`, title, path: `/challenges/${name}`, advice }
  return formatPlace(root, { ...work, state: stateOf(record, isStale) }, destination)
}
