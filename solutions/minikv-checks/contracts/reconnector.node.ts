/** The direct check of `reconnector.ts`: peers that refuse, close, fall silent, or stay healthy. */

import { Socket } from 'node:net'
import type * as Reconnecting from '#minikv/reconnector'
import { type Contract, contractsOf, type Demands } from '#minikv-checks/contracts/contract'
import { product } from '#minikv-checks/contracts/inputs'
import { Loopback, SETTLE_MS, until } from '#minikv-checks/contracts/loopback.node'
import type { Probe } from '#minikv-checks/contracts/probe.node'
import { betweenInstances } from '#minikv-checks/contracts/shared-state.node'

const NAME = 'Reconnector.socket'
const KEEPALIVE_MS = 400
/** What counts as about 100 ms, and as about 1,500 ms. */
const PAUSE_MS = { least: 50, most: 250 } as const
const SILENCE_MS = { least: 1_000, most: 2_200 } as const
const REFUSALS = 12
const OWN_WRITES =
  ', as it does when the link sends nothing. Each write restarts the timer of socket.setTimeout, so use a timer that only incoming data restarts'
const ONE_FOR_EACH_PEER =
  'Each peer has its own Reconnector, so one peer would get the messages for another, or be taken for alive because another is.'
const ONLY_DESTROY =
  '. Only destroy() always closes it at once: end() waits for the peer, and resetAndDestroy() for the connection to open'

/** Opens a connection to a peer that behaves in one way. */
type Peer = (loopback: Loopback) => Socket

/** One socket that `connect` has returned. */
interface Attempt {
  readonly socket: Socket
  readonly openedAtMs: number
  closedAtMs?: number
  hadError?: boolean
}

function accepting(behave: (peer: Socket) => void): Peer {
  return (loopback) => {
    loopback.listener.once('connection', (peer) => behave(peer.resume()))
    return loopback.connect({ allowHalfOpen: false })
  }
}

