/** The films of the openings of chapters 3 and 5 show what their simulations did, also after an edit. */
import { describe, expect, test } from 'vitest'
import { type NetworkFilm, network } from '../../.vitepress/theme/scenes/network/script.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { edit, experiment, filmFor, type Replacement, runScene, sentencesOf } from './scene-films.ts'

const FILES = {
  'one-order-two-seats': 'test/03-networking/programs/one-order-two-seats.ts',
  'one-order-one-seat': 'test/03-networking/programs/one-order-one-seat.ts',
  'lost-order': 'test/05-raft/programs/lost-order.ts',
  'kept-order': 'test/05-raft/programs/kept-order.ts',
}
const RUN = 'await world.run(100)'

function edited(example: keyof typeof FILES, ...replacements: Replacement[]): Promise<NetworkFilm> {
  return filmFor(network, example, edit(FILES[example], ...replacements))
}

function endOf({ cues, flights }: NetworkFilm) {
  const { machines, sentence, wrong } = cues.at(-1) ?? expect.unreachable()
  const states = machines.map(({ name, status, variables }) => [name, [status, ...variables.map(({ value }) => value)]])
  const lost = flights.filter(({ text, fate, isResent }) => text && !isResent && fate !== 'arrives')
  return {
    sentence,
    wrong,
    states: Object.fromEntries(states),
    lost: lost.map(({ text, fate }) => `${text} (${fate})`),
  }
}

function linesOf({ cues }: NetworkFilm, host: string): readonly string[] | undefined {
  return cues.at(-1)?.machines.find(({ name }) => name === host)?.lines
}

