/** The direct checks of `channel.ts` and `supervisor.ts`. Step 1b's own checks try many more orders of calls. */

import { isDeepStrictEqual } from 'node:util'
import type { Actor } from '#minikv/actor'
import type * as Channels from '#minikv/channel'
import type * as Supervisor from '#minikv/supervisor'
import { type Contract, contractsOf, type Demand, type Demands, type Mistake } from '#minikv-checks/contracts/contract'
import { product, range, subsets } from '#minikv-checks/contracts/inputs'
import { NOTHING, type Probe, show, type Watched } from '#minikv-checks/contracts/probe.node'
import { countOf, listOf, spanOf } from '#minikv-checks/contracts/wording'

const RESTART_DELAY_MS = 100
/** A pause may grow to about a second while one batch after another fails. */
const PAUSE_MS_MAX = { first: 5 * RESTART_DELAY_MS, repeated: 1_500 } as const
const BATCHES = [1, 2, 3]
/** More than a round limit on restarts, such as five or ten. */
const MANY_BATCHES = range(1, 12)
const LARGE_CAPACITY = 1_024

const OVERSLEEPS: Mistake = {
  fault: 'A receive kept waiting, although a message had been sent.',
  reason: "The store's owner would sleep with a command in its mailbox, and that client would get no reply.",
}

const QUITS: Mistake = {
  fault: 'The supervisor gave up after a failed batch.',
  reason: 'A rejection ends the process, so all messages in the mailbox are lost, although a new actor could start.',
}

const channels = contractsOf<typeof Channels>('channel.ts')
const supervisor = contractsOf<typeof Supervisor>('supervisor.ts')

/** Describes a receive without a result, about which the probe has noted nothing. */
function describeMissingBatch({ state, value }: Watched<unknown>, subject: string): string | undefined {
  if (state === 'pending') return `${subject} is still waiting`
  return state === 'resolved' && value === undefined ? `its result was ${NOTHING}` : undefined
}

function checkPause(pauses: Demand, pausedMs: number, failuresInARow: number): void {
  const pauseMsMax = failuresInARow > 1 ? PAUSE_MS_MAX.repeated : PAUSE_MS_MAX.first
  const isAboutRight = pausedMs >= RESTART_DELAY_MS / 2 && pausedMs <= pauseMsMax
  pauses(
    isAboutRight,
    `await a pause of about ${RESTART_DELAY_MS} ms before every restart`,
    `the pause was ${Math.round(pausedMs)} ms`,
  )
}

/** The actors fail at the batches `failing`, and at the event `fatal`. */
interface Plan {
  readonly batches: readonly number[]
  readonly failing: readonly number[]
  readonly fatal: string
}

interface FakeActors {
  start(): Promise<Actor<number>>
  receive(): Promise<number[]>
  countActors(): number
  readonly handled: readonly number[]
}

