/**
 * `npx tsx test/bench/heavy-requests.ts [--only REGEX] [--nodes 3] [--all]` sends every Redis command and HTTP route at
 * full scale to a cluster under a memory limit. It prints the steps that pause a node for long, raise the peak memory, cause
 * an election or lose a client. It needs Linux, and fails if a node exits, exceeds the sizing rule or loses data.
 * `--only` selects requests by name. `--all` sends each request in every mode and against every value, and takes far longer.
 */
import { parseArgs } from 'node:util'
import { LimitedNodes, sizingRule } from '../service/limits/heavy-requests/limited-nodes.ts'
import { HeavyRequests, MODES, type Scale } from '../service/limits/heavy-requests/run.ts'

const MIB = 1_024 ** 2
const QUOTA_BYTES = 96 * MIB
const FULL_SCALE: Scale = {
  elements: 200_000,
  depth: 1_000,
  clients: 100,
  bytes: 32 * MIB,
  isShort: false,
  modes: { large: MODES, small: MODES },
}

/** The same values and requests, but fewer of them, in the modes that cause the longest pauses. */
const DEFAULT_SCALE: Scale = {
  ...FULL_SCALE,
  depth: 31,
  clients: 16,
  bytes: 4 * MIB,
  isShort: true,
  modes: { large: ['in a transaction'], small: ['in a transaction', 'from many clients'] },
}

/** A step is printed if it pauses a node for longer than this, or raises the peak memory by more than this. */
const [PAUSE_MS_MAX, GROWTH_BYTES_MAX] = [100, 16 * MIB]

/** Enough for V8's report of a fatal error, with its stack trace. */
const LOG_CHARACTERS_MAX = 8_000

function mebibytes(bytes: number): string {
  return `${Math.round(bytes / MIB)} MiB`
}

async function measure(nodes: LimitedNodes, scale: Scale, only: RegExp): Promise<boolean> {
  await nodes.start()
  const requests = new HeavyRequests(nodes, scale)
  const total = { steps: 0, long: 0, pauseMs: 0, elections: 0, lost: 0 }
  let printedBytes = 0
  for await (const { name, mode, run } of requests.steps(only)) {
    // An election can also happen while the values are being created again. Only the first one is expected.
    const { elections: earlier } = nodes.takeEvents()
    if (total.steps > 0) total.elections += earlier
    const lost = await run()
    const [{ pauseMs, elections }, peakBytes] = [nodes.takeEvents(), nodes.peakBytes()]
    total.steps += 1
    total.long += pauseMs > PAUSE_MS_MAX ? 1 : 0
    total.pauseMs = Math.max(total.pauseMs, pauseMs)
    total.elections += elections
    total.lost += lost
    if (pauseMs <= PAUSE_MS_MAX && peakBytes <= printedBytes + GROWTH_BYTES_MAX && elections + lost === 0) continue
    printedBytes = peakBytes
    console.log(
      `${`${name} ${mode}`.padEnd(60)} pause ${pauseMs} ms, peak ${mebibytes(peakBytes)}, ${elections} elections, ${lost} clients lost`,
    )
  }
  const peakBytes = nodes.peakBytes()
  await nodes.kill()
  await nodes.start()
  const damaged = await requests.damaged()
  console.log(
    `\n${total.steps} steps, ${total.long} with a pause of over ${PAUSE_MS_MAX} ms of CPU time; longest: ${total.pauseMs} ms`,
  )
  console.log(`${total.elections} elections; ${total.lost} clients lost; values lost in the restart: ${damaged.length}`)
  console.log(
    `peak ${mebibytes(peakBytes)}, and ${mebibytes(nodes.peakBytes())} after the restart; the rule allows ${mebibytes(sizingRule(QUOTA_BYTES))}`,
  )
  return damaged.length === 0 && Math.max(peakBytes, nodes.peakBytes()) <= sizingRule(QUOTA_BYTES)
}

const { values } = parseArgs({
  options: { only: { type: 'string', default: '' }, nodes: { type: 'string', default: '3' }, all: { type: 'boolean' } },
})
const nodes = await LimitedNodes.plan(Number(values.nodes), QUOTA_BYTES)
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void nodes.close().then(() => process.exit(1)))
try {
  process.exitCode = (await measure(nodes, values.all ? FULL_SCALE : DEFAULT_SCALE, new RegExp(values.only))) ? 0 : 1
} catch (error) {
  // A node that has crashed often shows up only as a refused connection.
  console.error(`The end of the nodes' log:\n${nodes.log.slice(-LOG_CHARACTERS_MAX)}`)
  throw error
} finally {
  await nodes.close()
}
