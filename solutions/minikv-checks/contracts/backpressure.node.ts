/** The direct check of `connection.ts` in step 4b: clients that don't read. */

import {
  type Context,
  contract,
  type Ending,
  gate,
  KIB,
  LARGE_PIECE_BYTES,
  NAME,
  NOT_READING,
  RESET,
} from '#minikv-checks/contracts/connection-cases.node'
import type { Contract, Mistake } from '#minikv-checks/contracts/contract'
import { range } from '#minikv-checks/contracts/inputs'
import { SETTLE_MS, until } from '#minikv-checks/contracts/loopback.node'
import type { ServedConnection } from '#minikv-checks/contracts/served-connection.node'
import { betweenCalls } from '#minikv-checks/contracts/shared-state.node'

/** Leaves room for the buffers of a few streams. */
const BUFFERED_BYTES_MAX = 512 * KIB
const WAITS = 6
const DESTROY: Ending = ['the server destroys the socket, without an error', ({ socket }) => socket.destroy()]
const CUT_OFF: Mistake = {
  fault: 'A slow client was cut off.',
  reason: 'Its commands have taken effect, and without the replies it cannot know that.',
}
const LEAK: Mistake = {
  fault: 'Listeners piled up on the socket.',
  reason: 'A connection may stay open for days, and each leftover listener holds memory until it closes.',
}

/** Once the client reads, the pieces continue for as long as `continues` holds. */
async function fill(
  { serve, waits }: Context<'4b'>,
  continues = () => false,
  name?: string,
): Promise<ServedConnection> {
  const served = await serve(async function* (_, self) {
    if (self.begun > 1) return
    const isWanted = () => self.client.isPaused() || continues()
    yield* self.flood(LARGE_PIECE_BYTES, () => isWanted() && self.unsentBytes < BUFFERED_BYTES_MAX)
    yield* ['one', 'two']
  }, name)
  served.client.pause().write('GET')
  await served.filled()
  const seen = `it still asked for pieces when ${BUFFERED_BYTES_MAX / KIB} KiB were waiting in the server's memory`
  waits(served.ended === 0, 'wait after the piece that fills the socket', seen)
  return served
}

/** `counts` has the number of the socket's listeners at the same point of each wait or chunk. */
function expectNoLeak({ resumes }: Context<'4b'>, counts: readonly number[], unit: 'waits' | 'chunks'): void {
  const growth = (counts[WAITS] ?? 0) - (counts[0] ?? 0)
  resumes(
    growth < WAITS,
    "remove each wait's listeners, also for the events that did not come. stream.pipeline and stream.finished can leave theirs behind",
    `${WAITS} ${unit} left ${growth} listeners on the socket`,
    LEAK,
  )
}

async function checkManyChunks(context: Context<'4b'>): Promise<void> {
  const { probe, serve, resumes } = context
  probe.begin(NAME, `a client sends ${WAITS + 1} chunks, and reads the reply to each before it sends the next`)
  const listenerCounts: number[] = []
  const served = await serve(async function* (_, self) {
    listenerCounts.push(self.listenerCount)
    yield 'OK'
  })
  for (const count of range(1, WAITS + 1)) {
    served.client.write('SET')
    await served.expectBytes(resumes, 'OK'.repeat(count))
  }
  expectNoLeak(context, listenerCounts, 'chunks')
  served.client.end()
  await served.outcome()
}

