/** The `pn-counter` and `g-counter` workloads: at the end, every node returns the sum of the additions. */
import {
  FIELD,
  formatMs,
  type History,
  type Operation,
  type Violation,
  type Workload,
  type WorkloadFactory,
} from '#challenges/harness/workload'

/**
 * Among small deltas, some additions with an unknown outcome can make up for any lost one, so most deltas are large.
 * Processes get smaller ones, whose sum fits into 32 bits.
 */
const DELTA_MAX = { small: 5, processes: 1_000, levels: 100_000 } as const
/** If the deltas with an unknown outcome add up to more than this, they explain nearly every sum in their range. */
const DOUBT_MAX = 2 ** 22

/**
 * Creates the `pn-counter` workload, whose deltas may be negative. With the option `converges`, all nodes must also end
 * with the same value, which Maelstrom doesn't require.
 */
export const pnCounterWorkload: WorkloadFactory = ({ options, budget }) => {
  const converges = options.converges === true
  const size = 'bytesPerOperation' in budget ? 'small' : converges ? 'levels' : 'processes'
  return counterWorkload(DELTA_MAX[size], true, converges)
}

/** Creates the `g-counter` workload, whose deltas are never negative. */
export const growOnlyCounterWorkload: WorkloadFactory = () => counterWorkload(DELTA_MAX.processes, false, false)

function counterWorkload(deltaMax: number, isSigned: boolean, converges: boolean): Workload {
  return {
    replies: { read: { value: FIELD.integer } },
    act(client, _number, random) {
      if (random.chance(0.5)) return client.call({ type: 'read' })
      const most = deltaMax === DELTA_MAX.small || random.chance(0.2) ? DELTA_MAX.small : deltaMax // small ones repeat, and include 0
      return client.call({ type: 'add', delta: random.integer(isSigned ? -most : 0, most) })
    },
    finish: (client) => client.call({ type: 'read' }),
    check: (history) => findWrongSum(history) ?? (converges ? findDivergence(history) : undefined),
  }
}

function finalReads({ operations }: History): readonly Operation[] {
  return operations.filter(({ isFinal, outcome }) => isFinal && outcome === 'ok')
}

/** Each addition with an unknown outcome may count or not, so there is a set of valid sums. */
function findWrongSum(history: History): Violation | undefined {
  const additions = history.operations.filter(({ request, outcome }) => request.type === 'add' && outcome !== 'failed')
  const deltas = (outcome: string): number[] =>
    additions.filter((each) => each.outcome === outcome).map(({ request }) => Number(request.delta))
  const acknowledged = deltas('ok').reduce((sum, delta) => sum + delta, 0)
  const unknown = deltas('unknown')
  const isSum = subsetSums(unknown)
  const wrong = finalReads(history).find(({ reply }) => !isSum(Number(reply?.value) - acknowledged))
  if (wrong === undefined) return undefined
  const doubt =
    unknown.length === 0
      ? ''
      : `, and no choice among the ${unknown.length} with an unknown outcome makes up the difference`
  const seen = `${wrong.node} returned ${wrong.reply?.value} at ${formatMs(wrong.startMs)}. The acknowledged additions sum to ${acknowledged}${doubt}`
  return { rule: 'at the end, every node counts each addition exactly once', seen, operations: [wrong, ...additions] }
}

/** Returns a test for whether some of the deltas add up to a number. Bit n of `sums` stands for `least + n`. */
function subsetSums(deltas: readonly number[]): (sum: number) => boolean {
  const least = deltas.reduce((sum, delta) => sum + Math.min(0, delta), 0)
  const range = deltas.reduce((sum, delta) => sum + Math.abs(delta), 0)
  const sums = range > DOUBT_MAX ? -1n : deltas.reduce((bits, delta) => bits | (bits << BigInt(Math.abs(delta))), 1n)
  return (sum) => sum >= least && sum <= least + range && ((sums >> BigInt(sum - least)) & 1n) === 1n
}

function findDivergence(history: History): Violation | undefined {
  const [first, ...others] = finalReads(history)
  const other = others.find(({ reply }) => reply?.value !== first?.reply?.value)
  if (first === undefined || other === undefined) return undefined
  const seen = `${first.node} returned ${first.reply?.value}, and ${other.node} returned ${other.reply?.value}`
  const unknown = history.operations.filter(({ request, outcome }) => request.type === 'add' && outcome === 'unknown')
  return { rule: 'at the end, all nodes return the same value', seen, operations: [first, other, ...unknown] }
}
