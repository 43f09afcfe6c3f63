/** The film of lesson 6.2 shows what a breaker did, whether that breaker is right or wrong. */
import { expect, test } from 'vitest'
import type { Changes } from '../../.vitepress/scenes/record.ts'
import { totalsAt, wasted } from '../../.vitepress/theme/scenes/breaker/narration.ts'
import { breaker } from '../../.vitepress/theme/scenes/breaker/script.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { mutants } from '../mutants/06-resilience/6.2-circuit-breaker.ts'
import { edit, experiment, filmFor, runScene, sentencesOf, solution } from './scene-films.ts'

const BREAKER = 'solutions/06-resilience/circuit-breaker.ts'
const PROGRAMS = 'test/06-resilience/programs'

async function expectTotalsOfTable(example: string, changes?: Changes): Promise<string> {
  const { film, output } = await runScene(breaker, example, changes)
  if (typeof film === 'string') expect.unreachable(film)
  const rows = output.split('\n').slice(1)
  const sum = (column: number) => rows.reduce((total, row) => total + Number(row.trim().split(/ +/)[column]), 0)
  const { served, failed, rejected, wastedMs } = totalsAt(film.visits, film.endMs)
  expect([served, failed + rejected, wastedMs / 1_000]).toEqual([sum(1), sum(2), sum(3)])
  return sentencesOf(film).join(' ')
}

test('without a breaker, fifty customers wait a second each', async () => {
  expect(await expectTotalsOfTable('in-vain')).toContain('50 answered, 50 failed, and 50 s wasted')
})

test('a timeout that is shorter than a healthy call fails every customer', async () => {
  const changes = edit(`${PROGRAMS}/in-vain.ts`, ['[timeout(clock, 1_000)]', '[timeout(clock, 200)]'])
  expect(await expectTotalsOfTable('in-vain', changes)).toContain('0 answered, 100 failed')
})

test('our breaker opens, probes and closes as the page says', async () => {
  const { breaker: states, calls, visits, outage } = await filmFor(breaker, 'spared')
  expect(outage).toEqual([2_000, 7_000])
  expect(states.map(({ atMs, state }) => `${atMs} ${state}`).join(', ')).toBe(
    '0 closed, 3400 open, 4400 half-open, 5400 open, 6400 half-open, 7400 open, 8400 half-open, 8650 closed',
  )
  expect(calls.filter(([atMs]) => atMs >= 2_000 && atMs < 7_000)).toHaveLength(16)
  expect(visits.filter(([atMs, , outcome]) => atMs >= 7_000 && outcome === 'rejected')).toHaveLength(16)
})

test('a circuit whose openMs is shorter than a healthy call stays half-open while calls arrive', async () => {
  const narration = await expectTotalsOfTable('spared', experiment('open-200'))
  expect(narration).toContain('31 s wasted')
  const { breaker: states, visits } = await filmFor(breaker, 'spared', experiment('open-200'))
  const closings = states.slice(1).filter(({ state }) => state === 'closed')
  expect(closings.map(({ atMs }) => atMs > (visits.at(-1)?.[0] ?? 0))).toEqual([true])
})

gateRuns().each(mutants.filter(({ file }) => !file.endsWith('outcome.ts')))(
  'the film of a solution that $name has the totals of the table',
  async ({ file, find, replace }) => void (await expectTotalsOfTable('spared', solution(file, [find, replace]))),
)

gateRuns().each<[string, Changes, string]>([
  ['never settles', solution(BREAKER, [/breaker\.settle\(.*/g, '']), 'The breaker stayed closed'],
  ['has a typo', solution(BREAKER, ['breaker.admit()', 'braker.admit()']), 'fails at once: “braker is not defined”'],
  ['never probes', solution(BREAKER, ['nowMs >= this.#state.untilMs', 'false']), 'The breaker ends open'],
])('the film of a solution that %s says what happened', async (_, changes, sentence) => {
  expect(await expectTotalsOfTable('spared', changes)).toContain(sentence)
})

test('an outage that the constants no longer describe is not drawn', async () => {
  const changes = edit(`${PROGRAMS}/silent-service.ts`, ['nowMs < SILENT_UNTIL_MS', 'nowMs < 4_000'])
  expect((await filmFor(breaker, 'in-vain', changes)).outage).toBeNull()
})

gateRuns().each<[string, Changes, string]>([
  ['a state that changes in place', solution(BREAKER, ['this.#close()', "state.kind = 'closed'"]), 'in place'],
  ['a renamed counter', edit(`${PROGRAMS}/load.ts`, [/answered/g, 'served']), 'follows second.answered'],
  ['a renamed flag', edit(`${PROGRAMS}/silent-service.ts`, [/isSilent/g, 'isDown']), 'follows isSilent'],
  [
    'a breaker for each call',
    edit(`${PROGRAMS}/in-vain.ts`, [
      'circuitBreaker(breaker)',
      '(next) => (...args) => circuitBreaker(new CircuitBreaker(clock))(next)(...args)',
    ]),
    'room for one breaker',
  ],
])('with %s, the scene says why it draws nothing', async (_, changes, sentence) => {
  expect((await runScene(breaker, 'spared', changes)).film).toContain(sentence)
})

test('no waste is reported in seconds, as the picture shows it', async () => {
  const changes = solution(BREAKER, ['breaker.admit()', 'braker.admit()'])
  expect(await expectTotalsOfTable('spared', changes)).toContain('and 0 s wasted')
})

test('the wasted time is rounded by less than a hundredth', () => {
  expect([15_000, 150_000, 599_000, 630_000].map(wasted)).toEqual(['15 s', '150 s', '599 s', '10.5 min'])
})
