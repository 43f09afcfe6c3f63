/** The playground of a task on sockets shows the failure with the code before it, and the cure with the task's. */
import { afterAll, expect } from 'vitest'
import { SITUATIONS } from '#minikv-checks/playground/situations'
import { keyEventsOf } from '../../../.vitepress/theme/playground/key-events/index.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { startPlaygroundSite } from '../playground-site.ts'

const site = await startPlaygroundSite()
afterAll(() => site.close())

gateRuns().for([
  ['3b.4', 'pipeline', /3 commands takes 3 syncs/, /3 commands takes 1 sync /],
  ['5a.3', 'peer-dies', /^No message reaches c/, /reaches c again/],
  ['6c', 'graceful-stop', /INCR n gets no reply/, /INCR n returns \(integer\) 1/],
] as const)('the task of %s changes the key events of the situation %s', async ([step, situation, failure, cure]) => {
  const eventsOf = async (program: 'before' | 'ours') => {
    const { run } = await site.run({ step, situation, program, actions: SITUATIONS[situation].demo })
    const { keyEvents } = keyEventsOf(run ?? expect.unreachable(), situation)
    return keyEvents.map(({ text }) => text).join('\n')
  }
  expect(await eventsOf('before')).toMatch(failure)
  expect(await eventsOf('ours')).toMatch(cure)
})