async function checkWaiting(context: Context<'4b'>): Promise<void> {
  const { probe, serve, waits, stopsReading, resumes } = context
  const sendMore = async ({ client, socket }: ServedConnection) => {
    client.write('x'.repeat(2 * BUFFERED_BYTES_MAX))
    await until(probe, () => socket.bytesRead > BUFFERED_BYTES_MAX, 4 * SETTLE_MS)
    const seen = `it read more than ${BUFFERED_BYTES_MAX / KIB} KiB of that into memory`
    stopsReading(socket.bytesRead <= BUFFERED_BYTES_MAX, 'leave those bytes unread until the wait is over', seen)
  }
  const finish = async (served: ServedConnection) => {
    const { client, socket } = served
    await served.expectAllPieces(resumes)
    const isRead = await until(probe, () => socket.bytesRead - socket.readableLength === client.bytesWritten)
    resumes(isRead, 'read again once the wait is over', "it never read the client's later chunks")
    client.end()
    await served.outcome()
  }

  probe.begin(NAME, `${NOT_READING}. Minutes later, the client reads them all`)
  const listenerCounts: number[] = []
  const slow = await fill(context, () => listenerCounts.length <= WAITS)
  const unsentBytesMax = Math.max(slow.unsentBytes, LARGE_PIECE_BYTES)
  await probe.stall()
  resumes(
    slow.socket.writable,
    'wait for the client, however long that takes',
    'it closed the socket meanwhile',
    CUT_OFF,
  )
  waits(
    slow.unsentBytes <= unsentBytesMax,
    'wait for as long as the socket is full',
    'after a while, it asked for more pieces',
  )
  slow.socket.prependListener('drain', () => listenerCounts.push(slow.listenerCount))
  slow.client.resume()
  await finish(slow)
  expectNoLeak(context, listenerCounts, 'waits')

  probe.begin(NAME, `${NOT_READING}. When the socket is full, the client sends another 1 MiB`)
  const full = await fill(context)
  await sendMore(full)
  full.client.resume()
  await finish(full)

  probe.begin(NAME, 'the client sends another 1 MiB while respond is working on a chunk')
  const disk = gate()
  const busy = await serve(async function* (chunk) {
    await disk.opened
    if (chunk === 'SET') yield 'OK'
  })
  busy.client.write('SET')
  await until(probe, () => busy.begun > 0)
  await sendMore(busy)
  disk.open()
  await finish(busy)
}

async function checkClosing(context: Context<'4b'>): Promise<void> {
  const { probe, serve, endsOnClose } = context
  for (const [ending, happen] of [RESET, DESTROY]) {
    probe.begin(NAME, `${NOT_READING}. When the socket is full, ${ending}`)
    const waiting = await fill(context)
    happen(waiting)
    await waiting.expectResolved(endsOnClose)

    probe.begin(NAME, `${ending} while respond is working on a chunk. respond then yields a piece`)
    const working = await serve(async function* (_, self) {
      happen(self)
      await probe.sleep(SETTLE_MS)
      yield 'OK'
    })
    working.client.write('INCR')
    await working.expectResolved(endsOnClose)

    probe.begin(NAME, `a client has read its reply, and sends nothing more. Later, ${ending}`)
    const idle = await serve(async function* () {
      yield 'OK'
    })
    idle.client.write('INCR')
    await until(probe, () => idle.ended > 0 && idle.received !== '')
    happen(idle)
    endsOnClose(
      (await idle.outcome()).state === 'resolved',
      'resolve, because the connection is over',
      undefined,
      'A server destroys idle sockets when it shuts down. A rejection would then end the process, and a promise that stays pending would never let its caller continue.',
    )
  }
}

/** Each connection waits for its own client, and for no other. */
async function checkTwoFull(context: Context<'4b'>): Promise<void> {
  const { probe } = context
  const [waits, resumes] = [betweenCalls(context.waits), betweenCalls(context.resumes)]
  for (const isOlderFirst of [true, false]) {
    probe.begin(
      NAME,
      `on each of two connections, ${NOT_READING}. When both sockets are full, client ${isOlderFirst ? 1 : 2} reads, and later the other`,
    )
    const older = await fill(context, undefined, 'client 1')
    const newer = await fill({ ...context, waits }, undefined, 'client 2')
    const [first, second] = isOlderFirst ? [older, newer] : [newer, older]
    const unsentBytesMax = Math.max(second.unsentBytes, LARGE_PIECE_BYTES)
    first.client.resume()
    await first.expectAllPieces(resumes)
    waits(
      second.unsentBytes <= unsentBytesMax,
      `keep waiting for ${second.name}, whose socket is still full`,
      `it asked for more pieces for ${second.name}`,
    )
    second.client.resume()
    await second.expectAllPieces(resumes)
    for (const served of [first, second]) {
      served.client.end()
      await served.outcome()
    }
  }
}

/** The check of a connection's waits. */
export const BACKPRESSURE_CONTRACT: Contract = contract('4b', { allowHalfOpen: true }, [
  checkWaiting,
  checkManyChunks,
  checkClosing,
  checkTwoFull,
])
