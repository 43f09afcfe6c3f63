/** Tests that a figure that runs the reader's code leaks no worker when it is unmounted. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { shallowRef } from 'vue'
import { initialLiveState } from '../../.vitepress/dev-server/state.ts'
import { type LatestRun, useRun } from '../../.vitepress/theme/figures/reader-code/use-run.ts'
import { type Live, liveKey } from '../../.vitepress/theme/live.ts'
import { createApp } from './blank-renderer.ts'

const path = '../../.vitepress/theme/figures/reader-code/own-code.ts'
const workers = new Set<object>()
let found: () => void

class Idle {
  constructor() {
    workers.add(this)
  }
  postMessage(): void {}
  terminate(): void {
    workers.delete(this)
  }
}

beforeEach(() => {
  const loading = new Promise<void>((resolve) => {
    found = resolve
  })
  vi.doMock(path, () => ({ readerCodeOf: () => loading.then(() => ({ exercises: ['1.1'], open: () => new Idle() })) }))
})
afterEach(() => {
  vi.doUnmock(path)
  workers.clear()
})

function openFigure() {
  let run: LatestRun<number, number> | undefined
  const app = createApp({
    setup() {
      run = useRun('pause', { setup: 1, run: 1 }, (setup) => setup)
      return () => null
    },
  })
  const live = { served: false, state: shallowRef({ ...initialLiveState, mine: ['1.1'] }) }
  app.provide(liveKey, live as unknown as Live) // has all the fields that a figure reads
  app.mount({})
  return { run, close: () => app.unmount() }
}

test('a figure that is unmounted while the code is loading starts no worker', async () => {
  const { close } = openFigure()
  close()
  found()
  await vi.dynamicImportSettled()
  expect(workers.size).toBe(0)
})

test('a figure that is unmounted during a run, with another run pending, leaks no worker', async () => {
  const { run, close } = openFigure()
  found()
  await vi.dynamicImportSettled()
  expect(workers.size).toBe(1)
  run?.show(2)
  close()
  await vi.dynamicImportSettled()
  expect(workers.size).toBe(0)
})