/** Returns a mailbox, and actors that check each call. */
function fakeActors(probe: Probe, demands: Demands<'4a.1'>, { batches, failing, fatal }: Plan): FakeActors {
  const { feeds, stopsFirst, skipsBatch, pauses, givesUp } = demands
  const waiting = [...batches]
  const handled: number[] = []
  let [actors, stopped, idleSinceMs, pausedMs, isBusy] = [0, 0, 0, 0, false]
  let failuresInARow = 0
  const work = async (event: string, fails = event === fatal) => {
    probe.note(fails ? `${event}, which fails` : event)
    pausedMs += performance.now() - idleSinceMs
    isBusy = true
    await probe.sleep(5)
    isBusy = false
    idleSinceMs = performance.now()
    if (fails) throw new Error('the disk is full')
  }
  const start = async (): Promise<Actor<number>> => {
    const id = ++actors
    givesUp(
      fatal === '' || id <= (fatal === 'actor 2 starts' ? 2 : 1),
      'reject with the error of start() or stop(), and start no further actor',
      `actor ${id} starts`,
      fatal === 'actor 1 stops'
        ? 'An actor that failed to stop may still be writing to the log, so a successor beside it could corrupt the file.'
        : undefined,
    )
    stopsFirst(
      stopped === id - 1,
      "call the failed actor's stop(), and await it before it calls start() again",
      `actor ${id} starts before actor ${id - 1} has stopped`,
    )
    await work(`actor ${id} starts`)
    if (id > 1) checkPause(pauses, pausedMs, failuresInARow)
    let hasFailed = false
    const handle = async (messages: number[]) => {
      const [batch = 0] = messages
      const event = `actor ${id} handles ${messages.length === 1 ? `batch ${batch}` : show(messages)}`
      feeds(!isBusy, 'await each call of the actor before it makes the next', `${event} while it is busy`)
      stopsFirst(!hasFailed, 'stop the failed actor, and give the next batch to a new one from start()', event)
      skipsBatch(
        batch === handled.push(batch),
        `hand over batch ${handled.length} next: each batch exactly once, even if it fails`,
        event,
      )
      hasFailed = failing.includes(batch)
      failuresInARow = hasFailed ? failuresInARow + 1 : 0
      await work(event, hasFailed).finally(() => {
        pausedMs = 0
      })
    }
    return { handle, stop: () => work(`actor ${id} stops`).then(() => void stopped++) }
  }
  const receive = async (): Promise<number[]> => {
    if (waiting.length === batches.length) await probe.sleep(20)
    feeds(
      actors > 0,
      'call start() before it waits for the mailbox',
      'it waited for a message first',
      'An idle server would not notice a damaged log, and a Raft node, which acts on its own timer, would not start at all.',
    )
    return waiting.length > 0 ? waiting.splice(0, 1) : new Promise(() => {})
  }
  return { start, receive, handled, countActors: () => actors }
}

/** A receive that a send has not woken either polls, or sleeps forever. */
async function failToWake(probe: Probe, receive: Watched<unknown>, takesAll: Demand, once: Demand): Promise<void> {
  await probe.sleep(2_000)
  probe.name = 'Channel.send'
  takesAll(
    receive.state !== 'pending',
    'wake the waiting receive, which then resolves to [ 9 ]',
    'the second receive is still waiting',
    OVERSLEEPS,
  )
  once(false, 'let send(9) itself wake the waiting receive, without a timer', 'that took until a timer had fired')
}

/** An actor that is slow has not failed, and may still write to the log. */
async function checkSlowBatch(probe: Probe, supervise: typeof Supervisor.supervise, feeds: Demand): Promise<void> {
  probe.begin('supervise', 'a mailbox with 2 batches, and an actor whose handle() takes minutes for the first')
  const slowBatch = probe.stall()
  let [actors, isBusy] = [0, false]
  const expectIdle = (event: string) =>
    feeds(
      !isBusy,
      'await handle(), however long it takes, because a slow actor has not failed',
      `${event} while actor 1 is still handling batch 1`,
    )
  const handle = async ([batch]: number[]) => {
    expectIdle(`it hands over batch ${batch}`)
    isBusy = true
    await slowBatch
    isBusy = false
  }
  const start = async (): Promise<Actor<number>> => {
    expectIdle(`actor ${++actors} starts`)
    return { handle, stop: async () => {} }
  }
  const batches = [[1], [2]]
  const receive = async () => batches.shift() ?? new Promise<never>(() => {})
  probe.watch(() => supervise({ receive }, start), 'supervise')
  await slowBatch
}

/** The supervisor may give up on an actor that is slow to stop, but must not start another beside it. */
async function checkSlowStop(probe: Probe, supervise: typeof Supervisor.supervise, stopsFirst: Demand): Promise<void> {
  probe.begin('supervise', 'an actor whose handle() rejects, and whose stop() then takes minutes')
  const forever = new Promise<never>(() => {})
  let actors = 0
  const start = async (): Promise<Actor<number>> => {
    stopsFirst(++actors === 1, 'await stop(), however long it takes', 'actor 2 starts before actor 1 has stopped')
    return { handle: () => Promise.reject(new Error('the disk is full')), stop: () => forever }
  }
  const batches = [[1]]
  probe.watch(() => supervise({ receive: async () => batches.pop() ?? forever }, start), 'supervise')
  await probe.stall()
}

