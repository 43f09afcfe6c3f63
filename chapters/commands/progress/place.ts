/** The reader's place, as `npm run chapter` and `npm run minikv status` print it. */
import pc from 'picocolors'
import { terminalScreen } from '../terminal/screen.ts'
import { invitationToRead } from '../terminal/site-address.ts'
import { wrap } from '../terminal/wrap.ts'
import type { ExerciseProgress } from './progress-record.ts'
import { formatNext } from './route-advice.ts'

/** What the records say about the present code. */
export type WorkState = 'passes' | 'fails' | 'unchecked'

/** A checkpoint, a lesson, an incident, an exercise or a challenge. */
export interface CurrentWork {
  /** Such as `checkpoint 5b.4`. */
  readonly name: string
  readonly title: string
  /** Paths from the root, each with an optional remark. */
  readonly files: readonly string[]
  readonly state: WorkState
}

/** Where the reader continues, which is where the page's *Continue* leads. It may be the current work. */
export interface Destination {
  readonly name: string
  /** A page's name needs none. */
  readonly title?: string
  /** Its address on the site, without the origin. */
  readonly path: string
  /** The sentence with the command to type next. */
  readonly advice: string | undefined
}

const COLORS: Readonly<Record<WorkState, (text: string) => string>> = {
  passes: pc.green,
  fails: pc.red,
  unchecked: pc.yellow,
}

/** `isStale` says that the record is of other code. A record that counts no check stands for work that hasn't run. */
export function stateOf(record: ExerciseProgress | undefined, isStale: boolean): WorkState {
  if (record === undefined || isStale) return 'unchecked'
  if (record.state === 'passed') return 'passes'
  return record.files === undefined && record.passed + record.failed === 0 ? 'unchecked' : 'fails'
}

export function formatState(state: WorkState): string {
  return COLORS[state](state)
}

/** Returns the work with its files and its state, and then the destination with its page and its command. */
export function formatPlace(root: string, work: CurrentWork, destination: Destination): string {
  const { name, title, path, advice } = destination
  const lines = [
    `You are at ${work.name}: ${pc.bold(work.title)}`,
    ...work.files.map((file) => `  file:   ${file}`),
    `  state:  ${formatState(work.state)}`,
    ...(name === work.name ? [] : [formatNext(name, title)]),
  ]
  const { columns } = terminalScreen()
  const ending = advice === undefined ? [] : [wrap(advice, columns)]
  return [wrap(lines.join('\n'), columns), invitationToRead(root, path), ...ending].join('\n')
}
