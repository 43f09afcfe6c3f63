/** The direct checks of `connection.ts` in stage 3: clients that hurry, idle or leave. */

import type { Socket } from 'node:net'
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
import type { Contract } from '#minikv-checks/contracts/contract'
import { product, range } from '#minikv-checks/contracts/inputs'
import { SETTLE_MS, until } from '#minikv-checks/contracts/loopback.node'
import { type Probe, show } from '#minikv-checks/contracts/probe.node'
import { DESTROYED, type ServedConnection } from '#minikv-checks/contracts/served-connection.node'
import { betweenCalls } from '#minikv-checks/contracts/shared-state.node'

/** Three of these stay below a socket's high-water mark, so even code that waits for 'drain' leaves them unsent. */
const SMALL_PIECE_BYTES = 4 * KIB
const SLOW_CLIENT = 'a client asks for more bytes than the network holds, and closes its sending side'
const FAILURES: readonly Ending[] = [
  RESET,
  failureWith('ETIMEDOUT'),
  failureWith('EHOSTUNREACH'),
  ['the socket fails with an error that has no code', ({ socket }) => socket.destroy(new Error('the socket failed'))],
]

function failureWith(code: string): Ending {
  return [
    `the socket fails with ${code}`,
    ({ socket }) => socket.destroy(Object.assign(new Error(`read ${code}`), { code, syscall: 'read' })),
  ]
}

async function leave({ probe, staysOpen }: Context<'3a.1'>, served: ServedConnection): Promise<void> {
  probe.note(`${served.name} closed the connection`)
  served.client.end()
  const isClosed = await until(probe, () => served.socket.closed)
  staysOpen(isClosed && served.call.state !== 'rejected', 'read to the end of the input, without an error')
}

async function checkOrder(context: Context<'3a.1'>): Promise<void> {
  const { probe, serve, answers, oneAtATime } = context
  for (const pieces of [['PONG'], ['one', 'two', 'three'], [], ['caf\xe9']]) {
    const yields = pieces.map(show).join(', then ') || 'nothing'
    probe.begin(NAME, `a client sends 'PING', and later sends it again. Each time, respond yields ${yields}`)
    const served = await serve(async function* (chunk) {
      probe.note(`respond got ${show(chunk)}`)
      if (chunk === 'PING') yield* pieces
    })
    for (const count of [1, 2]) {
      served.client.write('PING')
      await until(probe, () => served.ended >= count)
      await served.expectBytes(answers, pieces.join('').repeat(count))
      answers(served.ended === count, 'run respond to its end, once for each chunk')
    }
    await leave(context, served)
  }

  probe.begin(
    NAME,
    "a client sends 'SET', which takes minutes, and then 'GET', which is quick. Another client sends 'GET' too",
  )
  const disk = gate()
  async function* slowSet(chunk: string): AsyncIterable<string> {
    if (chunk === 'SET') await disk.opened
    yield `(reply to ${chunk})`
  }
  const [hurried, other] = [await serve(slowSet), await serve(slowSet, 'the other client')]
  hurried.client.write('SET')
  await until(probe, () => hurried.begun > 0)
  hurried.client.write('GET')
  other.client.write('GET')
  const isOtherServed = await until(probe, () => other.received !== '')
  await probe.stall()
  const isOverlapping = hurried.begun > 1
  if (isOverlapping) probe.note("respond got 'GET' while it was still working on 'SET'")
  disk.open()
  await hurried.expectBytes(isOverlapping ? oneAtATime : answers, '(reply to SET)(reply to GET)')
  oneAtATime(!isOverlapping, "hold 'GET' back until respond has finished with 'SET'")
  oneAtATime(isOtherServed, 'answer other connections meanwhile', "the other client's 'GET' had to wait for that 'SET'")
  for (const served of [hurried, other]) await leave(context, served)
}

async function checkClosing(context: Context<'3a.1'>): Promise<void> {
  const { probe, serve, answers, writesFirst, staysOpen } = context
  probe.begin(NAME, "a client sends 'QUIT'. respond yields 'OK', and calls socket.end() when asked for the next piece")
  const quitting = await serve(async function* (_, { socket }) {
    if (!socket.writable) return
    yield 'OK'
    socket.end()
  })
  quitting.client.write('QUIT')
  await quitting.expectBytes(writesFirst, 'OK')
  await probe.stall()
  probe.note("the client got 'OK', and sent another chunk minutes later")
  quitting.client.write('PING')
  const { socket } = quitting
  const isRead = await until(probe, () => socket.bytesRead - socket.readableLength === 'QUITPING'.length)
  staysOpen(isRead && !socket.destroyed, 'read that chunk, and leave the socket open', 'it had stopped reading')
  await leave(context, quitting)

  probe.begin(NAME, "a client sends 'GET', reads the reply, and closes the connection minutes later")
  const brief = await serve(async function* () {
    yield '(reply to GET)'
  })
  brief.client.write('GET')
  await brief.expectBytes(answers, '(reply to GET)')
  await probe.stall()
  staysOpen(!brief.socket.destroyed, 'keep reading, however long the client is idle', DESTROYED)
  staysOpen(brief.call.state === 'pending', 'resolve only once the client has left', 'the client was still connected')
  await leave(context, brief)
  await brief.expectResolved(staysOpen)
}

