/** The messages between `checkStep` and its worker processes. */
import type { Run, RunRequest } from '#minikv-checks/playground/protocol'
import type { Failure, StepId } from '#minikv-checks/report'
import type { Precompiled } from '#sim/process/compiler.node'

/** The module of the program that a check runs. */
export type Entry = 'main.ts' | 'channel.ts'

/** What `compileProgram` writes. All paths are absolute. */
export interface Manifest {
  /** The folder of the program's sources. */
  readonly folder: string
  /** The file that a process starts with. */
  readonly entry: string
  readonly modules: Readonly<Record<string, Precompiled>>
}

/** A check, as a worker lists it. */
export interface Listed {
  readonly step: StepId
  /** Such as `5b.2`. A step that is not divided has none. */
  readonly checkpoint?: string
  readonly name: string
  readonly entry: Entry
  readonly seeds: number
  readonly isExhaustive: boolean
  readonly isOptional: boolean
}

/** A check's seeds are split into jobs of this size, which several workers can share. */
export const SEEDS_PER_JOB = 50

/** Some seeds of one check. */
export interface Job {
  /** The check's index in the worker's list. */
  readonly index: number
  readonly seeds: readonly number[]
  /** The file with the program's `Manifest`. */
  readonly file: string
  /** The folder of the program's sources. */
  readonly folder: string
  readonly replayFolder: string | undefined
  /** The step or checkpoint that the reader is checking, which may be later than the check's own. */
  readonly target?: string
  readonly skipsShrinking?: boolean | undefined
  readonly requiresAims?: boolean | undefined
  /** Waits for a debugger on this port: before the first run, or before it repeats the run that a failure describes. */
  readonly inspect?: { readonly port: number; readonly runs: 'all' | 'failure' }
}

/** The shrunk run of a check that failed. `step` is the check's checkpoint or step. */
export interface SavedRun {
  readonly step: string
  readonly name: string
  readonly plan: unknown
  readonly simulationSeed: number
  /** Whether the report named a rule of a later checkpoint as the cause. */
  readonly showsRule?: boolean
}

/** A run of the playground. */
export interface PlayJob extends Pick<Job, 'file' | 'folder'> {
  readonly request: RunRequest
  readonly repeat?: SavedRun
}

/** A run, the failure that prevented it, or both if the failure ended it early. */
export interface Played {
  readonly run?: Run
  readonly failure?: Failure
}

/** A position in the JavaScript of a file. Both numbers count from 0. */
export interface Position {
  readonly file: string
  readonly line: number
  readonly column: number
}

/** A line that makes a worker abandon its latest job. The worker still answers that job, with a failure. */
export const CANCEL = 'cancel'

/** What a worker writes, as one line of JSON. After `loop`, the worker is of no more use. */
export type WorkerMessage =
  | { readonly kind: 'ready'; readonly checks: readonly Listed[] }
  | { readonly kind: 'done'; readonly failure?: Failure | undefined; readonly heapBytes: number }
  | { readonly kind: 'played'; readonly played: Played }
  /** The worker waits for a debugger. Without a `url`, it could not open the port. */
  | { readonly kind: 'waiting'; readonly url: string | undefined }
  | { readonly kind: 'loop'; readonly seed: number; readonly stack: readonly Position[] }

/** The file descriptor to which a worker writes its messages. */
export const MESSAGE_DESCRIPTOR = 1