describe('an order that is retried', () => {
  test('takes two seats if its response is lost', async () => {
    expect(endOf(await filmFor(network, 'one-order-two-seats'))).toEqual({
      sentence: 'The web shop has sent the same order twice, and two seats are gone.',
      wrong: ['seatsLeft'],
      states: { 'box office': ['running', 8], 'web shop': ['running'] },
      lost: ['sold (lost)'],
    })
  })

  gateRuns().each(['one-order-two-seats', 'one-order-one-seat'])(
    'in %s is shown without TCP’s own retries',
    async (name) => {
      const film = await filmFor(network, name)
      expect(sentencesOf(film).join()).not.toMatch(/TCP|duplicate|again by itself/)
      expect(film.flights.filter(({ text }) => text).map(({ fate }) => fate)).toEqual([
        'arrives',
        'lost',
        'arrives',
        'arrives',
      ])
    },
  )

  test('takes one seat if it was lost itself, and the shop sees no difference', async () => {
    const film = await filmFor(network, 'one-order-two-seats', experiment('lost-request'))
    expect(endOf(film)).toMatchObject({
      wrong: [],
      states: { 'box office': ['running', 9] },
      lost: ['one seat for Ada (lost)'],
    })
    expect(linesOf(film, 'web shop')).toEqual(linesOf(await filmFor(network, 'one-order-two-seats'), 'web shop'))
  })

  test('takes eight seats if each response comes too late', async () => {
    const film = await filmFor(network, 'one-order-two-seats', experiment('short-timeout'))
    expect(endOf(film).sentence).toBe('The web shop has sent the same order 8 times, and 8 seats are gone.')
    expect(endOf(film).lost).toEqual(['sold (lost)', ...Array(7).fill('sold (late)')])
    expect(sentencesOf(film)).toContain('The web shop receives “sold” on a connection that is already closed.')
  })

  test('takes one seat if it has a number, whatever the timeout', async () => {
    const states = { 'box office': ['running', 9, ['order 17: one seat for Ada']] }
    const sentence = 'The web shop has sent the same order twice, but the order took only one seat.'
    expect(endOf(await filmFor(network, 'one-order-one-seat'))).toMatchObject({ sentence, wrong: [], states })
    expect(endOf(await edited('one-order-one-seat', ["Ada', 100", "Ada', 8"]))).toMatchObject({ wrong: [], states })
  })

  test('is not retried if the shop waits until TCP gets the response through', async () => {
    const film = await edited('one-order-two-seats', ["Ada', 100", "Ada', 400"])
    expect(endOf(film).sentence).toBe('The web shop has sent one order, and one seat is gone.')
    expect(film.flights.filter(({ text, fate }) => text === 'sold' && fate === 'arrives')).toMatchObject([
      { isResent: true },
    ])
  })

  test('cannot connect again if the network is never repaired', async () => {
    const noRepair: Replacement = [/world\.at\(180.*/, '']
    const film = await edited('one-order-two-seats', noRepair)
    expect(sentencesOf(film)).toContain('The reply to the request for a connection is lost on its way to the web shop.')
    expect(endOf(film).sentence).toContain('Its last attempt to connect is stuck, because the replies were lost.')
    const bothWays = await edited('one-order-two-seats', noRepair, ['partitionOneWay', 'partition'])
    expect(endOf(bothWays).sentence).toContain('is stuck, because its requests were lost.')
  })

  test('has no seats and no conclusion about them if the counter is renamed', async () => {
    const { sentence, states } = endOf(await edited('one-order-two-seats', [/seatsLeft/g, 'free']))
    expect(states).toEqual({ 'box office': ['running'], 'web shop': ['running'] })
    expect(sentence).not.toContain('seat')
  })
})

describe('an order that is replicated', () => {
  test('is confirmed, and only on the machine that crashes', async () => {
    expect(endOf(await filmFor(network, 'lost-order'))).toEqual({
      sentence: 'The client has a confirmation for “a programme”, which no running server has among its orders.',
      wrong: ['a programme'],
      states: {
        primary: ['crashed', ['two tickets', 'a programme']],
        backup: ['running', ['two tickets']],
        client: ['running'],
      },
      lost: ['copy: a programme (lost)'],
    })
  })

  test.each([
    ['lost-order', 'backup-confirms'],
    ['kept-order', 'primary-alone'],
  ])('in %s is never confirmed after the edit %s', async (example, name) => {
    const { sentence } = endOf(await filmFor(network, example, experiment(name)))
    expect(sentence).toBe(
      'Every confirmed order is on a running server. The client has no confirmation for “a programme”.',
    )
  })

  test('survives on a majority, and is not confirmed if all three are needed', async () => {
    expect(endOf(await filmFor(network, 'kept-order'))).toMatchObject({
      sentence: 'Every confirmed order is on a running server.',
      states: { 'backup A': ['running', ['two tickets']], 'backup B': ['running', ['two tickets', 'a programme']] },
    })
    expect(endOf(await edited('kept-order', ['NEEDED = 2', 'NEEDED = 3'])).sentence).toContain('no confirmation')
  })

  test('is confirmed and lost if one machine is enough', async () => {
    expect(endOf(await edited('kept-order', ['NEEDED = 2', 'NEEDED = 1']))).toMatchObject({
      wrong: ['a programme'],
      states: { 'backup A': ['running', ['two tickets']], 'backup B': ['running', ['two tickets']] },
    })
  })

  gateRuns().each([
    ['inside the client', "host.send('primary', { kind: 'order', text: 'two tickets' })"],
    ['before the client', "world.host('client'"],
    ['before the servers', 'for (const name'],
  ])('is lost although a list named orders, declared %s, has it', async (_, place) => {
    const film = await edited('lost-order', [place, "const orders = ['two tickets', 'a programme'];\n$&"])
    expect(endOf(film)).toMatchObject({
      wrong: ['a programme'],
      states: { primary: ['crashed', ['two tickets', 'a programme']] },
    })
  })

  test('is lost at the door of a primary that has crashed earlier', async () => {
    expect(endOf(await edited('lost-order', ['at(50,', 'at(23,'])).lost).toEqual(['order: a programme (down)'])
  })

  test('survives a restart, unless the list is in the program’s memory', { tags: 'exhaustive' }, async () => {
    const restart: Replacement = [RUN, `world.at(55, () => world.restart('primary')); ${RUN}`]
    expect(endOf(await edited('lost-order', restart)).wrong).toEqual([])
    const inMemory: Replacement = [/(const orders.*\n)(.*\n)/, '$2$1']
    expect(endOf(await edited('lost-order', restart, inMemory))).toMatchObject({
      wrong: ['a programme'],
      states: { primary: ['running', []] },
    })
  })

  test('is on both machines if they share one list', { tags: 'exhaustive' }, async () => {
    const { states, wrong } = endOf(await edited('lost-order', [/(for \(const name.*\n)(.*\n)/, '$2$1']))
    expect(states.backup).toEqual(['running', ['two tickets', 'two tickets', 'a programme']])
    expect(wrong).toEqual([])
  })

  test('is stored twice if the network duplicates it', async () => {
    const { states } = endOf(await edited('lost-order', ['constant(5)', 'constant(5), duplication: 1']))
    expect(states.backup).toEqual(['running', Array(4).fill('two tickets')])
  })

  gateRuns().each([
    ['the list is renamed', [/\borders(?=[.:])/g, 'log']],
    ['a confirmation has another name', [/'confirmed'/g, "'ok'"]],
    ['a server has an order that it never received', ['orders.push(text)', "orders.push(text, 'a programme')"]],
    ['both orders are the same', ["'a programme'", "'two tickets'"]],
  ] as const)('gets no verdict if %s', async (_, replacement) => {
    expect(endOf(await edited('lost-order', replacement)).sentence).toMatch(/^The run has ended/)
  })

  test('stops where the program throws', async () => {
    const film = await edited('lost-order', ["crash('primary')", "crash('nobody')"])
    expect(endOf(film)).toMatchObject({
      sentence: 'The run stops here.',
      states: { primary: ['running', expect.anything()] },
    })
  })

  gateRuns().each([
    ['five servers', ["'backup B']", "'backup B', 'c', 'd']"], 'this run has 6'],
    [
      'a hundred orders',
      [
        RUN,
        `for (let i = 0; i < 100; i++) world.at(1, () => world.network.send('client', 'primary', { kind: 'order', text: String(i) })); ${RUN}`,
      ],
      'room for 300 messages',
    ],
    ['two simulations', [RUN, `new Simulation({ seed: 2 }); ${RUN}`], 'follows one Simulation'],
  ] as const)('with %s is declined, with the reason', async (_, replacement, reason) => {
    expect((await runScene(network, 'kept-order', edit(FILES['kept-order'], replacement))).film).toContain(reason)
  })
})
