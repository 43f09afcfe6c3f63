/** The direct check of `shutdown.ts`: connections in every state, and clients that leave or stay. */
import type * as Stopping from '#minikv/shutdown'
import { USE_MONOTONIC_CLOCK, WRONG_CLOCK } from '#minikv-checks/contracts/clock-mistake'
import { type Contract, contractsOf, type Demand, type Demands } from '#minikv-checks/contracts/contract'
import { fieldsOf } from '#minikv-checks/contracts/fields.node'
import { product, range, sequences } from '#minikv-checks/contracts/inputs'
import { Loopback, type Pair, SETTLE_MS, until } from '#minikv-checks/contracts/loopback.node'
import type { Probe, Watched } from '#minikv-checks/contracts/probe.node'
import { betweenInstances } from '#minikv-checks/contracts/shared-state.node'

const NAME = 'Shutdown.stop'
/** What counts as 5 s. */
const DEADLINE_MS = { least: 4_500, most: 5_500 } as const
/** What counts as at once, after the last connection has closed. */
const DELAY_MS_MAX = 300
const JUMP_AT_MS = 1_000
const STATES = ['idle', 'busy', 'idle again after two commands'] as const
/** The server ends the socket after its reply to QUIT, and the client may keep its own side open. */
const QUIT_STATES = ['idle after QUIT', 'busy with QUIT'] as const

/** A closed connection was busy until it closed. */
type State = (typeof STATES)[number] | (typeof QUIT_STATES)[number] | 'closed'

interface Connection extends Pair {
  readonly name: string
  readonly state: State
  hasTimeout: boolean
}

/** Whether `value` is the target, or a collection or plain object that contains it. */
function contains(value: unknown, target: object, depth = 4): boolean {
  if (value === target) return true
  if (depth === 0 || typeof value !== 'object' || value === null) return false
  const isCollection = Array.isArray(value) || value instanceof Set || value instanceof Map
  const parts = isCollection ? [...value] : value.constructor === Object ? Object.values(value) : []
  return parts.some((part) => contains(part, target, depth - 1))
}

type Context = Demands<'6c'> & { readonly probe: Probe; readonly module: typeof Stopping }
type Case = (
  connections: Connection[],
  stop: () => Promise<Watched<void>>,
  shutdown: Stopping.Shutdown,
) => Promise<void>

/** Only `hangUp` both ends a socket and limits the wait for its client. */
function fateOf({ socket, state, hasTimeout }: Connection): string {
  if (!socket.writableEnded) return socket.destroyed ? 'destroyed' : 'left open'
  if (hasTimeout) return 'hung up'
  return isQuitting(state) ? 'not passed to hangUp, although QUIT ends only the sending side' : 'ended without hangUp'
}

function isQuitting(state: State): boolean {
  return QUIT_STATES.some((each) => each === state)
}

/** Ends a busy connection's command, as the given server does. */
function finishCommand(shutdown: Stopping.Shutdown, { socket, state }: Connection): void {
  if (isQuitting(state)) socket.end()
  shutdown.onIdle(socket)
}

/** Watches the calls of `setTimeout`, because a destroyed socket keeps no trace of them. */
function connectionOf(pair: Pair, state: State, name: string): Connection {
  const connection = { ...pair, state, name, hasTimeout: false }
  const setIdleTimeout = pair.socket.setTimeout.bind(pair.socket)
  pair.socket.setTimeout = (timeoutMs, onTimeout) => {
    connection.hasTimeout = timeoutMs > 0
    return setIdleTimeout(timeoutMs, onTimeout)
  }
  return connection
}

/** Lets the reader's code react, and then `hangUp`, which sets its timeout only when `end` calls back. */
async function settle(probe: Probe, connections: readonly Connection[]): Promise<void> {
  await probe.sleep(0)
  await until(probe, () =>
    connections.every(({ socket }) => socket.writable || socket.writableFinished || socket.closed),
  )
}

