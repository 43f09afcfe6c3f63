import { expect, test } from 'vitest'
import { demo } from '../../../chapters/01-message-passing/demo.ts'
import { editedScene } from '../../harness/edited-demo.ts'
import { outputOf } from '../../harness/program.ts'

test('the demo finishes and prints the output that the chapter page shows', async () => {
  const output = await outputOf(({ clock, print }) => demo({ clock, print, seed: 1, options: {} }))
  await expect(output).toMatchFileSnapshot('../golden/demo.txt')
})

test('the demo loses no messages or jobs with another seed', { tags: 'exhaustive' }, async () => {
  const output = await outputOf(({ clock, print }) => demo({ clock, print, seed: 7, options: {} }))
  expect(output).toContain('received 100 of 100')
  const [, done, accepted] = /(\d+) of (\d+) accepted jobs done/.exec(output) ?? []
  expect(done, 'every accepted job must be done when the workers stop').toBe(accepted)
})

test('after the suggested edit of the demo, a fetch that ignores its signal delays the error', {
  tags: 'exhaustive',
}, async () => {
  const scene = await editedScene('01-message-passing')
  expect(scene).toMatch(/reported after 5000 ms/)
  await expect(scene).toMatchFileSnapshot('../golden/demo-edited.txt')
})
