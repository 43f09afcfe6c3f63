/**
 * The workers extension: with `--worker`, each node processes the events of a log with the given module. The nodes divide
 * the partitions among themselves, and take over those of a node that fails.
 */
import { randomUUID } from 'node:crypto'
import type { NodeContext, NodeExtension } from '#key-value-service/node/extension'
import type { Service } from '#key-value-service/service'
import { requireNoRefusal } from '#key-value-service/store/refused-steps'
import { sleep } from '#message-passing/clock'
import { errorMessage } from '#message-passing/error-message'
import { StreamLog } from '#streams-and-shards/events/stream-log'
import { withForwarding } from '#streams-and-shards/sharding/forwarding.node'
import { describeFailure } from '#streams-and-shards/workers/dead-letter-queue'
import { type EventWorker, loadEventWorker } from '#streams-and-shards/workers/event-worker.node'
import { groupMetadataKey } from '#streams-and-shards/workers/group-partition'
import { GroupWorker } from '#streams-and-shards/workers/group-worker'
import { validateOutgoing } from '#streams-and-shards/workers/outbox'
import { type RetryingClient, retryingClient } from '#streams-and-shards/workers/retrying-client'
import { type WorkersConfig, workersSettings } from '#streams-and-shards/workers/settings.node'

/**
 * How long a stopping node waits for its partitions to be released. If the release takes longer, the other nodes have
 * to wait until this node's leases expire.
 */
const DRAIN_TIMEOUT_MS = 400

/** The workers extension. Its `create` rejects with a `UsageError` if the worker module cannot be loaded. */
export const workers: NodeExtension<WorkersConfig> = {
  name: 'workers',
  settings: workersSettings,
  async create(node, { file }) {
    if (file === undefined) return undefined
    const worker = await loadEventWorker(file)
    return { hooks: { start: (service) => startWorker(node, worker, service) } }
  },
}

function startWorker(node: NodeContext, worker: EventWorker, service: Service): () => Promise<void> {
  const { clock, options } = node
  const { group, log, partitions: partitionCount, keyOf } = worker
  const routed = withForwarding(service, node.others)
  const keys = retryingClient(clock, () => routed)
  const streamLog = new StreamLog(keys, log, partitionCount)
  const label = `${options.id} (${group})`
  let lastFailure = ''
  const groupWorker = new GroupWorker({
    ...{ clock, keys, group, partitionCount, keyOf },
    decide: validateOutgoing(worker.decide, streamLog),
    log: streamLog,
    valueTypes: node.valueTypes(),
    name: `${options.id}-${randomUUID().slice(0, 8)}`,
    onFailure: ({ error }) => {
      const failure = `${label} failed and will retry: ${describeFailure(error)}`
      if (failure !== lastFailure) node.log(failure, { level: 'warn' })
      lastFailure = failure
    },
    onParked: (partition, { at }, why) =>
      node.log(`${label} parked the event ${at} of ${streamLog.nameOf(partition)}: ${why}`, { level: 'warn' }),
    onPartlyApplied: (partition, { at }, why) => {
      const event = `the event ${at} of ${streamLog.nameOf(partition)}`
      node.log(`${label}: ${event} was applied only in part, and is not retried: a change was rejected (${why})`, {
        level: 'warn',
      })
    },
    onPartitions: (own) =>
      node.log(`${label} handles ${own.map((each) => streamLog.nameOf(each)).join(', ') || 'nothing'}`),
  })
  const stopping = new AbortController()
  const running = checkGroupConfig(keys, worker)
    .then(() => groupWorker.run(stopping.signal))
    .catch((error) => node.log(`${label} is not processing events: ${errorMessage(error)}`, { level: 'warn' }))
  return () => {
    stopping.abort()
    return Promise.race([running, sleep(clock, DRAIN_TIMEOUT_MS)])
  }
}

/**
 * Records the group's log and partition count on first use. Rejects if either has changed since, because the keys of
 * the group's state depend on both.
 */
async function checkGroupConfig(keys: RetryingClient, { group, log, partitions }: EventWorker): Promise<void> {
  const key = groupMetadataKey(group, 'began', 'with')
  const wanted = `${log} ${partitions}`
  const outcome = await keys.transact({
    guards: [{ key, condition: { kind: 'absent' } }],
    steps: [{ kind: 'set', key, value: new TextEncoder().encode(wanted) }],
    otherwise: [{ kind: 'get', key }],
  })
  const { isHeld, answers } = requireNoRefusal(outcome, `register the group ${group}`)
  const [answer] = answers
  const found = answer?.kind === 'value' ? new TextDecoder().decode(answer.value) : ''
  if (isHeld || found === wanted) return
  const [before, count] = found.split(' ')
  throw new Error(
    `the group was created with ${count} partitions of ${before}, not ${partitions} of ${log}; change that back, or start over with new names for both the group and the log`,
  )
}