function expectFate(demand: Demand, connection: Connection, fate: 'hung up' | 'left open'): void {
  const { name } = connection
  const expected =
    fate === 'hung up'
      ? `call hangUp for ${name}, because it is idle and the server is stopping`
      : `leave ${name} open, because it is still busy`
  demand(fateOf(connection) === fate, expected, `${name} was ${fateOf(connection)}`)
}

async function expectEnd(
  { probe, waits }: Context,
  connections: readonly Connection[],
  stopping: Watched<void>,
): Promise<void> {
  await until(probe, () => connections.every(({ socket }) => socket.closed))
  if (!(await until(probe, () => stopping.state !== 'pending', DELAY_MS_MAX)))
    probe.note(`stop was still waiting after ${DELAY_MS_MAX} ms without any connection`)
  waits(stopping.state === 'resolved', 'resolve, because no connection is open')
}

/** Acts as the given server, with one connection for each state. */
function withServer({ probe, module, refuses }: Context, states: readonly State[], run: Case): Promise<void> {
  return Loopback.run({ allowHalfOpen: true }, async (loopback) => {
    const shutdown = new module.Shutdown()
    const connections: Connection[] = []
    for (const state of states) {
      const connection = connectionOf(await loopback.pair(), state, `connection ${connections.length + 1}`)
      const { socket } = connection
      connections.push(connection)
      socket
        .resume()
        .on('end', () => socket.end())
        .on('close', () => shutdown.onClose(socket))
      shutdown.onIdle(socket)
      if (state !== 'idle') shutdown.onBusy(socket)
      if (state === 'idle again after two commands') {
        shutdown.onIdle(socket)
        shutdown.onBusy(socket)
        shutdown.onIdle(socket)
      }
      refuses(socket.writable, 'close no connection before stop is called', `it closed ${connection.name} before stop`)
      if (state === 'idle after QUIT') finishCommand(shutdown, connection)
      if (state === 'closed') await new Promise((resolve) => socket.destroy().once('close', resolve))
    }
    const stop = async () => {
      const stopping = probe.watch(() => shutdown.stop(loopback.listener), 'stop')
      await settle(probe, connections)
      refuses(!loopback.listener.listening, 'close the listener at once', 'the listener still accepted connections')
      return stopping
    }
    await run(connections, stop, shutdown)
  })
}

/** Every case has a new instance. So this one comes first, and names the state that would carry over to the next. */
function checkNewInstance({ probe, module, refuses }: Context): Promise<void> {
  probe.begin('Shutdown.onIdle', 'stop is called on one Shutdown. A second, new Shutdown then gets an idle connection')
  return Loopback.run({ allowHalfOpen: true }, async (loopback) => {
    const [earlier, later] = [await loopback.pair(), await loopback.pair()]
    const staysOpen = async (shutdown: Stopping.Shutdown, { socket }: Pair) => {
      shutdown.onIdle(socket)
      const isOpen = socket.writable
      await new Promise((resolve) => socket.destroy().once('close', resolve))
      shutdown.onClose(socket)
      return isOpen
    }
    const first = new module.Shutdown()
    if (!(await staysOpen(first, earlier))) return // the next case explains that
    const stopping = probe.watch(() => first.stop(loopback.listener), "the first one's stop")
    await probe.sleep(0)
    const reason =
      'A server has only one Shutdown, but this check creates a new one for each case, which must not begin in the state of the last.'
    betweenInstances(refuses, reason)(
      await staysOpen(new module.Shutdown(), later),
      'leave that connection open, because the second Shutdown is not stopping',
      'the second Shutdown closed its connection',
    )
    await until(probe, () => stopping.state !== 'pending', DELAY_MS_MAX)
  })
}

