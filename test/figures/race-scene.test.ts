/** The films of chapter 1's opening show what its programs did, also after an edit. */
import { expect, test } from 'vitest'
import { type RaceFilm, race } from '../../.vitepress/theme/scenes/race/script.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { edit, experiment, filmFor, type Replacement, runScene, sentencesOf } from './scene-films.ts'

const PAYMENT = 'await sleep(clock, 80) // the bank confirms the payment'
const BOTH = "[book('Ada'), book('Grace')]"

function changed(example: string, ...replacements: readonly Replacement[]) {
  return edit(`test/01-message-passing/programs/${example}.ts`, ...replacements)
}

function placesAt({ cues }: RaceFilm, sentence: string): readonly string[] | undefined {
  return cues.find((cue) => cue.sentence === sentence)?.customers.map(({ place }) => place)
}

test('both customers see a free seat, and both book it', async () => {
  const film = await filmFor(race, 'oversold')
  expect(sentencesOf(film)).toEqual([
    'Ada and Grace want a seat.',
    'Ada’s task reads seatsLeft: 1.',
    'Ada’s payment goes to the bank, which takes 80 ms.',
    'While Ada’s payment is at the bank, Grace’s task reads seatsLeft: 1.',
    'Grace’s payment goes to the bank, which takes 80 ms.',
    'The clock moves on to 80 ms.',
    'For Ada, the program changes seatsLeft from 1 to 0.',
    'Ada receives “booked”.',
    'For Grace, the program changes seatsLeft from 0 to -1.',
    'Grace receives “booked”.',
    'Ada and Grace have booked, but the theatre has only one seat.',
  ])
  expect(film.cues.map(({ line }) => line ?? 0)).toEqual([0, 8, 9, 8, 9, 0, 10, 11, 10, 11, 0])
  expect(film.cues.at(-1)?.booths).toEqual(['-1'])
})

test('if the seat is taken before the payment, Grace is turned away before Ada has it', async () => {
  const film = await filmFor(race, 'oversold', experiment('seat-first'))
  expect(placesAt(film, 'Grace receives “sorry, sold out”.')).toEqual(['window', 'away'])
  expect(sentencesOf(film).at(-1)).toBe('Ada has a seat. Grace has been turned away.')
})

test('with one owner, Grace is in the channel until Ada has booked', async () => {
  const film = await filmFor(race, 'one-owner')
  expect(placesAt(film, 'Ada receives “booked”.')).toEqual(['seat', 'channel'])
  expect(sentencesOf(film).slice(-4)).toEqual([
    'The box office takes Grace’s request.',
    'The box office reads seatsLeft for Grace: 0.',
    'Grace receives “sorry, sold out”.',
    'Ada has a seat. Grace has been turned away.',
  ])
})

test('the still picture of one owner has Grace in the channel while Ada pays', async () => {
  const { cues, posterMs } = await filmFor(race, 'one-owner')
  expect(cues.find(({ atMs }) => atMs === posterMs)).toMatchObject({
    sentence: 'Ada’s payment goes to the bank, which takes 80 ms. Meanwhile, Grace waits in the channel.',
    customers: [{ place: 'window' }, { place: 'channel' }],
  })
})

test('if the output and the counter disagree, the film reports both', async () => {
  const lostUpdate = changed('oversold', [PAYMENT, `const seen = seatsLeft; ${PAYMENT}`], ['-= 1', '= seen - 1'])
  expect(sentencesOf(await filmFor(race, 'oversold', lostUpdate)).at(-1)).toBe(
    'The program prints “booked” for Ada and Grace, but seatsLeft goes from 1 to 0.',
  )
})

test('two owners each sell the seat', async () => {
  const last = (await filmFor(race, 'one-owner', experiment('two-owners'))).cues.at(-1)
  expect(last?.booths).toEqual(['0', '0'])
  expect(last?.customers).toMatchObject([
    { place: 'seat', booth: 0 },
    { place: 'seat', booth: 1 },
  ])
})

test('a request waits in front of a channel that has no room', async () => {
  const film = await filmFor(race, 'one-owner', changed('one-owner', ['(10)', '(0)']))
  expect(placesAt(film, 'Ada receives “booked”.')).toEqual(['seat', 'door'])
})

test('a sleep is a payment only on the bank’s line', async () => {
  const film = await filmFor(race, 'oversold', changed('oversold', [PAYMENT, 'await sleep(clock, 5)']))
  expect(sentencesOf(film)).toContain('For Ada, the program starts a sleep of 5 ms.')
  expect(sentencesOf(film).join()).not.toMatch(/bank|payment/)
  expect(film.cues.flatMap(({ customers }) => customers.filter(({ payment }) => payment))).toEqual([])
})

test('a run that throws is drawn as far as it got, without a conclusion', async () => {
  const film = await filmFor(race, 'oversold', changed('oversold', ['seatsLeft -= 1', "throw new Error('no')"]))
  expect(film.cues.at(-1)).toMatchObject({ sentence: 'The run ends here.', booths: ['1'] })
})

test('an unknown answer is shown, and seats nobody', async () => {
  const film = await filmFor(race, 'oversold', changed('oversold', [': booked', ': <b>sorry, no</b>']))
  expect(placesAt(film, 'Grace receives “<b>sorry, no</b>”.')).toEqual(['window', 'window'])
  expect(sentencesOf(film).at(-1)).toContain('found neither for Ada and Grace')
})

gateRuns('a renamed counter', '200 customers', 'a cancelled booking').each<
  readonly [string, string, Replacement, string]
>([
  ['a renamed counter', 'oversold', [/seatsLeft/g, 'free'], 'lacks one of these variables'],
  ['a renamed customer', 'one-owner', [/customer/g, 'who'], 'lacks one of these variables'],
  ['200 customers', 'oversold', [BOTH, "Array.from({ length: 200 }, (_, n) => book('c' + n))"], 'this run has 200'],
  ['one name twice', 'oversold', ["'Grace'", "'Ada'"], 'one payment for Ada'],
  [
    'a cancelled booking',
    'oversold',
    [': booked`)', ": booked`); print(customer + ': undone')"],
    'also receives “undone”',
  ],
  ['seats that are added', 'oversold', ['-= 1', '+= 1'], 'seatsLeft grows to 2'],
  ['two seats at once', 'oversold', ['-= 1', '-= 2'], 'falls by 2 for Ada'],
  ['two seats, one by one', 'one-owner', ['seatsLeft -= 1', 'seatsLeft--; seatsLeft--'], 'falls by 2 for Ada'],
  ['a seat for nobody', 'oversold', ['await Promise', 'seatsLeft--; $&'], 'can’t tell for which customer'],
  [
    'a parameter with the counter’s name',
    'oversold',
    ['seatsLeft === 0', '((seatsLeft) => seatsLeft === 0)(seatsLeft)'],
    'declares that name in 2 places',
  ],
  ['a second channel', 'one-owner', ['const open', 'new Channel(1); const open'], 'this run has 2'],
])('%s is declined with the reason', async (_, example, replacement, reason) => {
  const { film } = await runScene(race, example, changed(example, replacement))
  expect(film).toEqual(expect.stringContaining(reason))
})
