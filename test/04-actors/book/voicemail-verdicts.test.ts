import { expect, test } from 'vitest'
import { runWorker } from '#actors/voicemail.faulty.node'
import { runWorker as runSolution } from '#actors/voicemail.node'
import { record } from '../../harness/incident.ts'
import { atSwitchboard, KEEPS_UP, type RunWorker } from '../fixtures/switchboard.ts'

test.each([
  ['exits with code 0', () => process.nextTick(() => process.exit(0))],
  ['returns, and has nothing left to wait for', () => {}],
])('the worker starts again if it %s', async (_, end) => {
  let starts = 0
  const run: RunWorker = (setup) => (++starts === 1 ? end() : runWorker(setup))
  const { violation } = await record(atSwitchboard(run, 'exit', (switchboard) => switchboard.leave([{ to: 'Ada' }])))
  expect({ violation, starts }).toEqual({ violation: undefined, starts: 2 })
})

test('a report about later voicemails leaves out the deaths that the worker has dealt with', async () => {
  const { violation } = await record(
    atSwitchboard(runSolution, 'slow', async (switchboard) => {
      await switchboard.leave([{ to: 'Eve', defect: 'segfaults' }])
      await switchboard.leave([{ to: 'Ada' }])
      switchboard.violate(KEEPS_UP, 'The last text was late.')
    }),
  )
  expect(violation).toMatchObject({ seen: 'The last text was late.' })
})