/** Like Node's own socket while it connects, this one puts a reset off until the connection is open. */
const unreachable: Peer = () => {
  const socket = new Socket()
  return Object.assign(socket, { connecting: true, resetAndDestroy: () => socket })
}
/** As behind a cut cable, a write never completes, so the end of the stream never leaves either. */
const cutOff: Peer = (loopback) => {
  const socket = accepting(() => {})(loopback)
  return socket.once('connect', () => Object.assign(socket, { _write: () => {} }).write('message'))
}
const refusing: Peer = (loopback) => {
  const socket = unreachable(loopback)
  setTimeout(() => socket.destroy(Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' })), 1)
  return socket
}
const healthy = accepting((peer) => {
  const keepalive = setInterval(() => peer.write('.'), KEEPALIVE_MS)
  peer.on('close', () => clearInterval(keepalive))
})

const CLOSING: readonly (readonly [string, Peer])[] = [
  ['refuses the connection', refusing],
  ['closes the connection, without an error', accepting((peer) => peer.end())],
  ['resets the connection', accepting((peer) => peer.resetAndDestroy())],
]
const SILENT: readonly (readonly [string, Peer, isSending: boolean, advice: string])[] = [
  ['sends one byte, and then nothing', accepting((peer) => peer.write('.')), false, ''],
  ['never answers the attempt to connect', unreachable, false, `, counted from the call of connect${ONLY_DESTROY}`],
  ['accepts the connection, and sends nothing', accepting(() => {}), true, OWN_WRITES],
  ['accepts the connection, and is then cut off, so that nothing more can be sent', cutOff, false, ONLY_DESTROY],
]

function traffic(isSending: boolean): string {
  return isSending
    ? 'The link calls socket() and writes a message every 10 ms'
    : 'The link has only one message to send'
}

interface Context extends Demands<'5a.3'> {
  readonly probe: Probe
  readonly module: typeof Reconnecting
  readonly loopback: Loopback
}

/** Uses a `Reconnector` as the given link does. Its sockets are numbered from 1. */
class FakeLink {
  readonly #context: Context
  readonly #reconnector: Reconnecting.Reconnector
  readonly #attempts: Attempt[] = []
  /** The number of attempts when `socket()` last returned. */
  #count = 0

  /** Sends a first message. After `peers`, every connection is refused. */
  constructor(context: Context, peers: readonly Peer[]) {
    this.#context = context
    this.#reconnector = new context.module.Reconnector(() => {
      const socket = (peers[this.#attempts.length] ?? refusing)(context.loopback)
      const attempt: Attempt = { socket, openedAtMs: performance.now() }
      this.#attempts.push(attempt)
      return socket
        .resume()
        .on('error', () => {
          attempt.hadError = true
        })
        .on('close', () => {
          attempt.closedAtMs = performance.now()
        })
    })
    this.send()
  }

  send(): void {
    const { onDemand, keeps, pauses } = this.#context
    const attempts = this.#attempts
    onDemand(attempts.length === this.#count, 'connect only when socket() is called', 'it called connect by itself')
    const previous = attempts.at(-1)
    const socket = this.#reconnector.socket()
    const latest = attempts.at(-1)
    const isLatest = latest !== undefined && socket === latest.socket && attempts.length <= this.#count + 1
    const seen = socket instanceof Socket ? 'another socket' : String(socket)
    onDemand(isLatest, 'return the latest socket from connect, even if that has closed', `socket() returned ${seen}`)
    this.#count = attempts.length
    if (previous !== undefined && latest !== previous) {
      keeps(
        !previous.socket.writable,
        'return the same socket again',
        'it connected again, and left the previous socket open',
      )
      const pauseMs = Math.round(performance.now() - (previous.closedAtMs ?? performance.now()))
      pauses(
        pauseMs >= PAUSE_MS.least,
        'return the closed socket for about 100 ms',
        `it connected again ${pauseMs} ms after socket ${this.#count - 1} had closed`,
      )
    }
    if (socket.readyState === 'open') socket.write('message')
  }

  wait(isSending: boolean, condition: () => boolean, limitMs?: number): Promise<boolean> {
    const poll = () => {
      if (isSending) this.send()
      return condition()
    }
    return until(this.#context.probe, poll, limitMs)
  }

  hasClosed(number: number): boolean {
    return this.#attempts[number - 1]?.closedAtMs !== undefined
  }

  lifetimeMs(number: number): number {
    const { openedAtMs = 0, closedAtMs = Infinity } = this.#attempts[number - 1] ?? {}
    return Math.round(closedAtMs - openedAtMs)
  }

  async expectReplacement(number: number, isSending: boolean): Promise<void> {
    await this.wait(isSending, () => this.hasClosed(number))
    await this.wait(isSending, () => this.#attempts.length > number, PAUSE_MS.most)
    this.send()
    const how = this.#attempts[number - 1]?.hadError ? "with an 'error' event" : "without an 'error' event"
    const seen = `${PAUSE_MS.most} ms after socket ${number} had closed ${how}, socket() still returned it`
    this.#context.replaces(this.#attempts.length > number, 'call connect, and return the new socket', seen)
  }
}

/** Lets the previous link come to rest first, so that only the cases that say so have two active links. */
async function startLink(context: Context, ...peers: Peer[]): Promise<FakeLink> {
  await context.probe.sleep(PAUSE_MS.most)
  return new FakeLink(context, peers)
}

/** Comes first, because a socket that all instances share would fail the other cases for no visible reason. */
function checkOwnSocket({ probe, module, loopback, onDemand }: Context): void {
  probe.begin(NAME, 'two links, to different peers, each call socket() for the first time')
  const sockets = [unreachable(loopback), unreachable(loopback)].map((socket) => socket.on('error', () => {}))
  const reconnectors = sockets.map((socket) => new module.Reconnector(() => socket))
  const [first, second] = reconnectors.map((reconnector) => reconnector.socket())
  betweenInstances(onDemand, ONE_FOR_EACH_PEER)(
    first !== sockets[1] && (first !== sockets[0] || second === sockets[1]),
    'give each link the socket from its own connect',
    'a link did not get the socket to its own peer',
  )
  for (const socket of sockets) socket.destroy()
}

/** Comes last, because its healthy link stays connected. */
async function checkHealthy(context: Context): Promise<void> {
  const { probe, keeps, detectsSilence } = context
  // The refusal exposes a timer that outlives its socket, and destroys the next one.
  probe.begin(
    NAME,
    `the peer refuses one connection. It accepts the next, and sends a byte on it every ${KEEPALIVE_MS} ms`,
  )
  const recovered = await startLink(context, refusing, healthy)
  await recovered.expectReplacement(1, false)
  await Promise.all([probe.sleep(2 * SILENCE_MS.most), probe.stall()])
  keeps(
    !recovered.hasClosed(2),
    'keep that connection, because the peer is not silent',
    `it closed the second socket after ${recovered.lifetimeMs(2)} ms`,
  )
  recovered.send()

  probe.begin(
    NAME,
    `two links. The first one's peer sends a byte every ${KEEPALIVE_MS} ms, and the second one's sends nothing`,
  )
  const silent = await startLink(
    context,
    accepting(() => {}),
  )
  const isClosed = await silent.wait(false, () => silent.hasClosed(1), SILENCE_MS.most)
  await probe.sleep(SILENCE_MS.most)
  betweenInstances(keeps, ONE_FOR_EACH_PEER)(
    !recovered.hasClosed(2),
    "keep the first link's connection",
    'it closed that connection',
  )
  betweenInstances(detectsSilence, ONE_FOR_EACH_PEER)(
    isClosed,
    "destroy the second link's socket after about 1,500 ms of silence",
    'that socket stayed open',
  )
  recovered.send()
}

/** The check of `Reconnector`. */
export const RECONNECTOR_CONTRACT: Contract = contractsOf<typeof Reconnecting>('reconnector.ts')(
  '5a.3',
  (probe, module, demands) =>
    Loopback.run({ allowHalfOpen: false }, async (loopback) => {
      const { detectsSilence } = demands
      const context = { ...demands, probe, module, loopback }

      checkOwnSocket(context)

      probe.begin(NAME, 'the link calls socket() twice, while the first connection is still being opened')
      const opening = await startLink(context)
      opening.send()
      await probe.sleep(SETTLE_MS)

      for (const [[behaviour, peer], isSending] of product(CLOSING, [false, true])) {
        probe.begin(
          NAME,
          `the peer ${behaviour}. ${isSending ? traffic(true) : `The link calls socket() again ${PAUSE_MS.most} ms later`}`,
        )
        const link = await startLink(context, peer)
        await link.expectReplacement(1, isSending)
      }

      for (const [behaviour, peer, isSending, advice] of SILENT) {
        probe.begin(NAME, `the peer ${behaviour}. ${traffic(isSending)}`)
        // With two in a row, the replacement needs a timer too.
        const peers = peer === unreachable ? [peer, peer] : [peer]
        const link = await startLink(context, ...peers)
        for (let number = 1; number <= peers.length; number++) {
          const expected = 'destroy the socket after about 1,500 ms of silence'
          const isClosed = await link.wait(isSending, () => link.hasClosed(number), SILENCE_MS.most)
          detectsSilence(
            isClosed,
            expected + advice,
            `socket ${number} was still open after ${SILENCE_MS.most.toLocaleString('en')} ms`,
          )
          detectsSilence(
            link.lifetimeMs(number) >= SILENCE_MS.least,
            expected,
            `it closed socket ${number} after only ${link.lifetimeMs(number)} ms`,
          )
          await link.expectReplacement(number, isSending)
        }
      }

      probe.begin(NAME, `the peer refuses ${REFUSALS} connections in a row. ${traffic(true)}`)
      const refused = await startLink(context)
      for (let number = 1; number <= REFUSALS; number++) await refused.expectReplacement(number, true)

      await checkHealthy(context)
    }),
)
