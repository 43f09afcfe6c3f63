/** When a published copy runs an exercise's checks automatically. */
import { beforeEach, expect, test } from 'vitest'
import { initialLiveState } from '../../.vitepress/dev-server/state.ts'
import type { Draft, SaveState } from '../../.vitepress/theme/editor/draft.ts'
import { pageChecks } from '../../.vitepress/theme/editor/page-checks.ts'
import type { Live } from '../../.vitepress/theme/live.ts'
import { PassedCode } from '../../.vitepress/theme/passed-code.ts'

const path = 'chapters/01-message-passing/channel.ts'
const stub = { path, text: 'stub', parts: [] }

let live: Live
let checked: string[]
let kept: string[]
let ended = () => {}

beforeEach(() => {
  checked = []
  kept = []
  const state = { value: initialLiveState }
  const note: Live['note'] = (change) => {
    state.value = { ...state.value, ...change }
    if (state.value.running.length === 0) ended()
  }
  live = { served: false, state, passed: new PassedCode(), recall() {}, note } as unknown as Live // the test needs no reactivity
})

/** Reloads the page with this text in its editor, and waits for any checks that start. */
async function open(text: string, saveState: SaveState = { kind: 'saved' }): Promise<void> {
  const ending = new Promise<void>((resolve) => {
    ended = resolve
  })
  const files = {
    keepPass: async (_path: string, passed: string) => void kept.push(`${passed} now`),
    keepEarlierPass: async (_path: string, passed: string) => void kept.push(`${passed} earlier`),
  }
  const settled = pageChecks(live, files, '1.1', [stub], async (exercise, texts) => {
    checked.push(texts.get(path) ?? '')
    const state = texts.get(path) === 'right' ? 'passed' : 'failed'
    return { exercise, state, checks: [{ name: 'a rule', state }], tested: [path], printed: [], durationMs: 1 }
  })
  settled([{ path, text, isOpen: true, saveState } as Draft]) // only these fields are read
  if (live.state.value.running.length > 0) await ending
}

test('a text that has not been checked is checked when its page opens', async () => {
  await open('right')
  expect(checked).toEqual(['right'])
  expect(live.state.value.progress['1.1']?.state).toBe('passed')
})

test.each(['right', 'wrong'])('a text that is %s is not checked again at the next visit', async (text) => {
  await open(text)
  await open(text)
  expect(checked).toEqual([text])
})

test('only a text that passes is kept as an earlier version, and a later visit does not count as a new pass', async () => {
  await open('wrong')
  await open('wrong')
  await open('right')
  expect(kept.splice(0)).toEqual(['right now'])
  await open('right')
  expect(kept).toEqual(['right earlier'])
})

test('an untouched stub is not checked', async () => {
  await open('stub')
  expect(checked).toEqual([])
})

test('the progress of a reset exercise is cleared, even without browser storage', async () => {
  await open('right')
  await open('stub')
  await open('stub')
  expect(checked).toEqual(['right', 'stub'])
  expect(live.state.value.progress).toEqual({})
})

test('a passed exercise keeps its progress if the browser temporarily cannot read its files', async () => {
  await open('right')
  await open('stub', { kind: 'unsaved', why: 'the browser can’t open its storage' })
  expect(checked).toEqual(['right'])
  expect(live.state.value.progress['1.1']?.state).toBe('passed')
})
