/** Times `npm run chapter` and a bare `npm run check`, beside those of the last release, and `npm run minikv send`. */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findExercise, readBook } from '../../chapters/commands/contents/exercises.ts'
import { root as book } from '../../chapters/commands/files/root.ts'
import { MINE, OURS } from '../../chapters/commands/minikv/folder.ts'
import { ephemeralPort } from '../harness/ephemeral-ports.ts'
import { TemporaryClone } from '../harness/temporary-clone.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'
import { extractRelease } from '../released/checkout.ts'
import { LAST_RELEASE } from '../released/releases.ts'
import type { Case, Measured, Table } from './measure.ts'

/** Each makes a folder with an untouched book. */
const BOOKS: Readonly<Record<string, () => string | undefined>> = {
  'the last release': () => extractRelease(LAST_RELEASE, ['vitest.config.ts', 'docs', 'test']),
  'the book': () => new TemporaryClone().root,
}

/** A state of the reader's folder. */
interface Scenario {
  readonly title: string
  /** The exit code of each command to time. */
  readonly commands: Readonly<Record<string, number>>
  prepare(root: string): void
}

const SCENARIOS: readonly Scenario[] = [
  { title: 'in an untouched clone', commands: { chapter: 0, check: 1 }, prepare: () => {} },
  { title: 'with every stub formatted', commands: { chapter: 0, check: 1 }, prepare: formatStubs },
  {
    title: 'with every stub formatted, and lesson 2.8 solved',
    commands: { check: 0 },
    prepare(root) {
      formatStubs(root)
      for (const { mine, reference } of findExercise(readBook(root), '2.8').modules)
        copyFileSync(join(root, reference), join(root, mine))
    },
  },
]

export function tables(): readonly Table[] {
  const tables = SCENARIOS.flatMap((each) => Object.keys(each.commands).map((script) => tableOf(each, script)))
  return [...tables, sendTable()]
}

function sendTable(): Table {
  const cases: readonly Case[] = [
    { name: 'npm run minikv help', hasOwnProcesses: true, measure: async () => time(book, 'minikv help', 0) },
    { name: 'npm run minikv send', hasOwnProcesses: true, measure: timeSend },
  ]
  return { title: 'npm run minikv send', note: 'It sends a GET to our minikv.', unit: 's', digits: 2, turns: 5, cases }
}

async function timeSend(): Promise<Measured> {
  const [port, folder] = [await ephemeralPort(), temporaryFolder('send')]
  const flags = ['--port', String(port), '--dir', folder]
  const server = spawn(process.execPath, ['--import', 'tsx', `${OURS}/main.ts`, ...flags], { cwd: book })
  try {
    await once(server.stderr, 'data') // it is listening
    return time(book, `minikv send ${port} get seat`, 0)
  } finally {
    if (server.kill()) await once(server, 'exit')
    rmSync(folder, { recursive: true })
  }
}

function tableOf({ title, commands, prepare }: Scenario, script: string): Table {
  const folders = new Map<string, string>()
  const cases = Object.entries(BOOKS).map(
    ([name, create]): Case => ({
      name,
      hasOwnProcesses: true,
      async measure() {
        const root = folders.get(name) ?? create()
        if (root === undefined) return { skipped: 'the git history lacks it' }
        if (!folders.has(name)) {
          folders.set(name, root)
          prepare(root)
          time(root, script, commands[script])
        }
        return time(root, script, commands[script])
      },
    }),
  )
  const endRound = async () => {
    for (const root of folders.values()) rmSync(root, { recursive: true, force: true })
    folders.clear()
  }
  const note = 'The command has run once before. CPU time includes npm, and all processes that the command waits for.'
  return { title: `npm run ${script} ${title}`, note, unit: 's', digits: 2, turns: 5, cases, endRound }
}

/** Gives the exercises and minikv's starter Biome's default format: tabs, double quotes and semicolons. */
function formatStubs(root: string): void {
  const stubs = readBook(root).flatMap(({ exercises }) => exercises.flatMap(({ modules }) => modules))
  writeFileSync(join(root, 'biome.json'), '{}')
  const biome = join(root, 'node_modules/@biomejs/biome/bin/biome')
  execFileSync(process.execPath, [biome, 'format', '--write', MINE, ...stubs.map(({ mine }) => mine)], { cwd: root })
}

/** The last line of the shell's `times` has the user and system time of its children, such as `0m1.25s 0m0.20s`. */
function time(root: string, script: string, exitCode: number | undefined): Measured {
  const line = `npm run --silent ${script} >&2; code=$?; times; exit $code`
  const startedMs = performance.now()
  const { status, stdout, stderr } = spawnSync('sh', ['-c', line], { cwd: root, encoding: 'utf8' })
  const seconds = (performance.now() - startedMs) / 1_000
  if (status !== exitCode) throw new Error(`npm run ${script} exited with ${status}, not ${exitCode}:\n${stderr}`)
  const times = [...stdout.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2)
  const cpuSeconds = times.reduce((sum, [, minutes, rest]) => sum + Number(minutes) * 60 + Number(rest), 0)
  return { figure: seconds, besides: { 'CPU time (ms)': cpuSeconds * 1_000 } }
}