/** The checks of the mailbox, and of the loop that reads it. */
export const ACTOR_CONTRACTS: readonly Contract[] = [
  channels('1b.1', async (probe, { Channel }, { sends, takesAll, once }) => {
    for (const messages of [[1], [1, 2, 3], [undefined, 0, [1]], range(1, LARGE_CAPACITY)]) {
      probe.begin(
        'Channel.send',
        `a channel gets the messages ${show(messages)}, with one send for each. Two receives follow in turn, and then send(9)`,
      )
      const channel = new Channel<unknown>(LARGE_CAPACITY)
      const sent = probe.watch(
        async () => void (await Promise.all(messages.map((each) => channel.send(each)))),
        'the sends',
      )
      await probe.sleep(0)
      sends(
        sent.state === 'resolved',
        'resolve each send at once, without waiting for a receiver',
        'a send has not resolved',
      )
      probe.name = 'Channel.receive'
      const first = probe.watch(() => channel.receive(), 'receive')
      await probe.sleep(0)
      takesAll(
        isDeepStrictEqual(first.value, messages),
        `resolve the first receive at once, to all buffered messages: ${show(messages)}`,
        describeMissingBatch(first, 'the first receive'),
        first.state === 'pending' ? OVERSLEEPS : undefined,
      )
      const second = probe.watch(() => channel.receive(), 'the second receive')
      await probe.sleep(0)
      once(!second.value?.length, 'remove the messages from the buffer when it returns them')
      takesAll(second.state === 'pending', 'keep the second receive waiting, because the buffer is empty')
      probe.watch(() => channel.send(9), 'send(9)')
      await probe.sleep(0)
      if (second.state === 'pending') await failToWake(probe, second, takesAll, once)
      once(
        isDeepStrictEqual(second.value, [9]),
        'resolve the waiting receive to [ 9 ]',
        describeMissingBatch(second, 'the second receive'),
      )
      takesAll(
        isDeepStrictEqual(first.value, messages),
        'return an array that it no longer uses as its buffer',
        'the first array has changed since it was returned',
      )
    }
    probe.begin('Channel.receive', "two channels, of which the first gets send('first'), and the second send('second')")
    const [one, other] = [new Channel<string>(2), new Channel<string>(2)]
    await one.send('first')
    await other.send('second')
    const { value } = await probe.outcome(() => other.receive())
    takesAll(
      isDeepStrictEqual(value, ['second']),
      "resolve the second channel's receive to [ 'second' ], so each instance needs a buffer of its own",
    )

    probe.begin('Channel.receive', 'a channel that stays empty for minutes')
    const idle = probe.watch(() => other.receive(), 'receive')
    await probe.stall()
    takesAll(idle.state === 'pending', 'keep the receive waiting until there is a message')
  }),

  channels('1b.2', async (probe, { Channel }, { bounded, waitsForRoom, inOrder }) => {
    for (const [capacity, count] of [...product([1, 2], range(0, 5)), [200, 500] as const]) {
      probe.begin(
        'Channel.send',
        `a channel of capacity ${capacity} gets ${spanOf(1, count, 'message', 'messages')} by send, and then trySend(${count + 1}). Receives follow, and send(${count + 2}) directly after the first of them`,
      )
      const channel = new Channel<number>(capacity)
      const expected = range(1, count)
      const sent = expected.map((each) => probe.watch(() => channel.send(each), `send(${each})`))
      await probe.sleep(0)
      waitsForRoom(
        sent.every(({ state }, at) => state === (at < capacity ? 'resolved' : 'pending')),
        `resolve exactly ${countOf(Math.min(capacity, count), 'send')} before the first receive, and keep any later one waiting for room`,
      )
      probe.name = 'Channel.trySend'
      const isAdded = channel.trySend(count + 1)
      waitsForRoom(
        isAdded === count < capacity,
        `return ${count < capacity} from trySend, because the buffer ${count < capacity ? 'has room' : 'is full'}`,
        `trySend returned ${isAdded}`,
      )
      expected.push(...(isAdded ? [count + 1, count + 2] : [count + 2]))
      probe.name = 'Channel.receive'
      for (let round = 0; expected.length > 0; round++) {
        const received = probe.watch(() => channel.receive(), 'receive')
        if (round === 0) sent.push(probe.watch(() => channel.send(count + 2), `send(${count + 2})`))
        await probe.sleep(0)
        const { value: batch = [] } = received
        bounded(
          batch.length >= 1 && batch.length <= capacity,
          () =>
            `resolve this receive to ${show(expected.slice(0, capacity))}. ${batch.length > capacity ? 'The buffer must never exceed the capacity, so a receive may admit only as many waiting senders as there are free places' : 'Every message must reach the buffer once there is room, and wake a waiting receiver'}`,
          describeMissingBatch(received, 'the latest receive'),
          batch.length === 0
            ? "The store's owner would never get these commands, so their clients would wait forever."
            : undefined,
        )
        const oldest = expected.splice(0, batch.length)
        inOrder(
          isDeepStrictEqual(batch, oldest),
          () =>
            `resolve this receive to ${show(oldest)}. When a receive makes room, the senders that have waited longest must get it before any other code runs`,
        )
      }
      waitsForRoom(
        sent.every(({ state }) => state === 'resolved'),
        'resolve a waiting send when its message enters the buffer',
        'all messages were received, but a send is still waiting',
      )
    }

    probe.begin('Channel.send', 'a channel of capacity 1 gets two messages by send, and no receive for minutes')
    const full = new Channel<number>(1)
    await full.send(1)
    const waiting = probe.watch(() => full.send(2), 'send(2)')
    await probe.stall()
    waitsForRoom(waiting.state === 'pending', 'keep send(2) waiting until there is room')
  }),

  supervisor('4a.1', async (probe, { supervise }, demands) => {
    const { feeds, stopsFirst, skipsBatch, pauses, givesUp } = demands
    const fatalEvents = ['actor 1 starts', 'actor 1 stops', 'actor 2 starts']
    const plans: readonly Plan[] = [
      ...subsets(BATCHES).map((failing) => ({ batches: BATCHES, failing, fatal: '' })),
      ...fatalEvents.map((fatal) => ({ batches: BATCHES, failing: [1], fatal })),
      { batches: MANY_BATCHES, failing: MANY_BATCHES, fatal: '' },
    ]
    for (const plan of plans) {
      const { batches, failing, fatal } = plan
      const { start, receive, handled, countActors } = fakeActors(probe, demands, plan)
      const some = failing.length === batches.length ? 'all of them' : `batch ${listOf(failing)}`
      probe.life.stderr = ''
      probe.begin(
        'supervise',
        `a mailbox with ${batches.length} batches, and actors whose handle() rejects for ${failing.length === 0 ? 'none of them' : some}${fatal && `. There is also an error when ${fatal}`}`,
      )
      const running = probe.watch(() => supervise({ receive }, start), 'supervise')
      await probe.sleep(batches.length * (PAUSE_MS_MAX.repeated + RESTART_DELAY_MS))
      if (fatal === '' && failing.length === 0 && running.state === 'rejected') throw running.error
      skipsBatch(
        fatal !== '' || running.state !== 'rejected',
        'catch every error of handle(), replace the actor, and continue with the next batch, however many have failed',
        undefined,
        QUITS,
      )
      givesUp(
        running.state === (fatal === '' ? 'pending' : 'rejected'),
        fatal === ''
          ? 'keep waiting for batches forever'
          : 'reject with the error of start() or stop(), without catching it',
        `its promise is ${running.state}`,
      )
      if (fatal !== '') continue
      skipsBatch(
        handled.length === batches.length,
        `continue with batch ${handled.length + 1}`,
        'then nothing happened',
      )
      pauses(
        countActors() > failing.length,
        'start a successor after the pause, even if the mailbox is empty',
        'no successor started',
      )
      stopsFirst(
        failing.length === 0 || probe.life.stderr.includes('the disk is full'),
        'print the error that it caught, with console.error',
        "standard error lacks the error's message",
        'The service would keep restarting, and the operator could not see that the disk is full.',
      )
    }
    await checkSlowBatch(probe, supervise, feeds)
    await checkSlowStop(probe, supervise, stopsFirst)
  }),
]
