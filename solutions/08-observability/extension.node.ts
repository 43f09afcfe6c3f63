/**
 * The observability extension. It serves Prometheus metrics at `/metrics`, reports at `/slow` where slow writes spent their
 * time, and exports traces.
 */
import { decodeBody, json } from '#key-value-service/http/message'
import type { PeerClient } from '#key-value-service/http/peer-client'
import { type Handler, syncHandler } from '#key-value-service/http/route'
import type { Contribution, NodeContext, NodeExtension } from '#key-value-service/node/extension'
import type { ShardLog, Status } from '#key-value-service/service'
import type { Noted } from '#observability/marks'
import { EventLoopMetrics } from '#observability/metrics/event-loop.node'
import { EXPOSITION_TYPE, exposition, type Metric } from '#observability/metrics/exposition'
import { FollowerLag, followerLags } from '#observability/metrics/follower-lag'
import { FsyncLatency } from '#observability/metrics/fsync-latency.node'
import { NodeMetrics } from '#observability/metrics/node-metrics'
import { certificateMetrics, clientMemoryMetrics, storageMetrics } from '#observability/metrics/resource-metrics'
import { type ObservabilityConfig, observabilitySettings } from '#observability/settings.node'
import type { LogPosition } from '#observability/slow-log/awaited-entry'
import { clockOrigin } from '#observability/slow-log/clock-origin'
import { SlowRequests } from '#observability/slow-log/slow-requests'
import { tracing } from '#observability/tracing/tracing.node'
import type { ServerId } from '#raft/core/messages'
import type { RaftState } from '#raft/core/state'

/** How long to wait for another node's timings of a log entry. After that, they count as unknown. */
const PEER_TIMEOUT_MS = 700

export const observability = {
  name: 'observability',
  settings: observabilitySettings,
  create: observe,
} satisfies NodeExtension<ObservabilityConfig>

function observe(node: NodeContext, { collector }: ObservabilityConfig): Contribution {
  const requests = new NodeMetrics(node.clock)
  const [pauses, syncs] = [new EventLoopMetrics(node.clock), new FsyncLatency()]
  const originMs = clockOrigin(performance.timeOrigin, node.clock, Date.now)
  const slow = new SlowRequests({
    clock: node.clock,
    originMs,
    fetchFrom: (id, entry) => fetchEntryTimings(node.others, id, entry),
  })
  const traces = tracing(node, collector, slow, originMs)
  const lags = new Map<number | undefined, FollowerLag>()
  const watch = (log?: ShardLog) => {
    const lag = new FollowerLag(node.clock, log?.nodeOf)
    lags.set(log?.shard, lag)
    const [note, elections] = [slow.watch(log?.shard), traces.electionsOf(log)]
    return (state: RaftState) => {
      note(state)
      lag.onStep(state)
      elections.onStep(state)
    }
  }
  const measured = () => [
    shardLeadership(lags),
    followerLags(lags.values()),
    ...syncs.metrics(),
    ...pauses.metrics(),
    ...traces.metrics(),
    ...certificateMetrics(node.trust()),
    ...node
      .counters()
      .map((each): Metric => ({ name: each.name, help: each.help, type: 'counter', series: each.series() })),
  ]
  const serveMetrics: Handler = ({ service: { status } }, respond) => {
    const body = exposition([
      ...requests.metrics(),
      ...stateMetrics(node, status),
      ...storageMetrics(status),
      ...clientMemoryMetrics(node.clientMemory),
      ...measured(),
    ])
    respond({ status: 200, headers: { 'content-type': EXPOSITION_TYPE }, body })
  }
  return {
    middleware: (service, protocol) => {
      const [noteSlow, trace] = [slow.listenerFor(service), traces.requests.listenerFor(service, protocol)]
      return requests.instrument(service, protocol, (operation, outcome, beganMs, endedMs, headers) => {
        noteSlow(operation, outcome, beganMs, endedMs)
        trace(operation, outcome, beganMs, endedMs, headers)
      })
    },
    statistics: { measurements: requests, slow: slow.latest },
    loggedTopics: ['election'],
    hooks: {
      onStep: watch(),
      watchShard: watch,
      unwatchShard: (shard) => {
        lags.delete(shard)
        slow.unwatch(shard)
      },
    },
    routes: {
      ...traces.routes,
      '/metrics': { GET: serveMetrics },
      '/slow': { GET: syncHandler(() => json(slow.latest)) },
      '/slow/entry': { GET: syncHandler(({ query }) => json(slow.localTimings(parseEntryQuery(query)))) },
    },
  }
}

