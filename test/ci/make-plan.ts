/** Decides which of CI's slow jobs run. A job's key is a hash of its inputs and of the machine's tools. */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { ImportGraph } from '../harness/import-graph.ts'
import type { Suite } from '../harness/suites.ts'
import { type Component, componentOf, isInput, STAGES } from './components.ts'
import { jobsOfSuite } from './jobs.ts'
import { type Plan, stampsOf } from './plan.ts'

export interface PlanOptions {
  /** Only the gate skips the jobs that have passed before. */
  readonly suite?: Suite
  readonly paths?: readonly string[]
  /** The versions of the external programs. */
  readonly tools?: string | undefined
  readonly records?: string
}

/** The variables that change what tests run, or in which browser. */
const TEST_VARIABLE = /SEED|^(?:CHROMIUM|CONNECTIONS|PROCESS_SECONDS|REDIS_CASES)$/

export function makePlan(
  root: string,
  { suite = 'gate', paths = [], tools = '', records = cacheFolder() }: PlanOptions = {},
): Plan {
  const stamps = stampsOf(root)
  const files = Object.keys(stamps)
  const names = jobsOfSuite(root, suite, paths)
  if (files.length === 0 || suite === 'exhaustive')
    return { root, suite, records, stamps, jobs: names.map((name) => ({ name, extra: [], runs: true })) }
  const variables = Object.entries(process.env).filter(([name]) => TEST_VARIABLE.test(name))
  const machine = JSON.stringify([process.version, process.platform, process.arch, tools, variables.sort()])
  const hashes = new Map(files.map((file) => [file, hash(readFileSync(join(root, file)))]))
  const graph = new ImportGraph(root)
  const shared = new Map<Component, string>()
  const jobs = names.map((name) => {
    const component = componentOf(name)
    const inputs =
      shared.get(component) ?? hash(JSON.stringify([...hashes].filter(([file]) => isInput(component, file))))
    shared.set(component, inputs)
    const extra = graph.from(STAGES[name] ?? name).filter((file) => hashes.has(file) && !isInput(component, file))
    const key = hash(JSON.stringify([machine, inputs, name, extra.map((file) => [file, hashes.get(file)])]))
    return { name, key, extra, runs: suite === 'all' || !existsSync(join(records, key)) }
  })
  return { root, suite, records, stamps, jobs }
}

function cacheFolder(): string {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'quorum', 'passed')
}

function hash(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex')
}
