import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import { compareWithModel } from './fixtures/feed-model.ts'
import { expectViewers, SETTLE_MS, SITE, sell, viewerOn, withFeed } from './fixtures/feed-scenario.ts'

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
const EMPTY = { type: 'snapshot', sales: [] }
/** Makes a sale about 20 kB long, so that a few dozen fill the network's buffers. */
const LONG_NAME = 'x'.repeat(20_000)

describe('connecting', () => {
  test('a viewer’s first message is a snapshot, which no other viewer receives', () =>
    withFeed({}, async ({ view }) => {
      const ada = await view('ada')
      expect(ada.state, 'the handshake must complete').toBe('connected')
      expect(ada.messages, 'a new viewer must be sent a snapshot as JSON, even an empty one').toEqual([EMPTY])
      await view('ben')
      expect(ada.messages.length, 'a snapshot must go only to the new viewer (the number of Ada’s messages)').toBe(1)
    }))

  test('a page from another site is refused with status 403, before the handshake', () =>
    withFeed({}, async ({ feed, view }) => {
      const lookalikes = [
        `${SITE}.evil.example`,
        `${SITE}:8443`,
        'http://tickets.example',
        'https://tickets.ex',
        'https://my-tickets.example',
        'https://evil.tickets.example',
      ]
      const local = ['http://localhost', 'http://localhost:3000', 'https://localhost:3000', 'http://127.0.0.1:3000']
      for (const origin of ['https://evil.example', ...lookalikes, ...local, 'http://shop', 'null', '']) {
        const { error = 'no refusal' } = await view('ben', { headers: { origin } })
        expect(
          error,
          `an Origin header that is present must equal one of \`origins\` exactly, or be refused with 403 (it was "${origin}", and ${SITE} is allowed)`,
        ).toContain('403')
        expect(feed.viewerCount, 'a refused request must not reach the handshake (the number of viewers)').toBe(0)
      }
    }))

  test('every listed origin may connect, and so may a program that sends none', () =>
    withFeed({ origins: [SITE, 'http://localhost:3000'] }, async ({ view }) => {
      const page = await view('ada', { origin: 'http://localhost:3000' })
      expect(page.state, 'a page from the second origin in the list may connect').toBe('connected')
      expect((await view('ben', {})).state, 'a request without an Origin header may connect').toBe('connected')
    }))

  test('no page may connect if no origin is listed', () =>
    withFeed({ origins: [] }, async ({ view }) => {
      const { error = 'no refusal' } = await view('ben')
      expect(error, 'an origin that is not in `origins` must be refused, even if that list is empty').toContain('403')
    }))

  test('an oversized or invalid message closes only its own connection', () =>
    withFeed({}, async ({ feed, view, onHost }) => {
      const [ada, ben, cy] = [await view('ada'), await view('ben'), await view('cy')]
      await onHost('ben', () => ben.socket.send(LONG_NAME))
      await onHost('cy', () => cy.socket.send('{not JSON'))
      await onHost('cy', () => cy.socket.send(Buffer.of(0xff), { binary: false }))
      await sleep(SETTLE_MS)
      expect(ada.messages, 'what the others sent must not reach Ada').toEqual([EMPTY])
      expect(ada.state, 'Ada sent nothing, so she must stay connected').toBe('connected')
      expect(
        feed.viewerCount,
        'ws closes the connections of the two viewers that broke the protocol, so only Ada may be left',
      ).toBe(1)
    }))
})

