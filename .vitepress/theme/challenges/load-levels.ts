/**
 * Loads the harness and a solution in a worker. The harness comes from the same packs as the modules that the solution
 * imports, so that both see the same classes, such as `RpcError`.
 */
import type { LevelProgress } from '#challenges/harness/level'
import type { Failure } from '#challenges/harness/report'
import type { ModuleLoader } from '#challenges/harness/solution'
import { findSyntaxErrors } from '../checks/diagnose.ts'
import { addGlobals } from '../checks/globals.ts'
import { Linker } from '../checks/linker.ts'
import { finderOf } from '../checks/modules.ts'
import { placeOfSyntaxError } from '../checks/syntax.ts'
import { transpile } from '../checks/transpile.ts'
import { keepRun, nameInPage } from '../replay/page-runs.ts'
import type { LevelOutcome, Setup } from './messages.ts'

type Harness = typeof import('#challenges/catalog') &
  typeof import('#challenges/harness/figures') &
  typeof import('#challenges/harness/level') &
  typeof import('#challenges/harness/solution')

/** Runs a level, counting from 1. */
export type RunLevel = (level: number, onProgress: (progress: LevelProgress) => void) => Promise<LevelOutcome>

/** Rejects if the solution can't be compiled. Call it only once per worker, because it modifies the globals. */
export async function loadLevels(setup: Setup): Promise<RunLevel> {
  const { material, packs } = setup
  addGlobals(() => {
    throw new Error('process.memoryUsage is not available in the browser')
  })
  const linker = new Linker({
    find: finderOf({ names: material.names, modules: [], packs }, () => new Map()),
    packages: {},
    explain: (path, name) => `${path} imports ${name}, which is not available in the browser`,
  })
  await linker.prepare(material.exercise.checks)
  const parts: object[] = []
  for (const path of material.exercise.checks) parts.push(await linker.import(path))
  const harness: Harness = Object.assign({}, ...parts)
  const challenge = harness.CHALLENGES.find(({ name }) => name === setup.challenge)
  if (challenge === undefined) throw new Error(`there is no challenge ${setup.challenge}`)
  const program = await harness.loadSolution(setup.path, await loaderOf(setup, linker))
  return async (level, onProgress) => {
    const startedMs = performance.now()
    const {
      failure,
      figures,
      runs,
      simulatedMs,
      tried = [],
    } = await harness.runLevel(challenge, level, program, { onProgress })
    const overBudget = harness.checkBudget(figures, harness.levelOf(challenge, level).budget)
    return {
      failure: failure && { ...failure, replay: setup.keepsReplays ? await keepReplay(failure) : undefined },
      figures: failure?.rule === overBudget?.rule ? figures : undefined,
      tried,
      runs,
      simulatedMs,
      durationMs: performance.now() - startedMs,
    }
  }
}

async function loaderOf({ texts, material }: Setup, linker: Linker): Promise<ModuleLoader> {
  const syntaxErrors = await findSyntaxErrors(texts)
  return {
    read(path) {
      if (syntaxErrors.has(path)) throw syntaxErrors.get(path)
      const text = texts.get(path)
      if (text !== undefined) return transpile(path, text)
      const advice = import.meta.env.DEV
        ? 'the page can only import files that exist in chapters/challenges/'
        : 'on a published site, a solution is a single file. For several files, use your own copy of the book'
      throw new Error(`cannot load ${path}: ${advice}`)
    },
    evaluate: (path, text) =>
      linker.evaluator.evaluate(path, text).catch(async (error: unknown) => {
        throw await placeOfSyntaxError(path, text, error)
      }),
    async importModule(specifier) {
      const path = material.names[specifier]
      if (path === undefined) throw new Error(`cannot import ${specifier}: the book has no such module`)
      return linker.import(path)
    },
  }
}

/** Returns the run's name, or undefined if the browser's storage is unavailable. */
function keepReplay({ replay }: Failure): Promise<string | undefined> {
  const name = nameInPage(replay.name)
  return keepRun(name, replay.lines).then(
    () => name,
    () => undefined,
  )
}
