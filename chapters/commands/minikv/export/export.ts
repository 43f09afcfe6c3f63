/** `npm run minikv export FOLDER` writes the reader's service as a project that needs nothing from the book. */

import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve, sep } from 'node:path'
import { writeWorkers } from '#minikv-checks/check.node'
import { hasReached, labelOf } from '#minikv-checks/step-order'
import { readText } from '../../files/text-file.ts'
import { bundle, bundledLicenses, readManifest } from '../../packaging/build-client.ts'
import { readProgress } from '../../progress/progress.ts'
import { latestBackupOf } from '../../reader-files/backup.ts'
import { forShell, quoteForShell } from '../../terminal/for-shell.ts'
import { isPlumbing } from '../core/ownership.ts'
import { recordOf, type Step } from '../find-step.ts'
import { entriesOf, isTestEntry, MINE, readSources, writeFiles } from '../folder.ts'
import { lastPassingStep } from '../progress/advance.ts'
import { isCore, readPosition } from '../progress/position.ts'
import { STEPS } from '../steps.ts'
import { BACKUP_STEM, exportedStepOf, isExported, refreshProject } from './refresh.ts'

/** The file that the macOS Finder leaves in folders that it has shown. */
const FINDER = '.DS_Store'

/** What `npm start` runs, and what the README says about it, by the last stage that it is for. */
const STARTS = [
  {
    stage: 2,
    script: 'node --import tsx src/main.ts',
    what: 'reads commands at a prompt',
    use: 'Type `SET greeting hello`, and then `GET greeting`. Ctrl+D ends the program.',
  },
  {
    stage: 4,
    script: 'node --import tsx src/main.ts --dir .data/minikv --port 6401',
    what: 'starts a server on port 6401',
    use: 'Connect with any Redis client, such as `redis-cli -p 6401`. The data is in `.data/minikv/`.',
  },
  {
    stage: 7,
    script: 'node tools/minikv.mjs cluster',
    what: 'starts three nodes, on ports 6401 to 6403',
    use: "Connect to the leader's port with any Redis client, such as `redis-cli -p 6401`. In the terminal of `npm start`, type `kill a`, `stop a`, `start a` or `send a get seat`. `npm start -- --port 7401` moves the ports. The data is in `.data/minikv-cluster/`.",
  },
] as const

const COMPILER_OPTIONS = {
  ...{ target: 'ESNext', module: 'ESNext', moduleResolution: 'bundler', moduleDetection: 'force', types: ['node'] },
  lib: ['ESNext'],
  ...{ strict: true, noEmit: true, allowImportingTsExtensions: true, resolveJsonModule: true, skipLibCheck: true },
}

/** The project has no Vitest, so it can't check the types of the reader's own tests. */
const OWN_TESTS = ['**/*.test.*', '**/*.spec.*']

const DEBUG_CONFIGURATION = {
  ...{ name: 'Debug minikv', type: 'node', request: 'launch', cwd: `\${workspaceFolder}`, runtimeExecutable: 'npm' },
  ...{ runtimeArgs: ['test', '--', '--inspect-port', '9229'], attachSimplePort: 9229, timeout: 120_000 },
  ...{ console: 'integratedTerminal', skipFiles: ['<node_internals>/**', '**/minikv-worker.mjs'] },
}

/** What `exportMine` should do. */
export interface ExportRequest {
  /** The project's folder as the reader typed it, and the folder in which they did. */
  readonly name: string
  readonly cwd: string
  /** Whether an earlier export may go back to an earlier step. */
  readonly allowsDowngrade: boolean
  readonly signal: AbortSignal
}

/** Exports the reader's program at the last step that it passes, or updates an earlier export, and returns the next steps to print. */
export async function exportMine(root: string, request: ExportRequest): Promise<string> {
  const { name, cwd, allowsDowngrade, signal } = request
  const target = resolve(cwd, name)
  requireUsable(target, name)
  if (`${target}${sep}`.startsWith(`${join(root, MINE)}${sep}`))
    throw new Error(`${name} is inside ${MINE}/: choose a folder outside the book, such as ../minikv`)
  const step = await lastPassingStep(root, signal)
  const advice = adviceOnTask(root)
  if (step === undefined)
    throw new Error(
      advice === undefined
        ? `${MINE}/ does not pass step 1a yet, so nothing was exported; run npm run minikv check 1a`
        : `${MINE}/ passes no whole step as it is now, so nothing was exported.\n${advice}`,
    )
  requireUsable(target, name) // the checks took a while
  if (!allowsDowngrade) requireNoDowngrade(target, name, step, advice)
  const earlier = latestBackupOf(target, BACKUP_STEM) // the export that made it may have been interrupted
  const backup = await writeOrRefresh(root, step, target)
  const kept = backup === undefined ? '' : `The files that were replaced are in ${join(name, backup)}.\n`
  const keptEarlier = earlier === undefined ? '' : `An earlier export saved files in ${join(name, earlier)}.\n`
  return `${kept}${keptEarlier}Your service is in ${name}, with the checks up to step ${step.id}. Next:

  cd ${quoteForShell(name)}
  npm install
  npm start

The last command ${startOf(step).what}.
To run the checks, use npm test`
}

