/**
 * Chapter 1 demo: state owned by one task behind a channel, backpressure, 10,000 sleeping tasks, a failure in a task
 * group, graceful shutdown, and two hosts on a lossy network.
 */
import { Channel } from '#message-passing/channel'
import { sleep } from '#message-passing/clock'
import { aborted } from '#message-passing/operation'
import { Random } from '#message-passing/random'
import { select } from '#message-passing/select'
import { TaskGroup } from '#message-passing/task-group'
import { runIfMain } from '../commands/run-if-main.ts'
import { type DemoContext, heading, wholeNumber } from '../demo-context.ts'
import { legend, suggest } from '../demo-scenes.ts'
import { playRung, rungNames } from './ladder/play.ts'

/** The demo's command-line flags and their defaults. */
export const flags = {
  capacity: 'capacity of the channel in part 2 (default: 8)',
  play: `run one example program instead of the demo: ${rungNames.join(', ')}`,
} as const

/** Runs each part of the demo in order. */
export async function demo(context: DemoContext): Promise<void> {
  if (context.options.play !== undefined) return playRung(context, String(context.options.play))
  await boxOffice(context)
  await backpressure(context)
  await sleepers(context)
  await failure(context)
  await gracefulStop(context)
  heading(context, '6. Two hosts, and a network that loses one message in five')
  legend(context, 'Time runs downward. ● is an event, an arrow is a message, and × is a loss.')
  await playRung(context, 'echo')
  suggest(context, '01-message-passing', {
    'npm run chapter 1 -- --capacity 1000': 'older messages, same throughput',
    'npm run chapter 1 -- --seed 7': 'different timing and order',
    'npm run chapter 1 -- --play broadcast': 'spread values among 25 hosts',
  })
}

/** Shows a check-then-act race on a shared variable, then the fix: a single task owns the state. */
async function boxOffice(context: DemoContext): Promise<void> {
  heading(context, '1. One seat, three customers')
  legend(
    context,
    'A booking checks for a free seat, and then waits 200 ms for the payment.',
    'First the bookings share a variable. Then one task owns the seat.',
  )
  let seats = 1
  const bookShared = async (customer: string) => {
    if (seats === 0) return context.print(`   shared variable  ${customer}: sold out`)
    await sleep(context.clock, 200)
    seats -= 1
    context.print(`   shared variable  ${customer}: booked, ${seats} left`)
  }
  await Promise.all(['Ada', 'Grace', 'Edsger'].map(bookShared))

  const requests = new Channel<string>(10)
  await using group = new TaskGroup(context.clock)
  group.spawn('box office', async () => {
    let seatsOwned = 1
    for await (const customer of requests) {
      if (seatsOwned > 0) await sleep(context.clock, 200)
      const answer = seatsOwned > 0 ? `booked, ${--seatsOwned} left` : 'sold out'
      context.print(`   one owner        ${customer}: ${answer}`)
    }
  })
  for (const customer of ['Ada', 'Grace', 'Edsger']) await requests.send(customer)
  requests.close()
  await group.join()
}

/** Five producers that together are faster than the one consumer. */
async function backpressure(context: DemoContext): Promise<void> {
  const capacity = wholeNumber(context.options, 'capacity', 8)
  heading(context, `2. Five producers, one consumer, channel capacity ${capacity}`)
  legend(
    context,
    'Every 20th message is shown, with the channel (# is a full slot, . a free one),',
    'the number of producers that wait for a slot, and the time since it was sent.',
  )
  const { clock } = context
  const random = new Random(context.seed)
  const inbox = new Channel<{ readonly text: string; readonly sentAtMs: number }>(capacity)
  let waitingSenders = 0
  await using group = new TaskGroup(clock)
  await using producers = new TaskGroup(clock)
  for (let producer = 1; producer <= 5; producer++) {
    producers.spawn(`producer ${producer}`, async (signal) => {
      for (let n = 1; n <= 20; n++) {
        await sleep(clock, random.integer(20, 60), signal)
        waitingSenders += 1
        await inbox.send({ text: `Message #${n} from producer ${producer}`, sentAtMs: clock.now() }, signal)
        waitingSenders -= 1
      }
    })
  }
  group.spawn('consumer', async () => {
    let received = 0
    for await (const { text, sentAtMs } of inbox) {
      await sleep(clock, 30)
      received += 1
      if (received % 20 > 0) continue
      const buffer =
        inbox.size <= 20 ? '#'.repeat(inbox.size).padEnd(Math.min(capacity, 20), '.') : `${inbox.size} messages`
      const ageMs = String(Math.round(clock.now() - sentAtMs)).padStart(4)
      context.print(`   [${buffer}] ${waitingSenders} waiting  ${ageMs} ms old  ${text}`)
    }
    context.print(`   received ${received} of 100`)
  })
  await producers.join()
  inbox.close()
  await group.join()
}

