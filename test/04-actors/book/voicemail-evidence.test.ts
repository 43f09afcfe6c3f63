import { expect, test } from 'vitest'
import { runWorker } from '#actors/voicemail.faulty.node'
import { record } from '../../harness/incident.ts'
import { theIncident } from '../fixtures/switchboard.ts'

test('the answering service’s trace is a failing run of the worker that the reader gets', async () => {
  const { violation, lines } = await record({ ...theIncident(runWorker), untilMs: 3_000 })
  expect(violation?.seen).toBe(
    'Ada got the same text 6 times. The worker died 5 times, after it had downloaded vm-102.',
  )
  await expect(lines).toMatchFileSnapshot('../golden/voicemail.jsonl')
})
