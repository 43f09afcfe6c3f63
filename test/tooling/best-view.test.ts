/** Which run a failure's Watch button opens. */
import { expect, test } from 'vitest'
import { bestViewOf } from '../../.vitepress/theme/minikv/best-view.ts'

const violation = { subject: '', rule: '', input: '', actual: '', expected: '', reason: '', lesson: '' }
const scenario = { text: '', replayFile: '/replays/minikv-5b.5-check.jsonl', canPlay: true }
const note = expect.stringContaining('another run')

test('a failed run opens in the playground if that can repeat it, and otherwise in the replay', () => {
  expect(bestViewOf(scenario)).toEqual({ kind: 'playground', run: 'minikv-5b.5-check' })
  expect(bestViewOf({ ...scenario, canPlay: false })).toEqual({ kind: 'replay', run: 'minikv-5b.5-check' })
})

test('a run that is not the example of the report says so', () => {
  expect(bestViewOf({ ...scenario, violation })).toMatchObject({ note })
})

test('a demonstration is preferred, if its run was saved', () => {
  const harm = { text: '', replayFile: String.raw`C:\replays\minikv-5b.5-harm.jsonl` }
  expect(bestViewOf({ ...scenario, harm })).toEqual({ kind: 'playground', run: 'minikv-5b.5-harm', note })
  expect(bestViewOf({ ...scenario, harm: { text: '' } })?.run).toBe('minikv-5b.5-check')
})

test('a direct check alone has no run to watch', () => {
  expect(bestViewOf({ text: '', violation })).toBeUndefined()
})
