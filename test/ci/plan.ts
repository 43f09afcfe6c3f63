/**
 * The plan of a CI run, and the records of the jobs that have passed. A record is an empty file that is named after the
 * job's key. It is in the user's cache folder, so it serves every clone on this machine.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Suite } from '../harness/suites.ts'
import { componentOf, isInput } from './components.ts'

export interface Job {
  /** A test file, relative to the root, or a stage. */
  readonly name: string
  /** Absent outside a git repository, where the inputs are unknown. */
  readonly key?: string
  /** Its inputs in addition to its component's. */
  readonly extra: readonly string[]
  readonly runs: boolean
}

export interface Plan {
  readonly root: string
  readonly suite: Suite
  /** The folder with the records. */
  readonly records: string
  readonly jobs: readonly Job[]
  /** Each file's size and modification time when the plan was made. */
  readonly stamps: Readonly<Record<string, string>>
}

export function readPlan(file: string): Plan {
  return JSON.parse(readFileSync(file, 'utf8'))
}

/** Records a pass, unless one of the job's inputs has been edited since the plan was made. */
export function recordPass(plan: Plan, name: string): void {
  const { key, extra = [] } = jobOf(plan, name) ?? {}
  if (key === undefined) return
  const stamps = stampsOf(plan.root)
  const edited = Object.keys({ ...plan.stamps, ...stamps }).filter((file) => stamps[file] !== plan.stamps[file])
  if (edited.some((file) => extra.includes(file) || isInput(componentOf(name), file))) return
  try {
    mkdirSync(plan.records, { recursive: true })
    writeFileSync(join(plan.records, key), '')
  } catch (error) {
    console.error(`${name} will run again, because its pass could not be recorded: ${error}`)
  }
}

/** Deletes the record of an earlier pass with the same inputs. */
export function recordFailure(plan: Plan, name: string): void {
  const key = jobOf(plan, name)?.key
  if (key !== undefined && existsSync(join(plan.records, key))) rmSync(join(plan.records, key))
}

/** Returns a line for each component, with the number of its jobs that run and the reason. */
export function describePlan({ jobs }: Plan): readonly string[] {
  const components = [...new Set(jobs.map(({ name }) => componentOf(name).name))].sort()
  return components.map((component) => {
    const own = jobs.filter(({ name }) => componentOf(name).name === component)
    const skipped = own.filter(({ runs }) => !runs).length
    const reason = skipped === 0 ? '' : `, ${skipped} skipped: passed on this machine with identical inputs`
    return `  ${component.padEnd(16)} ${String(own.length - skipped).padStart(5)} to run${reason}`
  })
}

function jobOf({ jobs }: Plan, name: string): Job | undefined {
  return jobs.find((job) => job.name === name)
}

/** Returns the stamps of all files that git doesn't ignore, in the order of their paths. Without git, there are none. */
export function stampsOf(root: string): Plan['stamps'] {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard']
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 26 })
  const files = status === 0 ? stdout.split('\0').sort() : []
  return Object.fromEntries(
    files.flatMap((file) => {
      const stats = statSync(join(root, file), { throwIfNoEntry: false })
      return stats?.isFile() ? [[file, `${stats.size} ${stats.mtimeMs}`]] : []
    }),
  )
}
