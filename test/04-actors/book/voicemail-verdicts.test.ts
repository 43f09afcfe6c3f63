import { expect, test } from 'vitest'
import { runWorker } from '#actors/voicemail.faulty.node'
import { record } from '../../harness/incident.ts'
import { atSwitchboard, type RunWorker } from '../fixtures/switchboard.ts'

test.each([
  ['exits with code 0', () => process.nextTick(() => process.exit(0))],
  ['returns, and has nothing left to wait for', () => {}],
])('the worker starts again if it %s', async (_, end) => {
  let starts = 0
  const run: RunWorker = (setup) => (++starts === 1 ? end() : runWorker(setup))
  const { violation } = await record(atSwitchboard(run, 'exit', (switchboard) => switchboard.leave([{ to: 'Ada' }])))
  expect({ violation, starts }).toEqual({ violation: undefined, starts: 2 })
})