/** Reports which of its shards this node leads. The key `undefined` stands for the node's own replica. */
function shardLeadership(lags: ReadonlyMap<number | undefined, FollowerLag>): Metric {
  return {
    name: 'quorum_shard_is_leader',
    help: '1 if this node is the leader of the shard, otherwise 0.',
    type: 'gauge',
    series: Array.from(lags)
      .filter(([shard]) => shard !== undefined)
      .map(([shard, lag]) => [{ shard: `${shard}` }, lag.isLeader() ? 1 : 0]),
  }
}

/**
 * Fetches another node's timings of a log entry. In a cluster without shards, the request omits the `shard` parameter.
 */
async function fetchEntryTimings(others: PeerClient, id: ServerId, { shard, index }: LogPosition): Promise<Noted> {
  const target = `/slow/entry?${index}${shard === undefined ? '' : `&shard=${shard}`}`
  const answer = await others.request(id, { method: 'GET', target }, PEER_TIMEOUT_MS)
  return answer?.status === 200 ? (JSON.parse(decodeBody(answer.body)) as Noted) : {} // `/slow/entry` responds with this type.
}

/** Parses the query string of `/slow/entry`. */
function parseEntryQuery(query: string): LogPosition {
  const [index, shard] = query.split('&shard=')
  return { index: Number(index), shard: shard === undefined ? undefined : Number(shard) }
}

/** The metrics that describe the node's current state. */
function stateMetrics(node: NodeContext, { role, term, commitIndex, appliedIndex }: Status): readonly Metric[] {
  const gauge = (name: string, help: string, value: number): Metric => ({
    name,
    help,
    type: 'gauge',
    series: [[{}, value]],
  })
  const redisCounter = (name: string, help: string, value: number): Metric => ({
    name,
    help,
    type: 'counter',
    series: [[{ protocol: 'redis' }, value]],
  })
  const isLeader = gauge('quorum_is_leader', '1 if this node is the leader, otherwise 0.', role === 'leader' ? 1 : 0)
  const { connections, totalConnections, totalCommands } = node.redis()
  const byProtocol = { redis: connections, http: node.clients() - connections }
  return [
    {
      name: 'distributed_active_connections',
      help: 'Open client connections.',
      type: 'gauge',
      series: Object.entries(byProtocol).map(([protocol, value]) => [{ protocol }, value]),
    },
    redisCounter(
      'distributed_connections_total',
      'Client connections accepted since the node started.',
      totalConnections,
    ),
    redisCounter('distributed_commands_total', 'Commands received, of any kind.', totalCommands),
    ...(node.options.externalStore === undefined ? [isLeader] : []), // With an external store, having no leader is normal.
    gauge('quorum_term', 'The current Raft term.', term),
    gauge('quorum_commit_index', 'The highest log index that this node knows to be committed.', commitIndex),
    gauge('quorum_applied_index', 'The highest log index that this node has applied to its store.', appliedIndex),
    gauge(
      'process_start_time_seconds',
      'The start time of the process, in seconds since the Unix epoch.',
      performance.timeOrigin / 1_000,
    ),
    gauge('process_resident_memory_bytes', 'The resident memory of the process.', process.memoryUsage.rss()),
  ]
}
