/** The sharding extension: a backend that divides the keys among several Raft groups. It is inactive with one shard. */

import { advertisedAddress } from '#key-value-service/config/node-config'
import type { HttpResponse } from '#key-value-service/http/message'
import { problem, problemFromOutcome } from '#key-value-service/http/problem'
import type {
  Backend,
  BackendContext,
  Contribution,
  NodeContext,
  NodeExtension,
} from '#key-value-service/node/extension'
import type { OpenReplica } from '#key-value-service/node/open-replica.node'
import { probeGroup } from '#key-value-service/node/readiness'
import type { Feeds } from '#key-value-service/watch/watches'
import type { Clock } from '#message-passing/clock'
import { clusterCommands } from '#streams-and-shards/sharding/cluster-commands'
import { forwardingRoutes } from '#streams-and-shards/sharding/forwarding.node'
import { keepLatestLogs, LocalReplicas } from '#streams-and-shards/sharding/local-replicas.node'
import { MasterHistory } from '#streams-and-shards/sharding/master-history'
import { NodeHeartbeats } from '#streams-and-shards/sharding/node-heartbeats'
import { routeOf } from '#streams-and-shards/sharding/routing'
import { shardingSettings } from '#streams-and-shards/sharding/settings'
import { ShardProbe } from '#streams-and-shards/sharding/shard-probe'
import { ShardedNode } from '#streams-and-shards/sharding/sharded-node'
import { shardOf } from '#streams-and-shards/sharding/slots'

export const sharding: NodeExtension = {
  name: 'sharding',
  settings: shardingSettings,
  // The number of shards comes from the data directory, because `--shards` is needed only to create that directory.
  create: (node) => ((node.options.shards ?? 1) > 1 ? createSharding(node) : undefined),
}

function createSharding(node: NodeContext): Contribution {
  const { clock, others, atTurnEnd, fail, options } = node
  const { id, founders, listen, members, copies, directory, shards: count = 1 } = options
  // The sharded node is created now, because the routes and commands refer to it. Nothing uses the sharded node until
  // the backend is open and `opened` is set.
  let opened: (BackendContext & OpenReplica) | undefined
  const requireOpened = () => {
    if (opened === undefined) throw new TypeError('the sharding backend is not open yet')
    return opened
  }
  const heartbeats = new NodeHeartbeats({ clock, transport: others.transport, atTurnEnd })
  const local = new LocalReplicas(node, heartbeats, requireOpened, () => cluster.refreshServing())
  const cluster: ShardedNode = new ShardedNode({
    ...{ id, founders, count, copies, clock, heartbeats, others, atTurnEnd, local },
    clients: advertisedAddress(listen, members.get(id) ?? listen) ?? listen,
    fail: (error) => fail(error, directory),
    own: () => requireOpened().replica,
  })
  const masterHistory = new MasterHistory(cluster, heartbeats.clock)
  return {
    routes: cluster.routes,
    peerRoutes: { ...cluster.peerRoutes, ...forwardingRoutes },
    commands: clusterCommands(cluster, masterHistory),
    hooks: { beforeOpen: () => keepLatestLogs(directory), onStep: () => heartbeats.beatIfDue() },
    backend: {
      async open(context) {
        // The node's replica of the cluster-wide group holds no client keys. It stores the shard map, which must stay
        // writable, so this replica has no quota.
        const own = await context.openReplica({ onChanges: () => cluster.refreshMap(), maxMemoryBytes: () => 0 })
        opened = { ...context, ...own }
        return shardedBackend(cluster, local, masterHistory, clock)
      },
    },
  }
}

/** The shards use the connections of the node's own replica, so that replica starts first and stops last. */
function shardedBackend(
  cluster: ShardedNode,
  local: LocalReplicas,
  masterHistory: MasterHistory,
  clock: Clock,
): Backend {
  const shards = new ShardProbe(clock, cluster.count, (shard) => cluster.find(shard))
  return {
    service: cluster,
    feeds: shardFeeds(cluster, local),
    async start() {
      await cluster.own.start()
      await cluster.start()
      masterHistory.start()
    },
    async probe() {
      if (cluster.own.status.leader === undefined) return probeGroup(clock, cluster.own) // fails at once
      if (cluster.places.length === 0) return [{ reason: 'this server has no shard map yet' }]
      return (await Promise.all([probeGroup(clock, cluster.own), shards.probe()])).flat()
    },
    hasQuorum: () => cluster.hasQuorum,
    handOver: (to) => cluster.handOver(to),
    async stop() {
      masterHistory.stop()
      await cluster.stop()
      await cluster.own.stop()
    },
  }
}

/**
 * Each shard has its own revision counter, and a watch resumes from a revision. A watch is therefore limited to one shard,
 * and its prefix must contain a hash tag.
 */
function shardFeeds(cluster: ShardedNode, local: LocalReplicas): Feeds<HttpResponse> {
  return {
    find: (prefix) => {
      const slot = routeOf({ kind: 'keys', prefix, from: undefined, limit: undefined })
      if (typeof slot !== 'number') {
        const detail = `with ${cluster.count} shards, the prefix of a watch must contain a hash tag, as in ?prefix={orders}:`
        return problem('bad-request', detail)
      }
      const shard = shardOf(slot, cluster.count)
      const watches = cluster.find(shard) && local.all.get(shard)?.watches
      return watches ?? problemFromOutcome(cluster.redirectFor(slot))
    },
    stop: () => {
      for (const { watches } of local.all.values()) watches.stop()
    },
  }
}
