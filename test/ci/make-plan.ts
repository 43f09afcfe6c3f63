/** Decides which of CI's slow jobs run. A job's key is a hash of its inputs and of the machine's tools. */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { filesBelow } from '../../chapters/commands/files.ts'
import { ImportGraph } from '../harness/import-graph.ts'
import { type Component, componentOf, isInput, jobsOf, STAGES } from './components.ts'
import { type Plan, stampsOf } from './plan.ts'

export interface PlanOptions {
  /** Runs every job, even if it has passed before, and adds the test in other browsers. */
  readonly release?: boolean
  /** The versions of the external programs. */
  readonly tools?: string | undefined
  readonly records?: string
}

/** The variables that change what tests run, or in which browser. */
const TEST_VARIABLE = /SEED|^(?:CHROMIUM|CONNECTIONS|PROCESS_SECONDS|REDIS_CASES)$/

/** This test needs Firefox and WebKit. */
const OTHER_BROWSERS = 'test/site/other-browsers.test.ts'

export function makePlan(
  root: string,
  { release = false, tools = '', records = cacheFolder() }: PlanOptions = {},
): Plan {
  const stamps = stampsOf(root)
  const files = Object.keys(stamps)
  const names = jobsOf(files.length > 0 ? files : filesBelow(join(root, 'test')).map((file) => `test/${file}`)).filter(
    (name) => release || name !== OTHER_BROWSERS,
  )
  if (files.length === 0) return { root, records, stamps, jobs: names.map((name) => ({ name, extra: [], runs: true })) }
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
    return { name, key, extra, runs: release || !existsSync(join(records, key)) }
  })
  return { root, records, stamps, jobs }
}

function cacheFolder(): string {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'quorum', 'passed')
}

function hash(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex')
}