async function checkDraining(context: Context): Promise<void> {
  const { probe, refuses, finishes, waits } = context
  const cases: readonly (readonly State[])[] = [
    ...sequences(STATES, 1, 2),
    [],
    ...sequences(QUIT_STATES, 1),
    range(1, 7).flatMap(() => STATES),
  ]
  for (const states of cases) {
    const each =
      states.map((state, at) => `connection ${at + 1} is ${state}`).join(', and ') || 'no client is connected'
    probe.begin(
      NAME,
      `stop is called while ${states.length > 2 ? `${states.length} connections are open, and every third is busy` : each}`,
    )
    await withServer(context, states, async (connections, stop, shutdown) => {
      const stopping = await stop()
      for (const idle of connections.filter(({ state }) => state.startsWith('idle')))
        expectFate(refuses, idle, 'hung up')
      for (const busy of connections.filter(({ state }) => state.startsWith('busy'))) {
        await probe.sleep(SETTLE_MS)
        expectFate(finishes, busy, 'left open')
        waits(stopping.state === 'pending', `keep waiting, because ${busy.name} has not had its reply`)
        probe.name = 'Shutdown.onIdle'
        probe.note(`after stop, ${busy.name} finished its command, and the server called onIdle`)
        finishCommand(shutdown, busy)
        await settle(probe, [busy])
        expectFate(finishes, busy, 'hung up')
        probe.name = NAME
      }
      for (const { client, socket, name } of connections) {
        waits(
          socket.destroyed || stopping.state === 'pending',
          `keep waiting until ${name} has closed, because replies may still be on their way`,
        )
        client.end()
        await until(probe, () => socket.closed)
      }
      await expectEnd(context, connections, stopping)
    })
  }
}

async function checkLeaving(context: Context): Promise<void> {
  const { probe, refuses, forgets } = context
  for (const state of STATES) {
    probe.begin(NAME, `stop is called while a connection is ${state}. Its client then resets it`)
    await withServer(context, [state], async (connections, stop) => {
      const stopping = await stop()
      for (const { client } of connections) client.resetAndDestroy()
      await expectEnd(context, connections, stopping)
    })

    probe.begin('Shutdown.onClose', `a connection closes while it is ${state}. Later, stop is called`)
    await withServer(context, [state], async (connections, stop, shutdown) => {
      for (const { socket } of connections) {
        await new Promise((resolve) => socket.destroy().once('close', resolve))
        await probe.sleep(0)
        forgets(
          !contains(fieldsOf(shutdown), socket),
          'remove that socket from its fields',
          'a field still held the socket after onClose',
        )
      }
      probe.name = NAME
      await expectEnd(context, connections, await stop())
    })
  }

  probe.begin(NAME, 'connection 1 is idle, and connection 2 closes while it is busy. Later, stop is called')
  await withServer(context, ['idle', 'closed'], async (connections, stop) => {
    const [idle] = connections as [Connection, Connection] // one for each state
    const stopping = await stop()
    expectFate(refuses, idle, 'hung up')
    idle.client.end()
    await expectEnd(context, connections, stopping)
  })
}

/** The end of one connection, before or after the call of `stop`, must not end the wait for another. */
async function checkRemaining(context: Context): Promise<void> {
  const { probe, finishes, waits } = context
  for (const [state, leaves] of [
    ...product(['idle', 'busy'] as const, ['resets', 'closes']),
    ['closed', ''] as const,
  ]) {
    probe.begin(
      NAME,
      state === 'closed'
        ? 'connection 1 closes, and then connection 2 opens. While that is busy, stop is called'
        : `stop is called while connection 1 is ${state}, and connection 2 is busy. The client of connection 1 then ${leaves} it`,
    )
    await withServer(context, [state, 'busy'], async (connections, stop, shutdown) => {
      const [leaving, remaining] = connections as [Connection, Connection] // one for each state
      const stopping = await stop()
      if (leaves === 'resets') leaving.client.resetAndDestroy()
      else leaving.client.end()
      await until(probe, () => leaving.socket.closed)
      await probe.sleep(SETTLE_MS)
      const advice = leaves === 'resets' ? ". once(socket, 'close') rejects if that socket emits 'error'" : ''
      waits(stopping.state === 'pending', `keep waiting, because ${remaining.name} has not had its reply${advice}`)
      expectFate(finishes, remaining, 'left open')
      shutdown.onIdle(remaining.socket)
      remaining.client.end()
      await expectEnd(context, connections, stopping)
    })
  }
}

