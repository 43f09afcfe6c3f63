/**
 * Chapter 8 demo. A server pauses, and a closed-loop load test barely shows the latency that its customers see. Then a
 * disk stalls, and the latency breakdown of a put points to that disk.
 */
import { sleep } from '#message-passing/clock'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { boundsThrough, Histogram } from '#observability/histogram'
import { type Part, partsOf } from '#observability/marks'
import { LogProgressRecorder } from '#observability/slow-log/log-progress'
import type { Message, ServerId } from '#raft/core/messages'
import { Cluster } from '#raft/simulated/cluster'
import { hangingDisk } from '#raft/simulated/hanging-disk'
import { runIfMain } from '../commands/run-if-main.ts'
import { type DemoContext, heading, numberWithin } from '../demo-context.ts'
import { legend, SceneStuck, suggest } from '../demo-scenes.ts'

/** The demo's command-line flags, with their defaults. */
export const flags = {
  pause: 'how long the server pauses and the disk stalls, from 0 to 5000 ms (default: 2000)',
  parts: 'how many responses a page needs, from 1 to 1000 (default: 10)',
} as const

/** Runs the sections of the demo in order. */
export async function demo(context: DemoContext): Promise<void> {
  const pauseMs = numberWithin(context.options, 'pause', { usual: 2_000, least: 0, most: 5_000 })
  const parts = numberWithin(context.options, 'parts', { usual: 10, least: 1, most: 1_000 })
  const { print } = context
  const waits = await simulateOrders(context, pauseMs)
  heading(context, '2. The latency that each group saw')
  legend(context, 'Each row counts the responses in a range of latency. A # is up to 5% of a group.')
  print(`${' '.repeat(20)}${'testers'.padEnd(COLUMN)}customers`)
  printBuckets(context, waits)
  heading(context, `3. The latency of a page that needs ${parts} responses`)
  legend(
    context,
    'A page waits for its slowest response. Half of the pages load within the median, and 99% within p99.',
  )
  print(`${' '.repeat(23)}${'testers'.padEnd(COLUMN)}customers`)
  for (const [name, share] of [['median', 0.5] as const, ['p99', 0.99] as const]) {
    const [test, customers] = waits.map((each) => `within ${each.slowestOf(parts, share)?.upTo.toFixed(0)} ms`)
    print(`   ${name.padEnd(20)}${test?.padEnd(COLUMN)}${customers}`)
  }
  await explainSlowPut(context, pauseMs)
  suggest(context, '08-observability', {
    'npm run chapter 8 -- --pause 100': 'a pause too short to call an outage',
    'npm run chapter 8 -- --parts 100': 'pages that need more responses',
  })
}

const COLUMN = 32
const OPEN_MS = 10_000
const PAUSE_FROM_MS = 4_000
const ANSWER_MS = 5
const TESTERS = 4

/** The bucket bounds exposed to Prometheus. Finer bounds between them keep the percentile error within 1/8. */
const ENDS_MS = [1, 5, 10, 50, 100, 500, 1_000, 5_000, 10_000]

/** Simulates ten seconds of orders. Returns the latencies seen by the load test and by the customers. */
async function simulateOrders(context: DemoContext, pauseMs: number): Promise<readonly [Histogram, Histogram]> {
  const { clock, print } = context
  heading(context, `1. A server responds within ${ANSWER_MS} ms, and pauses for ${pauseMs} ms`)
  legend(
    context,
    'Two groups send orders. In a load test, each tester waits for a response before its next order.',
    'Customers arrive whether or not the server responds. Each row counts the responses in one second.',
  )
  print(`           ${`${TESTERS} testers`.padEnd(COLUMN - 4)}a customer every ${ANSWER_MS} ms`)
  const startMs = clock.now()
  const passedMs = () => clock.now() - startMs
  const bounds = boundsThrough(ENDS_MS, 1 / 8)
  const [tested, sold] = [new Histogram(bounds), new Histogram(bounds)]

  const order = async (waits: Histogram) => {
    const beganMs = passedMs()
    const isPaused = beganMs >= PAUSE_FROM_MS && beganMs < PAUSE_FROM_MS + pauseMs
    await sleep(clock, (isPaused ? PAUSE_FROM_MS + pauseMs - beganMs : 0) + ANSWER_MS)
    waits.observe(passedMs() - beganMs)
  }
  const tester = async () => {
    while (passedMs() < OPEN_MS) await order(tested)
  }
  const customers = async () => {
    const all: Promise<void>[] = []
    for (; passedMs() < OPEN_MS; await sleep(clock, ANSWER_MS)) all.push(order(sold))
    await Promise.all(all)
  }
  const report = async () => {
    let before = [0, 0]
    while (passedMs() < OPEN_MS) {
      await sleep(clock, 1_000)
      const now = [tested.count, sold.count]
      const [test = '', sale = ''] = now.map((count, n) => `${count - (before[n] ?? 0)}`.padStart(5))
      print(`   ${`${passedMs() / 1_000}`.padStart(3)} s   ${test.padEnd(COLUMN - 4)}${sale}`)
      before = now
    }
  }
  await Promise.all([...Array.from({ length: TESTERS }, tester), customers(), report()])
  return [tested, sold]
}

