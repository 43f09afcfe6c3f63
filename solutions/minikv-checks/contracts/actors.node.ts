/** The direct checks of `channel.ts` and `supervisor.ts`. Step 1b's own checks try many more orders of calls. */
import { isDeepStrictEqual } from 'node:util'
import type { Actor } from '#minikv/actor'
import type * as Channels from '#minikv/channel'
import type * as Supervisor from '#minikv/supervisor'
import { type Contract, contractsOf } from '#minikv-checks/contracts/contract'
import { product, range, subsets } from '#minikv-checks/contracts/inputs'
import { show } from '#minikv-checks/contracts/probe.node'

const RESTART_DELAY_MS = 100
const BATCHES = [1, 2, 3]

const channels = contractsOf<typeof Channels>('channel.ts')
const supervisor = contractsOf<typeof Supervisor>('supervisor.ts')

/** The checks of the mailbox, and of the loop that reads it. */
export const ACTOR_CONTRACTS: readonly Contract[] = [
  channels('1b.1', async (probe, { Channel }, { sends, takesAll, once }) => {
    for (const messages of [[1], [1, 2, 3], [undefined, 0, [1]]]) {
      probe.begin('Channel.send', `sends of ${show(messages)}, two receives, and then send(9)`)
      const channel = new Channel<unknown>(10)
      const sent = probe.watch(
        async () => void (await Promise.all(messages.map((each) => channel.send(each)))),
        'the sends',
      )
      await probe.sleep(0)
      sends(sent.state === 'resolved', 'a send has not resolved')
      probe.name = 'Channel.receive'
      const first = probe.watch(() => channel.receive(), 'receive')
      await probe.sleep(0)
      takesAll(isDeepStrictEqual(first.value, messages), `receive should return ${show(messages)} at once`)
      const second = probe.watch(() => channel.receive(), 'the second receive')
      await probe.sleep(0)
      once(!second.value?.length)
      takesAll(second.state === 'pending')
      probe.watch(() => channel.send(9), 'send(9)')
      await probe.sleep(0)
      once(isDeepStrictEqual(second.value, [9]), 'the second receive should return [ 9 ] at once')
      takesAll(isDeepStrictEqual(first.value, messages), 'the first array has changed')
    }
  }),

  channels('1b.2', async (probe, { Channel }, { bounded, waitsForRoom, inOrder }) => {
    for (const [capacity, count] of product([1, 2], range(0, 5))) {
      probe.begin('Channel.send', `capacity ${capacity}; sends of ${show(range(1, count))}, and then trySend(8)`)
      const channel = new Channel<number>(capacity)
      const expected = range(1, count)
      const sent = expected.map((each) => probe.watch(() => channel.send(each), `send(${each})`))
      await probe.sleep(0)
      waitsForRoom(sent.every(({ state }, at) => state === (at < capacity ? 'resolved' : 'pending')))
      probe.name = 'Channel.trySend'
      const isAdded = channel.trySend(8)
      waitsForRoom(isAdded === count < capacity, `trySend returned ${isAdded}`)
      expected.push(...(isAdded ? [8, 9] : [9]))
      probe.name = 'Channel.receive'
      for (let round = 0; expected.length > 0; round++) {
        const received = probe.watch(() => channel.receive(), 'receive')
        if (round === 0) sent.push(probe.watch(() => channel.send(9), 'a later send(9)'))
        await probe.sleep(0)
        const { value: batch = [] } = received
        bounded(batch.length >= 1 && batch.length <= capacity, `${show(expected)} had not been received`)
        inOrder(isDeepStrictEqual(batch, expected.splice(0, batch.length)))
      }
      waitsForRoom(
        sent.every(({ state }) => state === 'resolved'),
        'a send is still waiting',
      )
    }
  }),

  supervisor('4a.1', async (probe, { supervise }, { feeds, stopsFirst, skipsBatch, pauses, givesUp }) => {
    const cases = [
      ...subsets(BATCHES).map((failing) => ({ failing, fatal: '' })),
      ...['actor 1 starts', 'actor 1 stops', 'actor 2 starts'].map((fatal) => ({ failing: [1], fatal })),
    ]
    for (const { failing, fatal } of cases) {
      const waiting = [...BATCHES]
      const handled: number[] = []
      let [actors, stopped, idleSinceMs, pausedMs, isBusy] = [0, 0, 0, 0, false]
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
        givesUp(fatal === '' || id <= (fatal === 'actor 2 starts' ? 2 : 1), `actor ${id} starts`)
        stopsFirst(stopped === id - 1, `actor ${id} starts before actor ${id - 1} has stopped`)
        await work(`actor ${id} starts`)
        const isAboutRight = pausedMs >= RESTART_DELAY_MS / 2 && pausedMs <= 5 * RESTART_DELAY_MS
        pauses(id === 1 || isAboutRight, `the pause was ${Math.round(pausedMs)} ms`)
        let hasFailed = false
        const handle = async (messages: number[]) => {
          const [batch = 0] = messages
          const event = `actor ${id} handles ${show(messages)}`
          feeds(!isBusy, `${event} while it is busy`)
          stopsFirst(!hasFailed, event)
          skipsBatch(batch === handled.push(batch), event)
          hasFailed = failing.includes(batch)
          await work(event, hasFailed).finally(() => {
            pausedMs = 0
          })
        }
        return { handle, stop: () => work(`actor ${id} stops`).then(() => void stopped++) }
      }
      const receive = async (): Promise<number[]> => {
        if (waiting.length === BATCHES.length) await probe.sleep(20)
        feeds(actors > 0, 'it waited for a message first')
        return waiting.length > 0 ? waiting.splice(0, 1) : new Promise(() => {})
      }
      probe.life.stderr = ''
      probe.begin('supervise', 'a mailbox with the batches [ 1 ], [ 2 ] and [ 3 ]')
      const running = probe.watch(() => supervise({ receive }, start), 'supervise')
      await probe.sleep(30 * RESTART_DELAY_MS)
      if (fatal === '' && running.state === 'rejected') throw running.error
      givesUp(running.state === (fatal === '' ? 'pending' : 'rejected'), `its promise is ${running.state}`)
      if (fatal !== '') continue
      skipsBatch(handled.length === BATCHES.length, 'then nothing happened')
      pauses(actors > failing.length, 'no successor started')
      stopsFirst(
        failing.length === 0 || probe.life.stderr.includes('the disk is full'),
        "standard error lacks the error's message",
      )
    }
  }),
]
