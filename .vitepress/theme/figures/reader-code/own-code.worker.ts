/**
 * Runs a figure with the reader's modules in a worker, where they can't block the page. The figure's module and the
 * rest of the book come from the same bundles as the in-page checks.
 */

import { fetchJson, namesIn, type Pack } from '../../checks/check-assets.ts'
import { addGlobals } from '../../checks/globals.ts'
import { Linker } from '../../checks/linker.ts'
import { finderOf } from '../../checks/modules.ts'
import { type Simulate, serveRuns } from '../recorder-worker.ts'
import type { WorkerInit } from './own-code.ts'
import { runOf } from './runs.ts'

type AnySimulate = Simulate<unknown, unknown, unknown>

self.onmessage = async ({ data: opening }: MessageEvent<WorkerInit>) => {
  const early: MessageEvent[] = []
  self.onmessage = (request) => early.push(request)
  const simulate = await simulateOf(opening).catch(
    (error: unknown): AnySimulate =>
      () =>
        Promise.reject(error),
  )
  serveRuns(simulate)
  for (const request of early) self.onmessage(request)
}

async function simulateOf({ figure, others, address, exercises, texts }: WorkerInit): Promise<AnySimulate> {
  const { module, name } = runOf(figure)
  const { names } = others
  const needed = [module, ...namesIn(texts).flatMap((each) => names[each] ?? [])]
  const files = [...new Set(needed.flatMap((path) => others.packs[path] ?? []))]
  // The book's build generates these files from this type.
  const packs = (await Promise.all(files.map((file) => fetchJson(new URL(file, address))))) as readonly Pack[]
  addGlobals(() => {
    throw new Error('memory usage cannot be measured in a browser page')
  })
  const modules = exercises.flatMap((number) => others.exercises[number] ?? [])
  const linker = new Linker({
    find: finderOf({ names, modules, packs }, () => texts),
    packages: {},
    explain: (path, wanted) => `${path} imports ${wanted}, which is not available to figures`,
  })
  await linker.prepare([module])
  const run: unknown = Reflect.get(await linker.import(module), name)
  if (typeof run !== 'function') throw new Error(`${module} has no function ${name}`)
  if (name === 'simulate') return run as AnySimulate // an export of this name has this type
  const play = name.startsWith('begin') ? run() : run // a live run keeps state between requests
  return async (setup, _inputs, untilMs, listen) => void listen([await play(setup)], untilMs)
}
