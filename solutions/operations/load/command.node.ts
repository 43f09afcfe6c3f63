/** `npm run kv load`: sends requests to a cluster at a given arrival rate and reports the latency. */

import { randomInt } from 'node:crypto'
import { UsageError } from '#key-value-service/address'
import { flagsConsumedByNpm, readFlags } from '#key-value-service/config/flags.node'
import { Random } from '#message-passing/random'
import type { Bucket, Histogram } from '#observability/histogram'
import { AdminRequestError } from '#operations/admin/admin-client.node'
import { AwakeClock } from '#operations/admin/awake-clock.node'
import { connectAdminClient, ENDPOINT_FLAGS } from '#operations/admin/endpoint.node'
import { report as reportResult } from '#operations/cli/report.node'
import { type LoadReport, runLoadTest } from '#operations/load/load'
import { VirtualUser } from '#operations/load/virtual-user.node'
import { HTTP_PORT_OFFSET } from '#operations/local-cluster/options'
import { pausedMs } from '#sim/awake-time.node'

const FLAGS = [...ENDPOINT_FLAGS, 'rate', 'seconds', 'connections'] as const

/** The flags of `kv load`, which the command table must describe. */
export type LoadFlag = (typeof FLAGS)[number]

/**
 * The prefix of the test's keys. Each connection writes its own key, which spreads the load over all shards, and
 * deletes that key at the end.
 */
const KEY_PREFIX = 'quorum:load'

/**
 * How long the cleanup after the test tries to delete the test's keys. If the cluster is unavailable for that long, the
 * keys are left behind.
 */
const CLEANUP_TIMEOUT_MS = 2_000

/**
 * Runs `kv load`. Throws a `UsageError` for invalid flags. If any user gave up, prints the report and then throws an
 * `AdminRequestError`.
 */
export async function load(args: readonly string[]): Promise<void> {
  const flags = readFlags([...args, ...flagsConsumedByNpm(FLAGS, [])], FLAGS)
  const perSecond = integerFlag('rate', flags.rate ?? '200', 20_000)
  const seconds = integerFlag('seconds', flags.seconds ?? '10', 600)
  const connections = integerFlag('connections', flags.connections ?? '50', 1_000)
  const nodes = await connectAdminClient(flags)
  await nodes.ask('/cluster') // fail early, with the reason, if no request can succeed
  const targets = await nodes.all()
  const ids = targets.map(({ id }) => id).join(', ')
  console.log(`${perSecond} users a second for ${seconds} s, over ${connections} connections to ${ids}`)

  const addresses = targets.map(({ forHttp: { host, port } }) => ({ host, port: port - HTTP_PORT_OFFSET }))
  const callers = Array.from({ length: connections }, (_, n) => {
    const first = n % addresses.length
    const inTurn = [...addresses.slice(first), ...addresses.slice(0, first)]
    return { key: `${KEY_PREFIX}:${n}`, to: new VirtualUser(inTurn, targets[0]?.pass) }
  })
  const free = [...callers]
  const send = async (timeoutMs: number) => {
    const caller = free.shift()
    if (caller === undefined) throw new Error('more requests are in flight than there are connections')
    try {
      await caller.to.send(['SET', caller.key, '1'], timeoutMs)
    } finally {
      free.push(caller)
    }
  }
  const random = new Random(randomInt(2 ** 32))
  const pausedBeforeMs = pausedMs()
  const report = await runLoadTest(new AwakeClock(), random, { perSecond, seconds, connections }, send, printProgress)
  const omittedMs = pausedMs() - pausedBeforeMs
  await Promise.allSettled(callers.map(({ key, to }) => to.send(['DEL', key], CLEANUP_TIMEOUT_MS)))
  for (const { to } of callers) to.close()
  const failures = byFrequency(report.failures).map(([reason, count]) => `${String(count).padStart(8)}  ${reason}`)
  const lines = [`\n${formatReport(report)}`, ...(failures.length > 0 ? ['\nfailures by reason'] : []), ...failures]
  reportResult(describeReport(report), ...lines)
  if (omittedMs > 0) warnOfPause(omittedMs)
  if (report.gaveUp > 0) throw new AdminRequestError(`${report.gaveUp} of ${report.waits.count} users got no response`)
}

/** `AwakeClock` stops during a pause. That suits the timeouts, but hides how long real users would have waited. */
function warnOfPause(omittedMs: number): void {
  const warning = `this machine or this command paused, and the latencies leave out ${Math.ceil(omittedMs / 1_000)} s of that time; run the test again`
  console.error(`warning: ${warning}`)
  reportResult({ warnings: [warning] })
}

function printProgress(elapsedMs: number, { sent, gaveUp, failures }: LoadReport): void {
  const [mostFrequent] = byFrequency(failures)
  const failure = mostFrequent === undefined ? '' : `; most frequent failure: ${mostFrequent[0]}`
  const seconds = String(Math.round(elapsedMs / 1_000)).padStart(4)
  console.log(`${seconds} s  ${sent.count} answered, ${gaveUp} gave up${failure}`)
}

function byFrequency(failures: LoadReport['failures']): readonly (readonly [reason: string, count: number])[] {
  return [...failures].sort(([, one], [, other]) => other - one)
}

function integerFlag(name: string, text: string, max: number): number {
  const value = Number(text)
  if (/^\d+$/.test(text) && value >= 1 && value <= max) return value
  throw new UsageError(`--${name} must be an integer from 1 to ${max}, got ${text}`)
}

/**
 * Returns the report for `--json`. Each latency is the upper bound of its histogram bucket, or `null` if nothing
 * was measured.
 */
function describeReport({ waits, sent, repeated, gaveUp, failures }: LoadReport): object {
  const percentiles = (each: Histogram) => {
    const [p50, p99, p999] = [0.5, 0.99, 0.999].map((share) => each.quantile(share)?.upTo ?? null)
    return { p50, p99, p999 }
  }
  return {
    ...{ users: waits.count, retried: repeated, gaveUp },
    latencyMs: { fromArrival: percentiles(waits), fromSending: percentiles(sent) },
    failures: byFrequency(failures).map(([reason, count]) => ({ reason, count })),
  }
}

function formatReport({ waits, sent, repeated, gaveUp }: LoadReport): string {
  const row = (name: string, each: Histogram) => {
    const times = [0.5, 0.99, 0.999].map((share) => formatLatency(each.quantile(share)).padStart(14))
    return `${name.padEnd(22)}${times.join('')}`
  }
  return [
    `${waits.count - gaveUp} got a response, ${repeated} of them after a retry, and ${gaveUp} gave up`,
    '',
    `${' '.repeat(22)}${['p50', 'p99', 'p99.9'].map((name) => name.padStart(14)).join('')}`,
    row('from user arrival', waits),
    row('from sending', sent),
  ].join('\n')
}

function formatLatency(bucket: Bucket | undefined): string {
  if (bucket === undefined) return 'none'
  const { above, upTo: ms } = bucket
  if (ms === Infinity) return `over ${above / 1_000} s`
  return ms < 10 ? `${ms.toFixed(1)} ms` : `${ms.toFixed(0)} ms`
}
