/** A playground's run that goes wrong before the book teaches the cure names the checkpoint that does. */
import { afterAll, expect, test } from 'vitest'
import { SITUATIONS, type SituationId } from '#minikv-checks/playground/situations'
import { root } from '../../../chapters/commands/files/root.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { startPlaygroundSite } from '../playground-site.ts'

const site = await startPlaygroundSite()
afterAll(() => site.close())

async function demo(step: string, situation: SituationId) {
  const { run, failure } = await site.run({ step, situation, program: 'ours', actions: SITUATIONS[situation].demo })
  expect(failure).toBeUndefined()
  return run ?? expect.unreachable()
}

gateRuns().for([
  ['2a.1', 'flipped-bit', '2a.2'],
  ['2a.2', 'power-failure', '2b'],
  ['5b.2', 'cut-off-leader', '5b.3'],
  ['5b.5', 'log-repair', '5b.6'],
  ['5b.8', 'restart-all', '5c'],
] as const)('at %s, the harm of %s has no flag, but a caveat that names %s', async ([step, situation, repair]) => {
  expect(await demo(step, situation)).toMatchObject({ flags: [], caveat: expect.stringContaining(repair) })
  expect((await demo(repair, situation)).caveat ?? '').not.toContain(repair)
})

test('at 5b.5, a follower that keeps a conflicting entry is flagged, and not excused', {
  tags: 'exhaustive',
}, async () => {
  const files = new Map(programAfter(root, '5b.5'))
  const follower = files.get('follower.ts') ?? ''
  site.save(files.set('follower.ts', follower.replace('log.termAt(index) !== entry.term', 'index > log.lastIndex')))
  const actions = SITUATIONS['log-repair'].demo
  const { run } = await site.run({ step: '5b.5', situation: 'log-repair', program: 'mine', actions })
  expect(run?.caveat).toBeUndefined()
  expect(run?.flags[0]?.promise).toBe("a follower replaces the entries that conflict with the leader's")
})