/**
 * Three servers replicate the orders, and one is down. A put therefore needs both of the others, and the disk of one of
 * them stalls. The latency breakdown is computed after the put completes.
 */
async function explainSlowPut(context: DemoContext, hangMs: number): Promise<void> {
  const { print, seed } = context
  heading(context, `4. Where a put spends its time when a disk stalls for ${hangMs} ms`)
  legend(
    context,
    'Servers a, b and c replicate the orders, and a is the leader. c is down, so a put needs a and b.',
    'Each row is a phase of that write, with its server and its duration.',
  )
  const world = new Simulation<Message>({ seed, link: { latencyMs: constant(1) } })
  const newDisk = (id: ServerId) => hangingDisk((nowMs) => (id === 'b' && nowMs >= PUT_AT_MS ? PUT_AT_MS + hangMs : 0))
  const cluster = new Cluster(world, ['a', 'b', 'c'], { newDisk, syncMs: 2 })
  const journals = new Map(cluster.members.map((id) => [id, new LogProgressRecorder()]))
  cluster.onStep = (state) => journals.get(state.id)?.note(world.nowMs, state)
  world.at(10, () => cluster.campaign('a'))
  let parts: readonly Part[] = []
  world.at(PUT_AT_MS, () => {
    world.crash('c')
    cluster.propose('a', new Uint8Array(1), (outcome) => {
      if (outcome.kind !== 'committed') return
      const noted = new Map(Array.from(journals, ([id, journal]) => [id, id === 'c' ? {} : journal.of(outcome.index)]))
      parts = partsOf({ node: 'a', leader: 'a', beganMs: PUT_AT_MS, endedMs: world.nowMs }, noted)
    })
  })
  await world.run(PUT_AT_MS + hangMs + 1_000)
  if (parts.length === 0) throw new SceneStuck('the put was not committed')
  const longestMs = Math.max(...parts.map(({ fromMs, untilMs }) => untilMs - fromMs))
  for (const { what, node, fromMs, untilMs } of parts) {
    const tookMs = untilMs - fromMs
    print(
      `   ${what.padEnd(19)}${node}${`${tookMs}`.padStart(6)} ms ${'#'.repeat(Math.ceil((tookMs * 40) / longestMs))}`,
    )
  }
}

/** The simulated servers have elected a leader by this time. */
const PUT_AT_MS = 1_000

/** Prints both histograms, using only the buckets exposed to Prometheus. */
function printBuckets({ print }: DemoContext, waits: readonly [Histogram, Histogram]): void {
  let before = [0, 0]
  for (const endMs of ENDS_MS) {
    const now = waits.map((each) => countUpTo(each, endMs))
    const columns = now.map((count, n) => {
      const found = count - (before[n] ?? 0)
      return `${`${found}`.padStart(5)} ${'#'.repeat(Math.ceil((found * 20) / (waits[n]?.count ?? 1)))}`
    })
    before = now
    print(`   up to ${`${endMs}`.padStart(5)} ms   ${columns[0]?.padEnd(COLUMN)}${columns[1]}`.trimEnd())
  }
}

function countUpTo({ bounds, counts }: Histogram, endMs: number): number {
  return bounds.reduce((sum, bound, bucket) => (bound <= endMs ? sum + (counts[bucket] ?? 0) : sum), 0)
}

runIfMain(8, import.meta.url)
