/** Tests the feature-file figure's simulation and captions for each of the reader's actions. */
import { expect, test } from 'vitest'
import { runFeatureFile, SETTLED_MS, type UserAction } from '../../.vitepress/theme/figures/supervision/feature-file.ts'
import { captionOf } from '../../.vitepress/theme/figures/supervision/feature-file-caption.ts'

/** Performs the actions in order, and returns the state once it has settled. */
async function after(actions: readonly UserAction[], { isChecked = false, everyMs = SETTLED_MS } = {}) {
  const visits = await runFeatureFile({
    isChecked,
    actions: actions.map((action, place) => ({ atMs: (place + 1) * everyMs, action })),
  })
  const last = visits.at(-1)
  if (last === undefined) throw new Error('the run recorded no visits')
  const crashes = visits.filter(({ hasCrashed }) => hasCrashed).length
  return { crashes, isAnswered: last.isAnswered, sentence: captionOf(actions.at(-1), last) }
}

test('a file that is too long is reread on each restart, until the proxy gives up', async () => {
  expect(await after(['long file'])).toEqual({
    crashes: 4,
    isAnswered: false,
    sentence:
      'The scorer read the same file after all 3 restarts, so the proxy gave up, and every visitor sees an error.',
  })
})

test('recovery needs both a good file and a restart', async () => {
  expect(await after(['long file', 'restart'])).toMatchObject({ crashes: 8, isAnswered: false })
  expect(await after(['long file', 'good file'])).toMatchObject({
    isAnswered: false,
    sentence: 'The file is good again, but no scorer is left to read it.',
  })
  expect(await after(['long file', 'good file', 'restart'])).toMatchObject({ crashes: 4, isAnswered: true })
})

test('a good file that arrives between two restarts is enough', async () => {
  expect(await after(['long file', 'good file'], { everyMs: 1_000 })).toMatchObject({ crashes: 2, isAnswered: true })
})

test('a rejected file causes no crash, even after a restart', async () => {
  expect(await after(['long file'], { isChecked: true })).toMatchObject({ crashes: 0, isAnswered: true })
  expect(await after(['long file', 'restart'], { isChecked: true })).toMatchObject({ crashes: 0, isAnswered: true })
})
