/** The direct check of `shutdown.ts`: connections in every state, and clients that leave or stay. */
import type * as Stopping from '#minikv/shutdown'
import { type Contract, contractsOf, type Demand, type Demands } from '#minikv-checks/contracts/contract'
import { fieldsOf } from '#minikv-checks/contracts/fields.node'
import { range, sequences } from '#minikv-checks/contracts/inputs'
import { Loopback, type Pair, SETTLE_MS, until } from '#minikv-checks/contracts/loopback.node'
import type { Probe, Watched } from '#minikv-checks/contracts/probe.node'

const NAME = 'Shutdown.stop'
/** What counts as 5 s. */
const DEADLINE_MS = { least: 4_500, most: 5_500 } as const
/** What counts as at once, after the last connection has closed. */
const DELAY_MS_MAX = 300
const STATES = ['idle', 'busy', 'idle again after a command'] as const

type State = (typeof STATES)[number]

interface Connection extends Pair {
  readonly name: string
  readonly state: State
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
function fateOf({ socket }: Connection): string {
  if (!socket.writableEnded) return socket.destroyed ? 'destroyed' : 'left open'
  return socket.timeout ? 'hung up' : 'ended without hangUp'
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
      const connection = { ...(await loopback.pair()), state, name: `connection ${connections.length + 1}` }
      const { socket } = connection
      connections.push(connection)
      socket
        .resume()
        .on('end', () => socket.end())
        .on('close', () => shutdown.onClose(socket))
      shutdown.onIdle(socket)
      if (state !== 'idle') shutdown.onBusy(socket)
      if (state === 'idle again after a command') shutdown.onIdle(socket)
      refuses(socket.writable, 'close no connection before stop is called', `it closed ${connection.name} before stop`)
    }
    const stop = async () => {
      const stopping = probe.watch(() => shutdown.stop(loopback.listener), 'stop')
      await probe.sleep(0)
      refuses(!loopback.listener.listening, 'close the listener at once', 'the listener still accepted connections')
      return stopping
    }
    await run(connections, stop, shutdown)
  })
}

async function checkDraining(context: Context): Promise<void> {
  const { probe, refuses, finishes, waits } = context
  for (const states of [...sequences(STATES, 1, 2), [], range(1, 7).flatMap(() => STATES)]) {
    const each =
      states.map((state, at) => `connection ${at + 1} is ${state}`).join(', and ') || 'no client is connected'
    probe.begin(
      NAME,
      `stop is called while ${states.length > 2 ? `${states.length} connections are open, and every third is busy` : each}`,
    )
    await withServer(context, states, async (connections, stop, shutdown) => {
      const stopping = await stop()
      for (const idle of connections.filter(({ state }) => state !== 'busy')) expectFate(refuses, idle, 'hung up')
      for (const busy of connections.filter(({ state }) => state === 'busy')) {
        await probe.sleep(SETTLE_MS)
        expectFate(finishes, busy, 'left open')
        waits(stopping.state === 'pending', `keep waiting, because ${busy.name} has not had its reply`)
        probe.name = 'Shutdown.onIdle'
        probe.note(`after stop, ${busy.name} finished its command, and the server called onIdle`)
        shutdown.onIdle(busy.socket)
        await probe.sleep(0)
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
  const { probe, forgets } = context
  for (const state of ['idle', 'busy'] as const) {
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

/** The check of `Shutdown`. */
export const SHUTDOWN_CONTRACT: Contract = contractsOf<typeof Stopping>('shutdown.ts')(
  '6c',
  async (probe, module, demands) => {
    for (const check of [checkDraining, checkLeaving, checkDeadline]) await check({ ...demands, probe, module })
  },
)
