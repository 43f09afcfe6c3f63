/** The films of chapter 4's opening show where each request ended up, or say why they can't. */
import { expect, test } from 'vitest'
import type { Changes } from '../../.vitepress/scenes/record.ts'
import { mailbox } from '../../.vitepress/theme/scenes/mailbox/script.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { edit, experiment, filmFor, runScene, sentencesOf } from './scene-films.ts'

const LOOP = 'test/04-actors/programs/silent-office.ts'
const ACTOR = 'test/04-actors/programs/open-office.ts'
const COUNTER = '    let seatsLeft = 3 - log.length // the state, built again at each restart\n'

test.each<[string, string, Changes, string]>([
  ['no edit', 'silent-office', {}, 'seat lost mailbox mailbox mailbox mailbox, ended, undefined'],
  ['a try', 'silent-office', experiment('catch-all'), 'seat done seat seat seat seat, running, 0'],
  ['a valid card', 'silent-office', edit(LOOP, ["'expired'", "'valid'"]), 'seat seat seat seat seat seat, running, -1'],
  [
    'a restart by hand',
    'silent-office',
    edit(LOOP, [/\.catch\(.*/, '.catch(boxOffice)']),
    'seat lost seat seat seat seat, running, 1',
  ],
  [
    'a renamed counter',
    'silent-office',
    edit(LOOP, [/seatsLeft/g, 'left'], ["'expired'", "'valid'"]),
    'seat seat seat seat seat seat, running, undefined',
  ],
  ['no edit', 'open-office', {}, 'seat done lost seat seat, running, 0'],
  ['resume', 'open-office', experiment('resume'), 'seat done lost seat seat, running, -1'],
  ['stop', 'open-office', edit(ACTOR, ["'restart'", "'stop'"]), 'seat done lost lost lost, ended, undefined'],
  ['escalate', 'open-office', edit(ACTOR, ["'restart'", "'escalate'"]), 'seat done lost lost lost, ended, undefined'],
  ['no bug', 'open-office', edit(ACTOR, ['btoa(customer)', 'customer']), 'seat done seat seat seat, running, -1'],
])('with %s, the last shot of %s has each request where the program left it', async (_, example, changes, expected) => {
  const { requests = [], status, seatsLeft } = (await filmFor(mailbox, example, changes)).cues.at(-1) ?? {}
  expect(`${requests.map(({ place }) => place).join(' ')}, ${status}, ${seatsLeft}`).toBe(expected)
})

test('a restart discards the counter, and keeps the mailbox', async () => {
  const { cues } = await filmFor(mailbox, 'open-office')
  const crash = cues.findIndex(({ status }) => status === 'crashed')
  const waiting = ({ requests }: (typeof cues)[number]) => requests.filter(({ place }) => place === 'mailbox').length
  expect(cues.slice(crash, crash + 3).map((shot) => `${shot.status} ${shot.seatsLeft} ${waiting(shot)}`)).toEqual([
    'crashed 1 2',
    'restarting undefined 2',
    'running 2 2',
  ])
})

test('a counter outside the behaviour survives the restart', async () => {
  const changes = edit(ACTOR, [COUNTER, ''], ['  return () => {\n', `${COUNTER}  return () => {\n`])
  const film = await filmFor(mailbox, 'open-office', changes)
  expect(film.cues.find(({ status }) => status === 'restarting')?.seatsLeft).toBe('1')
  expect(sentencesOf(film).join(' ')).not.toContain('discards')
})

test('a sender that waits for room is not drawn in the channel', async () => {
  const changes = edit(LOOP, ['(10)', '(2)'], ['await requests.send({ customer, ', 'void requests.send({ customer, '])
  const { film, output } = await runScene(mailbox, 'silent-office', changes)
  expect(output).toContain('2 customers are still waiting')
  expect(typeof film === 'string' ? film : sentencesOf(film).at(-1)).toContain('2 requests wait')
})

test('with a hundred times the customers, the film ends early, and says so', async () => {
  const changes = edit(LOOP, ['(10)', '(1_000)'], [/\['Edsger.*'\]/, "Array(400).fill('Ben')"])
  expect(sentencesOf(await filmFor(mailbox, 'silent-office', changes)).at(-1)).toContain('the picture ends here')
})

gateRuns().each<[string, Changes, string]>([
  ['a renamed loop', edit(LOOP, [/boxOffice/g, 'office']), 'follows the function boxOffice'],
  ['a renamed field', edit(LOOP, [/customer\b/g, 'name']), 'follows the field customer'],
  ['two loops', edit(LOOP, [/ {2}boxOffice\(\)\.catch.*\n/, '$&$&']), 'room for one loop'],
  ['two seats for each customer', edit(LOOP, ['-= 1', '-= 2']), 'falls by 2 for Ada'],
  [
    'a parameter with the counter’s name',
    edit(LOOP, ['seatsLeft -= 1', 'seatsLeft = ((seatsLeft) => seatsLeft - 1)(seatsLeft)']),
    'declares that name in 2 places',
  ],
  ['other words', edit(LOOP, ['has a seat', 'is in']), '“NAME has a seat”'],
])('with %s, the scene says why it draws nothing', async (_, changes, sentence) => {
  expect((await runScene(mailbox, 'silent-office', changes)).film).toContain(sentence)
})

test('a sale in other words is no failure, even if the other sales are recognized', async () => {
  const changes = edit(ACTOR, [/log\.push.*/, "try { $&\n } catch { return say(customer + ' gets a seat anyway') }"])
  expect((await runScene(mailbox, 'open-office', changes)).film).toContain('can’t tell whether Łucja has one')
})
