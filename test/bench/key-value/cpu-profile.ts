/** Profiles the leader's main thread under full load, and reports each component's share of the time. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Case, Table } from '../measure.ts'
import { type Build, profilesOf, startCluster } from './cluster.ts'
import { Contender, TIMING } from './contender.ts'
import { respLoad, type Workload } from './load-generators.ts'
import { programText } from './program.ts'

/** The components, with patterns for their modules' paths relative to chapter 7's folder. The first match wins. */
const PARTS: readonly (readonly [name: string, modules: RegExp])[] = [
  ['sockets', /^\.\.\/03-networking\/transport\//],
  ['the disk', /^\.\.\/05-raft\/disk\//],
  ['Raft', /^\.\.\/05-raft\//],
  ['checksums', /^\.\.\/02-serialization\/log\//],
  ['serialization', /^\.\.\/02-serialization\/|^replica\/command/],
  ['the Redis protocol', /^\.\.\/03-networking\/resp\/|^redis\//],
  ['the store', /^store\//],
  ['metrics', /^\.\.\/08-observability\//],
  ['the rest of the service', /^(?!\.\.\/01-message-passing\/)/], // queues and clocks count towards their caller
]
const GARBAGE = 'garbage collection'
const ELSEWHERE = 'Node itself'

const PART_NAMES: readonly string[] = [...PARTS.map(([name]) => name), GARBAGE, ELSEWHERE]

/** A warm-up of fixed length, so that the profiles of two programs are taken at the same stage. */
const PROFILE_TIMING = { ...TIMING, warmUpRunsMax: 2 }

/** The fields of a V8 CPU profile that this file uses. */
interface Profile {
  readonly nodes: readonly ProfileNode[]
  readonly samples: readonly number[]
  /** Microseconds since the previous sample, or since `startTime`. */
  readonly timeDeltas: readonly number[]
  /** On the clock of `process.hrtime`. */
  readonly startTime: number
}

interface ProfileNode {
  readonly id: number
  /** Lines are counted from 0. */
  readonly callFrame: { readonly functionName: string; readonly url: string; readonly lineNumber: number }
  readonly children?: readonly number[]
}

/**
 * Returns a table of each component's share of the thread's busy time, in percent. With several programs, the case
 * names include the program's name. All figures for a program come from one run per round.
 */
export function cpuProfileTable(
  title: string,
  workload: Workload,
  programs: ReadonlyMap<string, Build | undefined> = new Map([['', undefined]]),
): Table {
  const runs = new Map<string, ReturnType<typeof measureParts>>()
  const [first = ''] = programs.keys()
  const nameOf = (part: string, version: string) => (version === '' ? part : `${part}: ${version}`)
  const caseOf = (part: string, version: string): Case => ({
    name: nameOf(part, version),
    comparedWith: nameOf(part, first),
    hasOwnProcesses: true,
    async measure() {
      const run = runs.get(version) ?? measureParts(workload, programs.get(version))
      runs.set(version, run)
      const { shares, busyMicros } = await run
      const figure = shares.get(part) ?? 0
      return { figure, besides: { 'µs per put': (busyMicros * figure) / 100 } }
    },
  })
  return {
    title,
    note: 'Each component includes the work that Node and the OS do for it, and the time that it spends blocked.',
    unit: '%',
    digits: 0,
    cases: PART_NAMES.flatMap((part) => Array.from(programs.keys(), (version) => caseOf(part, version))),
    endRound: async () => runs.clear(),
  }
}

/** Each component's share in percent, and the thread's busy time per request. */
interface Parts {
  readonly shares: ReadonlyMap<string, number>
  readonly busyMicros: number
}

async function measureParts(workload: Workload, build: Build | undefined): Promise<Parts> {
  const program = build?.program ?? programText()
  const profiles = mkdtempSync(join(tmpdir(), 'quorum-profiles-'))
  try {
    const contender = new Contender(() => startCluster({ profiles, build }), respLoad(), PROFILE_TIMING)
    const { figure: perSecond } = await contender.measure(workload)
    const endMicros = Number(process.hrtime.bigint() / 1_000n)
    const folder = profilesOf(profiles, (await contender.end()) ?? '')
    const file = readdirSync(folder).find((name) => name.includes('.0.')) ?? ''
    const profile = JSON.parse(readFileSync(join(folder, file), 'utf8')) as Profile // V8 has written it
    const micros = microsIn(profile, program, endMicros - TIMING.measuredMs * 1_000, endMicros)
    const busy = [...micros.values()].reduce((sum, each) => sum + each)
    const shares = new Map([...micros].map(([name, each]) => [name, (100 * each) / busy]))
    return { shares, busyMicros: busy / ((perSecond * TIMING.measuredMs) / 1_000) }
  } finally {
    rmSync(profiles, { recursive: true })
  }
}

function microsIn(profile: Profile, program: string, from: number, to: number): ReadonlyMap<string, number> {
  const { nodes, samples, timeDeltas, startTime } = profile
  const partOf = partsOf(nodes, modulesByLine(program))
  const micros = new Map(PART_NAMES.map((name) => [name, 0]))
  let at = startTime
  for (const [place, sample] of samples.entries()) {
    const took = timeDeltas[place] ?? 0
    at += took
    const part = partOf.get(sample)
    if (at < from || at > to || part === undefined) continue
    micros.set(part, (micros.get(part) ?? 0) + took)
  }
  return micros
}

/** Maps each profile node to a component. Time in Node counts towards the calling module. Idle time is omitted. */
function partsOf(nodes: readonly ProfileNode[], modules: readonly (string | undefined)[]): ReadonlyMap<number, string> {
  const callers = new Map(nodes.flatMap(({ id, children = [] }) => children.map((child) => [child, id] as const)))
  const parts = new Map<number, string>()
  for (const { id, callFrame } of nodes) {
    // A profile lists callers before their callees.
    const inherited = parts.get(callers.get(id) ?? 0) ?? ELSEWHERE
    const module = callFrame.url.endsWith('/node.mjs') ? modules[callFrame.lineNumber] : undefined
    const own = module && PARTS.find(([, modules]) => modules.test(module))?.[0]
    if (callFrame.functionName === '(idle)') continue
    parts.set(id, callFrame.functionName === '(garbage collector)' ? GARBAGE : (own ?? inherited))
  }
  return parts
}

/** Returns the module's path for each line of the bundled program. */
function modulesByLine(program: string): readonly (string | undefined)[] {
  let module: string | undefined
  return program.split('\n').map((line) => {
    module = /^\/\/ (\S+\.[jt]s)$/.exec(line)?.[1] ?? module
    return module
  })
}