/** A stream between `respond` and the socket may read ahead only once the socket is full. */
async function checkQuitWhileFull(context: Context<'3a.1'>): Promise<void> {
  const { probe, serve, writesFirst } = context
  probe.begin(
    NAME,
    `${NOT_READING}, and then calls socket.end(), as for QUIT. Once the socket is full, the client reads`,
  )
  const served = await serve(async function* (_, self) {
    const { client, socket } = self
    let piecesWhenFull = 0
    const pieces = self.flood(LARGE_PIECE_BYTES, () => {
      if (socket.writableLength > LARGE_PIECE_BYTES || !client.isPaused()) piecesWhenFull++
      const isAllWritten = socket.bytesWritten === self.yielded.length
      if (!isAllWritten) probe.note('it asked for the next piece before it had written the previous one')
      return isAllWritten && piecesWhenFull < 2
    })
    for (const piece of pieces) yield piece // yield* would end the socket a microtask later than the server does
    socket.end()
  })
  served.client.pause().write('GET')
  await served.filled()
  served.client.resume()
  await served.expectAllPieces(writesFirst)
  await leave(context, served)
}

async function checkLongInput(context: Context<'3a.1'>): Promise<void> {
  const { probe, serve, answers } = context
  probe.begin(NAME, 'a client sends the numbers from 1 to 50,000 at once. respond yields each chunk back after 1 ms')
  const echo = await serve(async function* (chunk) {
    await probe.sleep(1)
    yield chunk
  })
  const numbers = range(1, 50_000).join(' ')
  echo.client.write(numbers)
  await echo.expectBytes(answers, numbers)
  await leave(context, echo)
}

async function awaitHalfClose(probe: Probe, client: Socket): Promise<void> {
  await until(probe, () => client.writableFinished) // on a busy machine, a real timer can overtake the FIN
  await probe.sleep(SETTLE_MS)
}

async function halfClosedAndFull({ probe, serve }: Context<'3b.3'>): Promise<ServedConnection> {
  const served = await serve(async function* (_, self) {
    // Twice, because even a paused client reads a little, which makes room again.
    for (let round = 0; round < 2; round++) {
      await probe.sleep(SETTLE_MS)
      yield* self.flood(SMALL_PIECE_BYTES, () => self.client.isPaused() && self.unsentBytes < 3 * SMALL_PIECE_BYTES)
    }
    yield 'last' // shows a destroyed socket, although the simulator still delivers the write in progress
  })
  served.client.pause().end('GET')
  await served.filled()
  await until(probe, () => served.ended > 0, 2 * SETTLE_MS)
  await probe.sleep(SETTLE_MS)
  return served
}

async function checkHalfClose(context: Context<'3b.3'>): Promise<void> {
  const { probe, serve, answersHalfClosed, ends } = context
  const expectEnd = async (served: ServedConnection) => {
    const hasEnded = await until(probe, () => served.client.readableEnded)
    ends(hasEnded, 'end the socket, because no reply is left to send', "the server's side stayed open")
    await served.expectResolved(ends)
  }

  for (const chunks of [['INCR'], ['INCR', 'GET'], []]) {
    const sends = chunks.map(show).join(' and then ') || 'nothing'
    probe.begin(NAME, `a client sends ${sends}, and closes its sending side before any reply is ready`)
    const served = await serve(async function* (chunk, { client }) {
      await awaitHalfClose(probe, client)
      yield `(reply to ${chunk})`
    })
    for (const chunk of chunks) {
      served.client.write(chunk)
      await until(probe, () => served.begun > 0)
    }
    served.client.end()
    await served.expectBytes(answersHalfClosed, chunks.map((chunk) => `(reply to ${chunk})`).join(''))
    await expectEnd(served)
  }

  probe.begin(NAME, "a client sends 'INCR', and closes its sending side. The reply takes minutes")
  const disk = gate()
  const patient = await serve(async function* () {
    await disk.opened
    yield '(reply to INCR)'
  })
  patient.client.end('INCR')
  await probe.stall()
  disk.open()
  await patient.expectBytes(answersHalfClosed, '(reply to INCR)')
  await expectEnd(patient)

  probe.begin(NAME, `${SLOW_CLIENT}. It begins to read minutes later`)
  const slow = await halfClosedAndFull(context)
  await probe.stall()
  slow.client.resume()
  await slow.expectAllPieces(answersHalfClosed)
  await expectEnd(slow)
}

