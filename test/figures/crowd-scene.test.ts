/** The film of chapter 6's opening agrees with the table that its program prints, or says why it can't. */
import { expect, test } from 'vitest'
import type { Changes } from '../../.vitepress/scenes/record.ts'
import { crowd } from '../../.vitepress/theme/scenes/crowd/script.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { edit, experiment, filmFor, runScene, sentencesOf } from './scene-films.ts'

const PROGRAM = 'test/06-resilience/programs/slow-neighbour.ts'
const OFFICE = 'test/06-resilience/programs/box-office.ts'
const SLEEP = 'await sleep(clock, isSlow ? 10_000 : 20)'

gateRuns('no edit', 'calls of 240', 'no timeouts', 'throws').each<[string, string, Changes, string]>([
  ['no edit', 'slow-neighbour', {}, 'All 50 places are taken'],
  ['calls of 240 ms', 'slow-neighbour', experiment('slow-240'), 'no customers were turned away'],
  ['calls of 500 ms', 'slow-neighbour', experiment('slow-500'), 'a call now takes 500 ms'],
  ['no timeouts', 'layers-between', experiment('no-timeouts'), 'All 50 places are taken'],
  ['no fallback', 'layers-between', edit(OFFICE, ['fallback(() => []),', '']), 'A page fails'],
  [
    'a service that throws',
    'slow-neighbour',
    edit(PROGRAM, [SLEEP, "if (isSlow) throw new Error('down')"]),
    'ends with an error',
  ],
  [
    'a service that hangs',
    'slow-neighbour',
    edit(PROGRAM, [SLEEP, 'if (isSlow) await new Promise(() => {})']),
    'gets no reply',
  ],
  ['ten places', 'slow-neighbour', edit(OFFICE, ['PAGES_MAX = 50', 'PAGES_MAX = 10']), 'All 10 places are taken'],
  ['another limit', 'slow-neighbour', edit(OFFICE, ['=== PAGES_MAX', '=== 20']), 'The box office starts to turn'],
])('with %s, the film has the totals of the table', async (_, example, changes, sentence) => {
  const { film, output } = await runScene(crowd, example, changes)
  if (typeof film === 'string') expect.unreachable(film)
  const rows = output.split('\n').slice(1)
  const sum = (column: number) => rows.reduce((total, row) => total + Number(row.trim().split(/ +/)[column]), 0)
  const count = (...outcomes: string[]) => film.visits.filter((visit) => outcomes.includes(visit[3])).length
  expect([count('served', 'plain'), count('refused')]).toEqual([sum(1), sum(2)])
  expect(sentencesOf(film).join(' ')).toContain(sentence)
})

test('the four policies behave as the page says', async () => {
  const { breaker, visits, calls } = await filmFor(crowd, 'layers-between')
  const during = (spans: readonly (readonly [number, ...unknown[]])[], fromMs: number, toMs: number) =>
    spans.filter(([atMs]) => fromMs <= atMs && atMs < toMs).length
  expect(breaker.map(({ atMs, state }) => `${(atMs / 1_000).toFixed(1)} ${state}`)).toEqual(['0.0 closed', '3.9 open'])
  expect(visits.filter((visit) => visit[3] === 'served').length).toBeCloseTo(400, -1)
  expect(visits.filter(([fromMs, toMs]) => fromMs <= 3_000 && 3_000 < toMs).length).toBeCloseTo(25, -1)
  expect(during(calls, 2_500, 3_500)).toBeGreaterThan(during(calls, 500, 1_500))
  expect(during(calls, 3_900, 5_000)).toBe(0)
})

gateRuns().each<[string, Changes, string]>([
  ['a renamed counter', edit(OFFICE, [/turnedAway/g, 'rejected']), 'follows turnedAway'],
  ['a renamed service', edit(PROGRAM, [/\bsuggestions\b/g, 'ideas']), 'follows the function suggestions'],
  ['places that are never freed', edit(OFFICE, ['this.#busy -= 1', '']), '#busy is 50 while'],
  ['a counter that skips', edit(OFFICE, ['turnedAway += 1', 'turnedAway += 2']), 'turnedAway jumps to 2'],
])('with %s, the scene says why it draws nothing', async (_, changes, sentence) => {
  expect((await runScene(crowd, 'slow-neighbour', changes)).film).toContain(sentence)
})

test('with a hundred times the customers, the film covers what was recorded, and says so', {
  tags: 'exhaustive',
}, async () => {
  const { texts: office } = edit(OFFICE, ['PAGES_PER_SECOND = 200', 'PAGES_PER_SECOND = 20_000'])
  const { texts: program } = edit(PROGRAM, ['.open(5, print)', '.open(1, print)'])
  const film = await filmFor(crowd, 'slow-neighbour', { texts: { ...office, ...program } })
  expect(film.visits.length / film.endMs).toBeCloseTo(20, 1)
  expect(sentencesOf(film).at(-1)).toMatch(/^In the first \d+ ms/)
})

test('a recovery that no call sees is reported as the first fast call', async () => {
  const changes = edit(PROGRAM, ['>= 2_000', '>= 1_000 && clock.now() < 2_000'], ['10_000 : 20', '1_500 : 20'])
  expect(sentencesOf(await filmFor(crowd, 'slow-neighbour', changes))).toContain(
    'The first call in 1.3 s is a fast one: it takes 20 ms.',
  )
})

test('a quick error after slow calls is no recovery', { tags: 'exhaustive' }, async () => {
  const changes = edit(
    PROGRAM,
    [SLEEP, `if (clock.now() >= 3_000) await sleep(clock, 20).then(() => Promise.reject(new Error('down'))); ${SLEEP}`],
    ['10_000', '200'],
  )
  expect(sentencesOf(await filmFor(crowd, 'slow-neighbour', changes)).join(' ')).not.toContain('fast')
})