/** Returns the folder with the files that were replaced, if there were any. */
async function writeOrRefresh(root: string, step: Step, target: string): Promise<string | undefined> {
  if (!isExported(target)) return writeProject(root, join(root, MINE), step, target).then(() => undefined)
  using fresh = mkdtempDisposableSync(join(tmpdir(), 'minikv-export-'))
  await writeProject(root, join(root, MINE), step, fresh.path)
  return refreshProject(fresh.path, target)
}

function requireUsable(target: string, name: string): void {
  if (!existsSync(target) || isExported(target)) return
  if (!statSync(target).isDirectory()) throw new Error(`${name} is a file: choose another name`)
  if (readdirSync(target).some((file) => file !== FINDER))
    throw new Error(`${name} is not empty: choose another folder`)
}

/** The given code calls the current task, so an unfinished one can fail the steps that had passed before it. */
function adviceOnTask(root: string): string | undefined {
  const position = readPosition(root)
  if (position === undefined || !isCore(position)) return undefined
  const { checkpoint, atStart } = position
  const label = labelOf(checkpoint.id)
  if (isPlumbing(checkpoint) || recordOf(readProgress(root), checkpoint)?.state === 'passed')
    return `You are at ${label}. To see what comes next, run npm run minikv check`
  const sources = readSources(join(root, MINE))
  const isUntouched = Object.entries(atStart).some(([file, text]) => sources.get(file) === text)
  return isUntouched
    ? `First finish the task of ${label}, or run npm run minikv solve`
    : `You are at ${label}. To see what fails, run npm run minikv check`
}

function requireNoDowngrade(target: string, name: string, step: Step, advice: string | undefined): void {
  const exported = exportedStepOf(target)
  if (exported === undefined || hasReached(step.id, exported)) return
  const failing = STEPS[STEPS.indexOf(step) + 1]
  const cause =
    failing === undefined
      ? `this version of the book ends at step ${step.id}.`
      : `${MINE}/ fails step ${failing.id}.${advice ? `\n${advice}` : ` To see why, run\n  npm run minikv check ${failing.id}`}`
  throw new Error(
    forShell(`Nothing was exported, because that would take ${name} back to step ${step.id}.
The project is at step ${exported}, but ${cause}
To go back anyway, so that npm start ${startOf(step).what}, run
  npm run minikv export ${quoteForShell(name)} -- --downgrade`),
  )
}

/** Writes the program in `source` as a project into `target`, which is empty or missing. A failure leaves it empty. */
export async function writeProject(root: string, source: string, step: Step, target: string): Promise<void> {
  const files = new Map<string, string | Uint8Array>([
    ['package.json', json(manifestOf(root, step))],
    ['tsconfig.json', json({ compilerOptions: COMPILER_OPTIONS, include: ['src'], exclude: OWN_TESTS })],
    ['.gitignore', 'node_modules/\n.data/\n'],
    ['README.md', readmeOf(root, step)],
    ['.vscode/launch.json', json({ version: '0.2.0', configurations: [DEBUG_CONFIGURATION] })],
    ['tools/minikv.mjs', bundle(root, 'chapters/commands/minikv/export/exported.ts', 'esm', ['picocolors'])],
    ['tools/step.txt', `${step.id}\n`],
    ['tools/license.txt', readFileSync(join(root, 'LICENSE'))],
    ...bundledLicenses(root).map(([name, content]) => [`tools/${name}`, content] as const),
  ])
  mkdirSync(target, { recursive: true })
  try {
    writeFiles(target, files)
    await writeWorkers(join(target, 'tools'))
    for (const entry of [...entriesOf(source), ...readdirSync(source).filter(isTestEntry)])
      cpSync(join(source, entry), join(target, 'src', entry), { recursive: true, dereference: true })
  } catch (error) {
    for (const each of [...files.keys(), '.vscode', 'tools', 'src'])
      rmSync(join(target, each), { recursive: true, force: true })
    throw error
  }
}

function manifestOf(root: string, step: Step): object {
  const { engines, dependencies } = readManifest(root)
  const pinned = (...names: readonly string[]) => Object.fromEntries(names.map((each) => [each, dependencies[each]]))
  return {
    ...{ name: 'minikv', version: '1.0.0', private: true, type: 'module', engines },
    scripts: { start: startOf(step).script, test: `node tools/minikv.mjs check ${step.id}`, typecheck: 'tsc' },
    dependencies: pinned('esbuild', 'picocolors', 'tsx'),
    devDependencies: pinned('@types/node', 'typescript'),
    allowScripts: { esbuild: false }, // it works without its install script, about which npm would warn
  }
}

function readmeOf(root: string, step: Step): string {
  const stateOf = ({ id }: Step) => (hasReached(step.id, id) ? 'passed' : 'to do')
  const rows = STEPS.map((each) => `| ${each.id} | ${each.title} | ${stateOf(each)} |`)
  const { what, use } = startOf(step)
  const values: Readonly<Record<string, string>> = {
    what: what.replace(/^./, (letter) => letter.toUpperCase()),
    use,
    step: step.id,
    steps: rows.join('\n'),
  }
  const template = readText(join(root, 'chapters/commands/minikv/export/exported-readme.md'))
  return template.replaceAll(/\{\{(\w+)\}\}/g, (_, key) => values[key] ?? '')
}

function startOf(step: Step): (typeof STARTS)[number] {
  return STARTS.find(({ stage }) => step.stage <= stage) ?? STARTS[2]
}

function json(value: object): string {
  return `${JSON.stringify(value, undefined, 2)}\n`
}
