/** A task's playground shows the failure without the task's rule, and the cure with it. */
// @module-tag exhaustive

import { afterAll, expect, test } from 'vitest'
import { SITUATIONS } from '#minikv-checks/playground/situations'
import { keyEventsOf } from '../../../.vitepress/theme/playground/key-events/index.ts'
import { root } from '../../../chapters/commands/files/root.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { startPlaygroundSite } from '../playground-site.ts'

const site = await startPlaygroundSite()
afterAll(() => site.close())

test.for([
  ['3b.4', 'pipeline', /3 commands takes 3 syncs/, /3 commands takes 1 sync /],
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

test('without deduplication, 6b blames the INCR that was applied twice, and not the one whose first copy was lost', async () => {
  const files = new Map(programAfter(root, '6b'))
  files.set('state-machine.ts', files.get('state-machine.ts')?.replace(/^.*#appliedIds\.has\(.*\n/m, '') ?? '')
  site.save(files)
  const { run } = await site.run({ step: '6b', situation: 'retry', program: 'mine', actions: SITUATIONS.retry.demo })
  const { flags, lines } = run ?? expect.unreachable()
  const second = lines.findLast(({ kind, text }) => kind === 'command' && text === 'INCR n')
  expect(JSON.stringify(flags)).toContain(`It fits if INCR n at ${second?.node} was applied more than once`)
  expect(flags[0]?.lesson).toMatch(/#step-6b$/)
})
