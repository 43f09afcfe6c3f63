/** Tests when a scene runs the stored edits of its example without being asked. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { nextTick } from 'vue'
import { saveEdits } from '../../.vitepress/theme/examples/scratch.ts'
import { useSceneLink } from '../../.vitepress/theme/scenes/link.ts'
import type { OwnRuns } from '../../.vitepress/theme/scenes/own-runs.ts'
import { useKnob } from '../../.vitepress/theme/scenes/use-knob.ts'
import { createApp } from './blank-renderer.ts'

const KEY = 'example'
const KNOB = { label: 'Copies', pattern: /(copies = )(\d+)()/, values: [1, 2, 3] }
const RECORDING = { folder: '', file: 'main.ts', source: 'const copies = 2', film: '' }

function memoryStorage() {
  const items = new Map<string, string>()
  return {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => items.set(key, value),
    removeItem: (key: string) => items.delete(key),
  }
}

beforeEach(() => {
  vi.stubGlobal('localStorage', memoryStorage())
  vi.stubGlobal('sessionStorage', memoryStorage())
  saveEdits(KEY, { 'main.ts': 'const copies = 3' })
})
afterEach(() => {
  vi.unstubAllGlobals()
})

/** Loads a page whose runs never end. A page that is abandoned without `leave` has crashed. */
async function loadPage() {
  const events = new EventTarget()
  vi.stubGlobal('addEventListener', events.addEventListener.bind(events))
  const app = createApp({
    setup() {
      const run = async (): Promise<void> => {
        link.isRunning = true
      }
      const runs = { run } as unknown as OwnRuns // the slider calls no other method
      useKnob(KNOB, { recording: RECORDING, link, runs, storageKey: KEY })
      return () => null
    },
  })
  const link = app.runWithContext(() => useSceneLink(KEY))
  app.mount({})
  await nextTick()
  return { link, leave: () => events.dispatchEvent(new Event('pagehide')) }
}

test('edits that crashed the tab run again only after another edit', async () => {
  expect((await loadPage()).link.isRunning).toBe(true)
  const { link } = await loadPage()
  expect(link.isRunning).toBeUndefined()
  link.setEdits({ 'main.ts': 'const copies = 1' })
  await nextTick()
  expect(link.isRunning).toBe(true)
})

test('edits run again after a reload that interrupted their run', async () => {
  const { leave } = await loadPage()
  leave()
  expect((await loadPage()).link.isRunning).toBe(true)
})

test('edits run again after a crash that followed their run', async () => {
  const { link } = await loadPage()
  link.isRunning = false
  expect((await loadPage()).link.isRunning).toBe(true)
})
