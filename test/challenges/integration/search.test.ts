/** Tests that the search finds what the seeds miss, stays within a level's fault model, and can be repeated. */
// @module-tag exhaustive
import { expect, test } from 'vitest'
import { search } from '#challenges/adversary/search'
import { simulatedNodes } from '#challenges/harness/cluster'
import { levelOf, runLevel } from '#challenges/harness/level'
import { type RecordedRun, runPlan } from '#challenges/harness/run'
import { kafka } from '#challenges/levels/kafka'
import { linKv } from '#challenges/levels/lin-kv'
import { editedDesign } from '../solutions.ts'

const PAXOS = 'test/challenges/multi-paxos.txt'
const CORFU = 'test/challenges/corfu.txt'

test("a Paxos whose accept doesn't raise its promise fails, and the report's command names the search", {
  timeout: 300_000,
}, async () => {
  const solution = await editedDesign(PAXOS, [['promise(b) // the prepare may have been missed', '']])
  const { failure } = await runLevel(linKv, 7, solution, { search: 1, shrinks: false })
  expect(failure?.text).toMatch(/linearizable.*A run of search 1 fails/s)
  expect(failure?.command).toBe('npm run challenge lin-kv -- --level 7 --search 1')
})

test("a log that fills a hole with a plain write fails a level after the level's seeds", {
  timeout: 300_000,
}, async () => {
  const solution = await editedDesign(CORFU, [['put(slot, [])', "kv({ type: 'write', key: slot, value: [] })"]])
  const oneSeed = { ...kafka, levels: kafka.levels.map((level) => ({ ...level, seeds: 1 })) }
  const { failure, runs } = await runLevel(oneSeed, 2, solution, { shrinks: false })
  expect(failure?.command).toContain('--search 1')
  const again = await runLevel(kafka, 2, solution, { search: 1, shrinks: false })
  expect([again.failure?.text, again.runs]).toEqual([failure?.text, runs - 1])
})

test.each([2, 3])(
  'in level %i, its runs stay within the fault model, and repeat without it',
  async (number) => {
    const settings = { ...levelOf(kafka, number), durationMs: 3_000 }
    const subject = { workload: kafka.workload, settings, runtime: simulatedNodes(await editedDesign(CORFU, [])) }
    const continued: RecordedRun[] = []
    const found = await search(settings, 2, async (plan, drive) => {
      const run = await runPlan({ ...subject, drive }, plan)
      if (plan.faults.length > 0) continued.push(run)
      return { ...run, events: continued.length < 8 ? 0 : Infinity } // ends the search
    })
    expect(found?.violation).toBeUndefined()
    expect(continued).toHaveLength(8)
    for (const { scenario, history } of continued) {
      for (const { kind, atMs, untilMs } of scenario.faults) {
        expect(Object.keys(settings.faults)).toContain(kind === 'hold' ? 'delay' : kind)
        expect(untilMs).toBeLessThanOrEqual(Math.min(kind === 'hold' ? atMs + 500 : Infinity, 2_250))
      }
      const numbers = scenario.requests.map((request) => request.number)
      expect(new Set(numbers).size, 'requests with different numbers').toBe(numbers.length)
      expect((await runPlan(subject, JSON.parse(JSON.stringify(scenario)))).history).toEqual(history)
    }
  },
  300_000,
)
