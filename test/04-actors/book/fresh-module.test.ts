import { expect, test } from 'vitest'
import { importAfresh } from '../../harness/fresh-module.ts'

test('a restarted voicemail worker gets another copy of its module, so a counter in a variable is lost', async () => {
  const load = () => import('#actors/voicemail.faulty.node')
  const before = await load()
  const after = await importAfresh(load)
  expect(after.runWorker).not.toBe(before.runWorker)
  expect(String(after.runWorker)).toBe(String(before.runWorker))
  expect((await load()).runWorker, 'a later import gets the original').toBe(before.runWorker)
})
