/** The films of lesson 4.7 show the messages that the program logs, whether its actors are right or wrong. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Changes } from '../../.vitepress/scenes/record.ts'
import { CARD, layOut } from '../../.vitepress/theme/scenes/actors/actors-layout.ts'
import { actors } from '../../.vitepress/theme/scenes/actors/script.ts'
import { seatAt } from '../../.vitepress/theme/scenes/actors/seats.ts'
import { type ActorsFilm, hueOfOrder } from '../../.vitepress/theme/scenes/actors/shots.ts'
import { hueOf } from '../../.vitepress/theme/scenes/parts/shapes.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { readText } from '../../chapters/commands/files/text-file.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { mutants } from '../mutants/04-actors/4.7-booking.ts'
import { edit, experiment, filmFor, type Replacement, runScene, sentencesOf, solution } from './scene-films.ts'

const BOOKING = 'solutions/04-actors/booking.ts'
const PROGRAMS = 'test/04-actors/programs'

function mistake(name: string): Changes {
  const { find, replace } = mutants.find((each) => each.name === name) ?? expect.unreachable(name)
  return solution(BOOKING, [find, replace])
}

/** Returns each message that the film shows an actor taking, or a customer hearing, like the start of a log line. */
function deliveriesOf({ cues }: ActorsFilm): readonly string[] {
  const lines = new Map<number, string>()
  for (const { letters, clockMs } of cues) {
    for (const { id, to, label, order, state } of letters) {
      const what = to.startsWith('/') ? state === 'handled' && `${label} ${order}` : label
      if (what && !lines.has(id)) lines.set(id, `${clockMs} ms ${to} ← ${what}`)
    }
  }
  return [...lines.values()]
}

gateRuns('many-cashiers', 'sells a held seat').each<[string, string, Changes]>([
  ['our solution', 'one-cashier', {}],
  ['our solution', 'many-cashiers', {}],
  ...mutants.map(({ name }): [string, string, Changes] => [`a solution that ${name}`, 'many-cashiers', mistake(name)]),
])('with %s, the film of %s has the messages of the log', async (_, example, changes) => {
  const { film, output } = await runScene(actors, example, changes)
  if (typeof film === 'string') expect.unreachable(film)
  const logged = output.replace(/ +/g, ' ').match(/\d+ ms \S+ ← \w+(?: [a-z]+)?/g) ?? []
  const isCut = sentencesOf(film).at(-1)?.includes('so it ends here')
  const shown = deliveriesOf(film)
  expect(shown).toEqual(isCut ? logged.slice(0, shown.length) : logged)
})

gateRuns('no await', 'one-cashier', 'Grace, Ada and Alan', 'no payment', 'endless loop').each<
  [string, string, Changes, string]
>([
  ['no edit', 'slow-office', {}, 'Grace and Ada booked.'],
  ['no await', 'slow-office', experiment('no-await'), 'Ada and Ben booked the same seat.'],
  ['no edit', 'one-cashier', {}, 'Alan never got an answer. Alan paid, and got no seat.'],
  ['no edit', 'many-cashiers', {}, 'Grace, Ada and Alan booked.'],
  ['no hold', 'many-cashiers', mistake('sells a held seat to a second customer'), 'Ada paid, and got no seat.'],
  ['no watch', 'many-cashiers', mistake('does not watch the cashier'), 'Alan paid, and got no seat.'],
  ['no retry', 'many-cashiers', mistake('treats a failed cashier as a declined card'), 'Alan paid, and got no seat.'],
  [
    'no payment',
    'one-cashier',
    solution(BOOKING, ['await bank.charge(message.order)', 'true']),
    'booked without paying',
  ],
  [
    'an endless loop of messages',
    'one-cashier',
    solution(BOOKING, ["message.reply.tell('held')", 'self.tell(message)']),
    'Grace, Ada, Ben and Alan never got an answer.',
  ],
  [
    'retries without end',
    'many-cashiers',
    solution(BOOKING, ['jobs.delete(order.id)', ''], ['RETRY_MS = 1_000', 'RETRY_MS = 10']),
    'first 120 steps',
  ],
  [
    '300 customers',
    'slow-office',
    edit(`${PROGRAMS}/slow-office.ts`, [
      '[GRACE, ADA, BEN]',
      'Array.from({ length: 300 }, (_, n) => ({ ...ADA, name: "c" + n }))',
    ]),
    'room for only 8 customers',
  ],
])('with %s, the film of %s ends with what happened', async (_, example, changes, sentence) => {
  expect(sentencesOf(await filmFor(actors, example, changes)).at(-1)).toContain(sentence)
})

const SWAPPED = solution(BOOKING, ["'booked' : 'declined'", "'declined' : 'booked'"])
const ALWAYS_TAKEN = solution(BOOKING, ['sold.has(order.seat)', 'true'])

