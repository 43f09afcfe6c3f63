/** Helpers for the tests of `quorum/sim`. */
import { mkdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Setup, type SimulateOptions, SimulationFailure, simulate } from 'quorum/sim'
import { onTestFinished } from 'vitest'
import { temporaryFolder } from '../harness/temporary-folder.ts'

/** Options for one seed without random faults. */
export const CALM: SimulateOptions = { seeds: 1, faults: [], settleMs: 0, quiet: true }

/** Returns the failure of a simulation that must fail. Its files are deleted after the test. */
export async function failureOf(options: SimulateOptions, setup: Setup): Promise<SimulationFailure> {
  const replayFolder = temporaryFolder('replays')
  onTestFinished(() => rmSync(replayFolder, { recursive: true }))
  try {
    await simulate({ replayFolder, ...options }, setup)
  } catch (error) {
    if (error instanceof SimulationFailure) return error
    throw error
  }
  throw new Error('the simulation passed, but it was expected to fail')
}

/** Writes an application that can import the book's packages, and returns its folder. It is deleted after the test. */
export function application(files: Readonly<Record<string, string>>): string {
  const parent = realpathSync(temporaryFolder('application'))
  onTestFinished(() => rmSync(parent, { recursive: true }))
  symlinkSync(join(import.meta.dirname, '../../node_modules'), join(parent, 'node_modules'), 'junction')
  const folder = join(parent, 'my app')
  for (const [name, text] of Object.entries({ 'package.json': '{}', ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return folder
}

/** Runs `program` in a client without faults, and returns its result. `setup` declares the other hosts. */
export async function inClient<T>(program: (sim: Parameters<Setup>[0]) => T, setup?: Setup): Promise<Awaited<T>> {
  const results: Awaited<T>[] = []
  await simulate(CALM, (sim) => {
    setup?.(sim)
    sim.client('ada', async () => results.push(await program(sim)))
  })
  return results.at(-1) as Awaited<T> // the simulation passed, so the client finished
}