/** Shows that a sleeping task costs a timer and a promise, not a thread. */
async function sleepers(context: DemoContext): Promise<void> {
  heading(context, '3. Ten thousand tasks that sleep for two seconds')
  const startMs = context.clock.now()
  let awake = 0
  await using group = new TaskGroup(context.clock)
  for (let task = 1; task <= 10_000; task++) {
    group.spawn(`sleeper ${task}`, async (signal) => {
      await sleep(context.clock, 2_000, signal)
      awake += 1
    })
  }
  context.print(`   ${group.size} asleep`)
  await group.join()
  context.print(`   ${awake} awake, ${((context.clock.now() - startMs) / 1_000).toFixed(1)} s later`)
}

/** Shows that the first failure cancels the other tasks, and that no task outlives the group. */
async function failure(context: DemoContext): Promise<void> {
  heading(context, '4. One of three fetches fails')
  legend(context, 'prices takes 100 ms, stock fails after 300 ms, and reviews takes 5000 ms.')
  const { clock } = context
  const fetchPage = (page: string, delayMs: number, broken: boolean) => async (signal: AbortSignal) => {
    try {
      await sleep(clock, delayMs, signal)
    } catch (error) {
      context.print(`   ${page}: cancelled ${sinceStart()}`)
      throw error
    }
    if (broken) throw new Error('connection reset')
    context.print(`   ${page}: done ${sinceStart()}`)
  }
  const startMs = clock.now()
  const sinceStart = () => `after ${Math.round(clock.now() - startMs)} ms`
  try {
    await using group = new TaskGroup(clock)
    group.spawn('prices', fetchPage('prices', 100, false))
    group.spawn('stock', fetchPage('stock', 300, true))
    group.spawn('reviews', fetchPage('reviews', 5_000, false))
    await group.join()
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error)
    context.print(`   reported ${sinceStart()}: ${message}`)
  }
}

/** Shows graceful shutdown: the workers finish every accepted job before they stop. */
async function gracefulStop(context: DemoContext): Promise<void> {
  heading(context, '5. Graceful shutdown')
  legend(context, 'One task, the intake, accepts jobs and sends them to three workers.')
  const { clock } = context
  const random = new Random(context.seed + 1)
  const jobs = new Channel<number>(4)
  const stop = new AbortController()
  let accepted = 0
  let done = 0
  await using group = new TaskGroup(clock, { deadlineMs: 10_000 })
  group.spawn('intake', async (signal) => {
    for (let job = 1; ; job++) {
      await sleep(clock, 15, signal)
      const first = await select({ stop: aborted(stop.signal), sent: jobs.sending(job) })
      if (first.name === 'stop') break
      accepted += 1
    }
    context.print(`   intake closed: ${accepted} jobs accepted, ${jobs.size} of them waiting`)
    jobs.close()
  })
  for (const worker of ['A', 'B', 'C']) {
    group.spawn(`worker ${worker}`, async () => {
      for await (const _ of jobs) {
        await sleep(clock, random.integer(40, 80))
        done += 1
      }
      context.print(`   worker ${worker} stopped`)
    })
  }
  await sleep(clock, 1_000)
  context.print('   the shutdown begins')
  stop.abort()
  await group.join()
  context.print(`   ${done} of ${accepted} accepted jobs done`)
}

runIfMain(1, import.meta.url)