async function checkBugs({ probe, serve, hidesNoBug }: Context<'3b.3'>): Promise<void> {
  for (const [isHalfClosed, code, pieces] of product([false, true], ['', 'ERR_INVALID_ARG_TYPE'], [[], ['OK']])) {
    const bug = Object.assign(new TypeError('a typo in the server'), code && { code })
    const sends = `a client sends a chunk${isHalfClosed ? ', and closes its sending side' : ''}`
    const throws = `throws a TypeError${code && ` with the code ${code}`}`
    probe.begin(NAME, `${sends}. respond ${pieces.length > 0 ? "yields 'OK', and then " : ''}${throws}`)
    const served = await serve(async function* (_, { client }) {
      if (isHalfClosed) await awaitHalfClose(probe, client)
      yield* pieces
      throw bug
    })
    served.client.write('INCR')
    if (isHalfClosed) served.client.end()
    const { error } = await served.outcome()
    if (served.socket.destroyed) probe.note(DESTROYED)
    hidesNoBug(error === bug, 'reject with that TypeError, because the connection had not failed')
  }
}

async function checkFailures(context: Context<'3b.3'>): Promise<void> {
  const { probe, serve, survivesReset } = context
  const expectSurvival = async (served: ServedConnection) => {
    await until(probe, () => served.socket.closed)
    await served.expectResolved(survivesReset)
    const seen = `the socket emitted 'error' (${served.unhandled?.message}) without a listener`
    survivesReset(served.unhandled === undefined, "listen for 'error' for as long as the socket exists", seen)
  }

  for (const [[ending, happen], isBusy] of product(FAILURES, [false, true])) {
    probe.begin(NAME, `${ending} while ${isBusy ? 'respond is working on a chunk' : 'no command is in progress'}`)
    const served = await serve(async function* (_, self) {
      happen(self)
      await probe.sleep(SETTLE_MS)
      yield* ['one', 'two']
    })
    if (isBusy) served.client.write('INCR')
    else happen(served)
    await expectSurvival(served)
  }
  probe.begin(NAME, `${SLOW_CLIENT}. It then resets the connection, while replies are still unsent`)
  const vanishing = await halfClosedAndFull(context)
  vanishing.client.resetAndDestroy()
  await expectSurvival(vanishing)
}

/** What ends one connection must not end another. */
async function checkNeighbour(context: Context<'3b.3'>): Promise<void> {
  const { probe, serve, ends, survivesReset } = context
  const closes: Ending = ['the client closes its sending side', ({ client }) => client.end()]
  for (const [[ending, happen], isOlder] of product([closes, RESET], [true, false])) {
    probe.begin(
      NAME,
      `two clients are connected. On the ${isOlder ? 'older' : 'newer'} connection, ${ending}. The other client is waiting for its reply to 'GET', and then sends 'GET' again`,
    )
    const disk = gate()
    async function* respond(): AsyncIterable<string> {
      await disk.opened
      yield 'OK'
    }
    const connect = (leaves: boolean) => serve(respond, leaves ? 'the client that leaves' : 'the other client')
    const [older, newer] = [await connect(isOlder), await connect(!isOlder)]
    const [leaving, staying] = isOlder ? [older, newer] : [newer, older]
    const demand = betweenCalls(happen === closes[1] ? ends : survivesReset)
    staying.client.write('GET')
    await until(probe, () => staying.begun > 0)
    happen(leaving)
    await leaving.expectResolved(demand)
    disk.open()
    await staying.expectBytes(demand, 'OK')
    staying.client.write('GET')
    await staying.expectBytes(demand, 'OKOK')
    demand(
      staying.call.state === 'pending',
      "keep the other client's promise pending, because that client is still connected",
    )
    staying.client.end()
    await staying.expectResolved(demand)
  }
}

/** The checks of a connection's loop. */
export const CONNECTION_CONTRACTS: readonly Contract[] = [
  contract('3a.1', { allowHalfOpen: false }, [checkOrder, checkClosing, checkQuitWhileFull, checkLongInput]),
  contract('3b.3', { allowHalfOpen: true }, [checkHalfClose, checkBugs, checkFailures, checkNeighbour]),
]