gateRuns('a lost decision', 'no hold').each<[string, string, Changes, string]>([
  ['our solution', 'many-cashiers', {}, '1 booked, 7 booked, 12 booked'],
  ['a lost decision', 'one-cashier', {}, '1 booked, 7 paid!, 12 booked'],
  ['swapped answers', 'many-cashiers', SWAPPED, '1 paid!, 7 paid!, 12 paid!'],
  ['no hold', 'many-cashiers', mistake('sells a held seat to a second customer'), '1 booked, 7 booked, 12 × 2!'],
  ['only refusals', 'many-cashiers', ALWAYS_TAKEN, '1 taken, 7 taken, 12 taken'],
])('with %s, the seats of %s show what was paid and answered', async (_, example, changes, expected) => {
  const last = (await filmFor(actors, example, changes)).cues.at(-1) ?? expect.unreachable()
  const seats = ['1', '7', '12'].map((seat) => ({ seat, ...seatAt(last, seat) }))
  expect(seats.map(({ seat, label, isBad }) => `${seat} ${label}${isBad ? '!' : ''}`).join(', ')).toBe(expected)
})

test('the seats of a correct run go from asked to booked, and are never marked', async () => {
  const { cues } = await filmFor(actors, 'many-cashiers')
  expect([...new Set(cues.map((shot) => seatAt(shot, '1').label))]).toEqual(['asked', 'paying', 'paid', 'booked'])
  expect(cues.some((shot) => ['1', '7', '12'].some((seat) => seatAt(shot, seat).isBad))).toBe(false)
  expect(cues.at(-1)?.sentence).toMatch(/no seat was booked twice\.$/)
})

gateRuns().each<[string, Replacement, string]>([
  ['retries decided orders', ['jobs.delete(order.id)', ''], 'back to the bank: Ada’s went there 7 times'],
  ['stops no cashier', ['void job?.child.stop()', ''], 'At closing time, 3 child actors were still running.'],
  ['answers twice', [/message\.reply\.tell\('held'\)/, '$&; $&'], 'Ben got more than one answer.'],
])('the film of a solution that %s mentions the leftovers', async (_, replacement, leftover) => {
  const sentence = sentencesOf(await filmFor(actors, 'many-cashiers', solution(BOOKING, replacement))).at(-1)
  expect(sentence).toContain(leftover)
  expect(sentence).not.toContain('Every customer got an answer')
})

test('a fourth cashier needs no more height, and covers no other', { tags: 'exhaustive' }, async () => {
  const three = layOut(await filmFor(actors, 'many-cashiers'), 620)
  const four = layOut(await filmFor(actors, 'many-cashiers', mistake('sells a held seat to a second customer')), 620)
  const ys = [...four.spots].flatMap(([path, [, y]]) => (path.startsWith('/dispatcher/') ? [y] : []))
  expect(ys).toHaveLength(4)
  expect(four.size).toEqual(three.size)
  expect(ys.slice(1).every((y, index) => y - (ys[index] ?? 0) > CARD.height)).toBe(true)
})

test('the film is the same with another mailbox and message loop from exercise 4.1', {
  tags: 'exhaustive',
}, async () => {
  const names = ['actor.ts', 'mailbox.ts']
  const modules = names.map((name) => ({
    mine: `chapters/04-actors/${name}`,
    reference: `solutions/04-actors/${name}`,
  }))
  const read = (name: string) => readText(join(root, 'test/alternatives/04-actors/4.1-actor', name))
  const texts = Object.fromEntries(names.map((name) => [`chapters/04-actors/${name}`, read(name)]))
  const [theirs, ours] = [
    await filmFor(actors, 'many-cashiers', { modules, texts }),
    await filmFor(actors, 'many-cashiers'),
  ]
  expect(deliveriesOf(theirs).toSorted()).toEqual(deliveriesOf(ours).toSorted())
  expect(theirs.cues.at(-1)?.sentence).toBe(ours.cues.at(-1)?.sentence)
})

test.each<[string, Changes, string]>([
  [
    'a renamed log',
    edit(`${PROGRAMS}/evening.ts`, [/\blog(?=[(:])/g, 'note'], ['log, serve', 'log: note, serve']),
    'This run lacks one',
  ],
  ['one customer twice', edit(`${PROGRAMS}/slow-office.ts`, ['[GRACE, ADA, BEN]', '[ADA, ADA]']), 'a different name'],
])('with %s, the scene says why it draws nothing', async (_, changes, sentence) => {
  expect((await runScene(actors, 'slow-office', changes)).film).toContain(sentence)
})

test('Ada and Grace have the colours of the earlier scenes, although Grace comes first', async () => {
  const film = await filmFor(actors, 'slow-office')
  expect(['ada', 'grace', 'ben'].map((order) => hueOfOrder(film, order))).toEqual([0, 1, 2].map(hueOf))
})