describe('broadcasting', () => {
  test('a viewer that connects during sales receives each one once, in order', () =>
    withFeed({}, async ({ feed, view }) => {
      const selling = sell(feed, 60, 1)
      const viewers = await Promise.all([view('ada'), sleep(20).then(() => view('ben'))])
      const seats = await selling
      for (const viewer of viewers) {
        expect(
          viewer.messages[0]?.type,
          'the snapshot must be sent synchronously when the handshake completes, so that it is the first message',
        ).toBe('snapshot')
        expect(
          viewer.seats.join(),
          'every sale must reach every viewer once, in its snapshot or in a later message',
        ).toBe(seats.join())
      }
    }))

  test('sales just before and just after the handshake arrive once each', () =>
    withFeed({}, async ({ feed, view }) => {
      const upgrade = feed.upgrade.bind(feed)
      feed.upgrade = (...args) => {
        feed.publish({ seat: 'A1', buyer: 'Ben' })
        upgrade(...args)
        feed.publish({ seat: 'A2', buyer: 'Cy' })
      }
      const rule =
        'broadcasts and snapshots must be sent synchronously, or a sale around the handshake arrives twice or never'
      expect((await view('ada')).seats, rule).toEqual(['A1', 'A2'])
    }))

  test('viewers receive exactly what is due, in random sequences of sales, resets and connections', async () => {
    for (const seed of SEEDS) await compareWithModel(seed, false)
  })

  test('a viewer that doesn’t read is dropped at once, and the others miss nothing', () =>
    withFeed({ bufferedBytesMax: 100_000 }, async ({ feed, sockets, view, onHost }) => {
      const [ben, ada] = [await view('ben'), await view('ada')]
      await onHost('ben', () => ben.socket.pause())
      let mostBytes = 0
      setInterval(() => {
        mostBytes = Math.max(mostBytes, sockets[0]?.writableLength ?? 0)
      }, 5)
      const seats = await sell(feed, 100, 20, LONG_NAME)
      expect(
        mostBytes,
        'a viewer whose bufferedAmount exceeds bufferedBytesMax, 100,000 here, must be dropped (the bytes buffered for Ben)',
      ).toBeLessThan(125_000)
      expect(
        ada.seats.join(),
        'a viewer within the limit must get every message, also while another viewer is slow or is dropped',
      ).toBe(seats.join())
      const rule = 'a viewer over the limit must be dropped, and not only skipped, which would leave its map wrong'
      expectViewers({ feed, sockets }, 1, rule)
    }))

  test('a viewer may have exactly bufferedBytesMax of unsent data, however long the next message is', () =>
    withFeed({ bufferedBytesMax: 1_000 }, async ({ feed, sockets, view }) => {
      const ada = await view('ada')
      await sell(feed, 1, 0, 'x'.repeat(2_000))
      expect(
        ada.seats,
        'only a viewer’s unsent data counts towards bufferedBytesMax: Ada has none, so she must get a message that is longer than the limit',
      ).toEqual(['1'])
      Object.defineProperty(viewerOn(sockets[0]), 'bufferedAmount', { value: 1_000 })
      feed.publish({ seat: '2', buyer: 'Ben' })
      await sleep(SETTLE_MS)
      expect(
        ada.isOpen ? ada.seats : 'dropped',
        'only a viewer with more than bufferedBytesMax is dropped: Ada’s bufferedAmount equals the limit, so she must get the sale',
      ).toEqual(['1', '2'])
    }))

  test('a viewer that falls behind within the limit catches up', () =>
    withFeed({ bufferedBytesMax: 2_500_000 }, async ({ feed, view, onHost }) => {
      const ada = await view('ada')
      await onHost('ada', () => ada.socket.pause())
      const seats = await sell(feed, 100, 0, LONG_NAME)
      await onHost('ada', () => ada.socket.resume())
      await sleep(2_000)
      expect(ada.state, 'Ada was 2 MB behind, with a bufferedBytesMax of 2.5 MB, so she must stay').toBe('connected')
      expect(ada.seats.join(), 'a viewer within bufferedBytesMax must be sent every message').toBe(seats.join())
    }))
})

describe('heartbeats', () => {
  test('an idle viewer stays, and receives one ping and one heartbeat message in each interval', () =>
    withFeed({ heartbeatMs: 1_000 }, async ({ view }) => {
      const viewers = [await view('ada'), await view('ben')]
      await sleep(5_300)
      for (const { state, pings, messages } of viewers) {
        expect(pings, 'a new viewer has no unanswered ping, so its first heartbeat must keep it and ping it').not.toBe(
          0,
        )
        expect(
          state,
          'a viewer that answers every ping must stay: drop it only if the ping of the previous heartbeat is unanswered, and let every pong count as an answer',
        ).toBe('connected')
        expect(pings, 'every viewer must get a ping in each of the five intervals').toBeGreaterThanOrEqual(5)
        const heartbeats = messages.filter(({ type }) => type === 'heartbeat')
        expect(
          heartbeats.length,
          'every viewer must get one heartbeat message in each of the five intervals, because a page can’t see pings',
        ).toBe(5)
      }
    }))

  test('viewers whose network has gone are dropped within two intervals', () =>
    withFeed({ heartbeatMs: 1_000 }, async ({ feed, sim, sockets, view }) => {
      await view('ben')
      await view('cy')
      const ada = await view('ada')
      await sleep(2_200)
      sim.partition(['ben', 'cy'])
      await sleep(2_000)
      expect(ada.state, 'Ada answers every ping, so she must stay').toBe('connected')
      const rule =
        'each heartbeat must go through all viewers, drop every viewer that has not answered the previous ping, and record a new ping for the others (Ben and Cy are gone, and Ada is left)'
      expectViewers({ feed, sockets }, 1, rule)
      expect(
        ada.messages.length,
        'a heartbeat that drops a viewer must still reach the others, so Ada must have a snapshot and four heartbeats',
      ).toBe(5)
    }))

  test('a silent viewer is dropped even if it has unsent data within the limit', () =>
    withFeed({ heartbeatMs: 1_000, bufferedBytesMax: 2_500_000 }, async ({ feed, sockets, view, onHost }) => {
      const ben = await view('ben')
      await onHost('ben', () => ben.socket.pause())
      await sell(feed, 100, 0, LONG_NAME)
      await sleep(2_000)
      const rule = 'a viewer with unsent data must also be pinged, and dropped within two intervals if it is silent'
      expectViewers({ feed, sockets }, 0, rule)
    }))

  test('a viewer has a whole interval to answer a ping', () =>
    withFeed({ heartbeatMs: 4_000 }, async ({ view }) => {
      await sleep(3_800)
      const ada = await view('ada', { autoPong: false })
      ada.socket.on('ping', (data) => setTimeout(() => ada.socket.pong(data), 3_800))
      await sleep(13_000)
      expect(ada.state, 'Ada answers each ping after 3.8 s, with a heartbeatMs of 4,000, so she must stay').toBe(
        'connected',
      )
    }))

  test('only viewers that miss a pong are dropped, in random sequences of events', async () => {
    for (const seed of SEEDS) await compareWithModel(seed, true)
  })
})
