/**
 * The `broadcast` and `g-set` workloads. In both, clients add elements to a set, and every node must eventually return
 * all of them.
 */
import { median } from '#challenges/harness/figures'
import type { Figures } from '#challenges/harness/settings'
import {
  canonicalJson,
  formatMs,
  formatValue,
  type History,
  type Operation,
  type Violation,
  type Workload,
  type WorkloadFactory,
} from '#challenges/harness/workload'
import { topologyOf } from '#challenges/workloads/topology'
import type { Random } from '#message-passing/random'

/** What the two workloads call things. */
interface Names {
  /** The type of the request that adds an element, and its field. */
  readonly add: string
  readonly element: string
  /** The field of a read's reply. */
  readonly elements: string
}

interface Read {
  readonly operation: Operation
  readonly elements: ReadonlySet<unknown>
}

/** Creates the `broadcast` workload. The option `topology` selects the neighbours that the harness suggests. */
export const broadcastWorkload: WorkloadFactory = ({ options }, nodes, random) => ({
  ...setWorkload({ add: 'broadcast', element: 'message', elements: 'messages' }, random),
  setup: { type: 'topology', topology: topologyOf(String(options.topology ?? 'grid'), nodes) },
})

/** Creates the `g-set` workload. */
export const growOnlySetWorkload: WorkloadFactory = (_settings, _nodes, random) =>
  setWorkload({ add: 'add', element: 'element', elements: 'value' }, random)

function setWorkload(names: Names, runRandom: Random): Workload {
  const mask = runRandom.integer(1, 128) // elements are unique, come in no order, and may be 0
  let reads: readonly Read[] | undefined
  const readsOf = ({ operations }: History): readonly Read[] => {
    reads ??= operations
      .filter(({ request, outcome }) => request.type === 'read' && outcome === 'ok')
      .map((operation) => ({ operation, elements: new Set(operation.reply?.[names.elements] as unknown[]) })) // see `replies`
    return reads
  }
  return {
    replies: { read: { [names.elements]: ['an array', (value) => value === null || Array.isArray(value)] } }, // Go's empty slice is null
    act: (client, number, random) =>
      client.call(random.chance(0.5) ? { type: 'read' } : { type: names.add, [names.element]: number ^ mask }),
    finish: (client) => client.call({ type: 'read' }),
    check: (history) => findInvented(history, readsOf(history), names) ?? findLost(history, readsOf(history), names),
    measure: (history) => measureLatency(history, readsOf(history), names),
  }
}

function additions({ operations }: History, { add }: Names): readonly Operation[] {
  return operations.filter(({ request }) => request.type === add)
}

function findInvented(history: History, reads: readonly Read[], names: Names): Violation | undefined {
  const added = new Map(additions(history, names).map((each) => [each.request[names.element], each]))
  for (const { operation, elements } of reads) {
    const returned = (): string => `the read on ${operation.node} at ${formatMs(operation.startMs)} returned`
    for (const element of elements) {
      const source = added.get(element)
      if (source !== undefined && source.start < operation.end && source.outcome !== 'failed') continue
      const why = source?.outcome === 'failed' ? 'although the node had rejected it' : 'which no client had sent'
      const seen = `${returned()} ${formatValue(element)}, ${why}`
      return {
        rule: `a read returns only ${names.element}s that clients have added`,
        seen,
        operations: [operation, ...(source ? [source] : [])],
      }
    }
    const list = (operation.reply?.[names.elements] ?? []) as unknown[] // see `replies`
    if (list.length === elements.size) continue
    const twice = list.find((element, index) => list.indexOf(element) !== index)
    const seen = `${returned()} ${canonicalJson(twice)} more than once`
    return { rule: `a read returns each ${names.element} once`, seen, operations: [operation] }
  }
  return undefined
}

/** An element must reach every node if it was acknowledged, or if any node still returns it at the end. */
function findLost(history: History, reads: readonly Read[], names: Names): Violation | undefined {
  const finalReads = reads.filter(({ operation }) => operation.isFinal)
  for (const addition of additions(history, names)) {
    const element = addition.request[names.element]
    const lacking = finalReads.filter(({ elements }) => !elements.has(element)).map(({ operation }) => operation)
    const [first] = lacking
    const isNowhere = lacking.length === finalReads.length
    if (first === undefined || (isNowhere && addition.outcome !== 'ok')) continue
    const origin = `${addition.node} ${addition.outcome === 'ok' ? 'acknowledged' : 'received'} ${formatValue(element)} at ${formatMs(addition.startMs)}`
    const where = isNowhere ? 'no node had it' : `it was missing on ${lacking.map(({ node }) => node).join(', ')}`
    const seen = `${origin}, and at ${formatMs(first.startMs)} ${where}`
    return { rule: `every ${names.element} reaches every node, and stays there`, seen, operations: [addition, first] }
  }
  return undefined
}

/** An element's latency lasts from its request to the last read that lacks it, much like Jepsen's *stable latency*. */
function measureLatency(history: History, reads: readonly Read[], names: Names): Figures {
  const latencies = additions(history, names)
    .filter(({ outcome }) => outcome === 'ok')
    .map(({ request, startMs }) => {
      const lastStale = reads.findLast(({ elements }) => !elements.has(request[names.element]))
      return Math.max(0, (lastStale?.operation.startMs ?? 0) - startMs)
    })
  return { medianLatencyMs: median(latencies), maxLatencyMs: latencies.reduce((most, each) => Math.max(most, each), 0) }
}