async function checkLateStop(context: Context): Promise<void> {
  const { probe, refuses, givesUp } = context
  probe.begin(NAME, 'connection 1 is idle, and connection 2 is busy. Minutes later, stop is called')
  await withServer(context, ['idle', 'busy'], async (connections, stop) => {
    await probe.stall()
    for (const { socket, name } of connections)
      refuses(
        socket.writable,
        'close no connection before stop is called',
        `it closed ${name} before stop`,
        'A client keeps its connection for its next command, which would then fail on a healthy server.',
      )
    const stopping = await stop()
    await probe.sleep(SETTLE_MS)
    givesUp(
      stopping.state === 'pending',
      'count the 5 s from the call of stop',
      'that was at once',
      'The process exits then, so a command that is in progress would get no reply.',
    )
    for (const { client } of connections) client.end()
    await expectEnd(context, connections, stopping)
  })
}

async function checkDeadline(context: Context): Promise<void> {
  const { probe, finishes, givesUp } = context
  probe.begin(
    NAME,
    'stop is called while two connections are busy. Connection 1 becomes idle after 4.5 s, and connection 2 never does',
  )
  await withServer(context, ['busy', 'busy'], async (connections, stop, shutdown) => {
    const [soon, late] = [probe.sleep(DEADLINE_MS.least), probe.sleep(DEADLINE_MS.most)]
    const stopping = await stop()
    await soon
    givesUp(stopping.state === 'pending', 'wait for 5 s, because a command may still finish', 'that was within 4.5 s')
    for (const connection of connections) expectFate(finishes, connection, 'left open')
    for (const { socket } of connections.slice(0, 1)) shutdown.onIdle(socket)
    await late
    if (stopping.state === 'pending') probe.note('stop was still waiting after 5.5 s')
    givesUp(stopping.state === 'resolved', 'resolve 5 s after the call')
  })
}

/** `hangUp` closes a connection only once its client is silent, so an idle one can outlast the deadline too. */
async function checkTalkativeClient(context: Context): Promise<void> {
  const { probe, givesUp } = context
  probe.begin(NAME, 'stop is called while a connection is idle. Its client ignores the hang-up, and keeps sending')
  await withServer(context, ['idle'], async (connections, stop) => {
    const [{ client }] = connections as [Connection] // one for each state
    let isLate = false
    void probe.sleep(DEADLINE_MS.most).then(() => {
      isLate = true
    })
    const stopping = await stop()
    while (stopping.state === 'pending' && !isLate) {
      client.write('PING')
      await probe.sleep(2 * SETTLE_MS)
    }
    if (stopping.state === 'pending') probe.note('stop was still waiting after 5.5 s')
    givesUp(
      stopping.state === 'resolved',
      'resolve 5 s after the call, although hangUp is still waiting for that client',
    )
  })
}

/** Comes last, so that only the choice of the clock can fail it. */
async function checkClockJump(context: Context): Promise<void> {
  const { probe, givesUp } = context
  probe.begin(
    NAME,
    `stop is called while a connection is busy; ${JUMP_AT_MS} ms later, the system clock is set an hour ahead`,
  )
  await withServer(context, ['busy'], async (connections, stop) => {
    const soon = probe.sleep(DEADLINE_MS.least)
    const [stopping] = await Promise.all([stop(), probe.jumpClockAfter(JUMP_AT_MS)])
    await soon
    givesUp(
      stopping.state === 'pending',
      `still wait for 5 s, so it must ${USE_MONOTONIC_CLOCK}`,
      'that was within 4.5 s',
      WRONG_CLOCK,
    )
    for (const { client } of connections) client.end()
    await expectEnd(context, connections, stopping)
  })
}

/** The check of `Shutdown`. */
export const SHUTDOWN_CONTRACT: Contract = contractsOf<typeof Stopping>('shutdown.ts')(
  '6c',
  async (probe, module, demands) => {
    for (const check of [
      checkNewInstance,
      checkDraining,
      checkLeaving,
      checkRemaining,
      checkDeadline,
      checkTalkativeClient,
      checkLateStop,
      checkClockJump,
    ])
      await check({ ...demands, probe, module })
  },
)
