/** Checks a `lin-kv` history with the linearizability checker of 7.3, and explains a failure. */
import {
  canonicalJson,
  formatMs,
  formatValue,
  type History,
  type Operation,
  type Violation,
} from '#challenges/harness/workload'
import { ErrorCode } from '#challenges/node'
import { checkLinearizability, type Model } from '#key-value-service/checker/check-history'

/** An operation's claim about a key. States are JSON texts, or `MISSING`. */
interface Access {
  readonly operation: Operation
  /** The state in which it ran. */
  readonly found?: string
  /** A state in which it did not run, although the key existed. */
  readonly notFound?: string
  readonly written?: string
  readonly isCertain: boolean
}

const MISSING = 'missing'
/** The exact search of one key gives up after this many steps, and the relaxed search decides. */
const STEPS_MAX = 20_000
/** A sentence names this many operations at most. The report's timeline lists the others. */
const EVIDENCE_MAX = 4
const LESSONS = {
  order: '/07-key-value-service/7.3-linearizable',
  duplicates: '/07-key-value-service/7.2-session',
  errors: '/07-key-value-service/7.5-client',
  persistence: '/05-raft/5.4-persistence',
  /** To clients, mistakes in elections, in replication and in commitment all look the same. */
  invariants: '/challenges/reference#your-own-invariants',
  reads: '/05-raft/5.7-reads',
} as const

class SearchTooLong extends Error {}

/** Returns a violation if the operations on some key are not linearizable. Written values must be unique. */
export function checkRegisters(history: History, isStrict: boolean): Violation | undefined {
  const byKey = new Map<unknown, Operation[]>()
  for (const each of history.operations) byKey.set(each.request.key, [...(byKey.get(each.request.key) ?? []), each])
  for (const [key, operations] of byKey) {
    const accesses = operations.flatMap((each) => accessOf(each, isStrict) ?? [])
    if (isLinearizable(accesses)) continue
    const culprit = firstImpossible(accesses)
    const { why, lesson, evidence } = explain(culprit, accesses, operations, history)
    return {
      rule: 'the operations on each key are linearizable',
      seen: `on key ${formatValue(key)}, ${describe(culprit.operation)}, ${why}`,
      operations: [...new Set([...evidence, culprit.operation])],
      lesson,
      provesCause: lesson === LESSONS.errors,
    }
  }
  return undefined
}

function accessOf(operation: Operation, isStrict: boolean): Access | undefined {
  const { request, reply, outcome } = operation
  const isCertain = outcome !== 'unknown'
  if (outcome === 'failed') {
    if (!isStrict || request.type === 'write') return undefined
    if (reply?.code === ErrorCode.keyDoesNotExist) return { operation, isCertain, found: MISSING }
    const isMismatch = request.type === 'cas' && reply?.code === ErrorCode.preconditionFailed
    return isMismatch ? { operation, isCertain, notFound: canonicalJson(request.from) } : undefined
  }
  if (request.type === 'write') return { operation, isCertain, written: canonicalJson(request.value) }
  if (request.type === 'cas')
    return { operation, isCertain, found: canonicalJson(request.from), written: canonicalJson(request.to) }
  if (!isCertain || (reply?.value === null && !isStrict)) return undefined
  return { operation, isCertain, found: reply?.value === null ? MISSING : canonicalJson(reply?.value) }
}

/**
 * Writes with unknown outcomes make a search expensive. One whose value no client saw can only explain a failed `cas`, so
 * a relaxed search omits both. The relaxed search is cheap, and a history that fails it is certainly invalid.
 */
function isLinearizable(accesses: readonly Access[]): boolean {
  const relevant = new Set(accesses.filter(({ isCertain, notFound }) => isCertain && notFound === undefined))
  for (const { found } of relevant) {
    const writer = accesses.find(({ written }) => found !== undefined && written === found)
    if (writer !== undefined) relevant.add(writer)
  }
  if (!search([...relevant], Infinity)) return false
  try {
    return accesses.every(({ notFound }) => notFound === undefined) || search(accesses, STEPS_MAX)
  } catch (error) {
    if (error instanceof SearchTooLong) return true
    throw error
  }
}

function search(accesses: readonly Access[], stepsMax: number): boolean {
  let steps = 0
  const model: Model<string, Access, true> = {
    initial: MISSING,
    partOf: () => '',
    textOf: (state) => state,
    describe: ({ found, notFound, written }) => `${found} ${notFound} ${written}`,
    clueOf: ({ found, notFound, written }) => ({
      ...(found !== undefined && { found }),
      led: written === undefined ? [] : [written],
      sees: [MISSING, found ?? notFound ?? MISSING],
    }),
    step(state, { found = state, notFound, written = state }) {
      if (++steps > stepsMax) throw new SearchTooLong()
      const isPossible = found === state && (notFound === undefined || (state !== notFound && state !== MISSING))
      return isPossible ? { state: written } : undefined
    },
  }
  const operations = accesses.map((input) => ({
    client: input.operation.client,
    input,
    calledAt: input.operation.start,
    answeredAt: input.isCertain ? input.operation.end : Infinity,
    output: input.isCertain || undefined,
  }))
  return checkLinearizability(model, operations).kind === 'linearizable'
}

/** Returns the operation whose reply made the history invalid, by a binary search over the history's prefixes. */
function firstImpossible(accesses: readonly Access[]): Access {
  const certain = accesses.filter(({ isCertain }) => isCertain).sort((a, b) => a.operation.end - b.operation.end)
  let [low, high] = [0, certain.length - 1]
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    if (isLinearizable(prefixOf(accesses, certain[middle]?.operation.end ?? 0))) low = middle + 1
    else high = middle
  }
  return certain[low] as Access // an invalid history has an answered operation
}

/** Returns the history as it was at the position `end`, when later replies were still unknown. */
function prefixOf(accesses: readonly Access[], end: number): readonly Access[] {
  return accesses
    .filter(({ operation, written }) => operation.end <= end || (operation.start < end && written !== undefined))
    .map((each) => (each.operation.end <= end ? each : { ...each, isCertain: false }))
}

interface Explanation {
  readonly why: string
  readonly evidence: readonly Operation[]
  readonly lesson: string
}

function explain(
  culprit: Access,
  accesses: readonly Access[],
  operations: readonly Operation[],
  { faults }: History,
): Explanation {
  const { found, operation } = culprit
  const source = operations.find(({ request }) => canonicalJson(request.value ?? request.to) === found)
  if (found !== undefined && found !== MISSING) {
    if (source === undefined || source.start > operation.end)
      return { why: `although no client had written ${found}`, evidence: [], lesson: LESSONS.order }
    if (source.outcome === 'failed') {
      const why = `although ${describe(source)}, which promises that it had no effect`
      // A `cas` that has both failed its comparison and taken effect was executed twice.
      const wasCompared = accessOf(source, true) !== undefined
      return { why, evidence: [source], lesson: wasCompared ? LESSONS.duplicates : LESSONS.errors }
    }
  }
  const cause = lessonFor(faults)
  const others = accesses.filter((each) => each.isCertain && each !== culprit && each.operation.end < operation.end)
  const rival = others.find((each) => found !== undefined && each.found === found && each.written !== undefined)
  if (rival !== undefined && culprit.written !== undefined) {
    const why = `although ${describe(rival.operation)} too, and ${found} was written only once`
    return { why, evidence: [...(source ? [source] : []), rival.operation], lesson: cause ?? LESSONS.order }
  }
  const newer = found === undefined ? undefined : replacementOf(found, others, operation)
  if (newer !== undefined) {
    const why = `although ${describe(newer)} before that, at ${formatMs(newer.endMs)}, so ${found === MISSING ? 'the key existed' : `${found} had been replaced`}`
    const causes =
      source === undefined ? '' : `. Either a node used an old copy, or the write of ${found} took effect twice`
    // If the newer state returns, and no node ends with the old one, the read was stale, and no write was lost.
    const later = accesses.filter(
      (each) => each.isCertain && each.found !== undefined && each.operation.start > operation.end,
    )
    const replacement = others.find((each) => each.operation === newer)
    const isStale =
      culprit.written === undefined &&
      later.some((each) => each.found === (replacement?.written ?? replacement?.found)) &&
      !operation.isFinal &&
      later.every((each) => !each.operation.isFinal || each.found !== found)
    return {
      why: why + causes,
      evidence: [...(source ? [source] : []), newer],
      lesson: isStale ? LESSONS.reads : (cause ?? LESSONS.order),
    }
  }
  const evidence = contradictionOf(prefixOf(accesses, operation.end), culprit)
  const why = `which no order can reconcile with these results: ${evidence.slice(-EVIDENCE_MAX).map(describe).join('; ')}`
  return {
    why: evidence.length === 0 ? 'which no order of the requests so far can explain' : why,
    evidence: [...(source ? [source] : []), ...evidence],
    lesson: cause ?? LESSONS.order,
  }
}

/** Returns the lesson on what these faults test: a disk, a change of leader, or a request that arrives twice. */
function lessonFor(faults: History['faults']): string | undefined {
  if (faults.length === 0) return undefined
  if (faults.every(({ kind }) => kind === 'crash')) return LESSONS.persistence
  if (faults.some(({ kind }) => /partition|crash|pause/.test(kind))) return LESSONS.invariants
  return faults.some(({ kind }) => kind === 'duplication') ? LESSONS.duplicates : undefined
}

/** Forgets one result after another while the history stays invalid. Returns those that contradict the culprit. */
function contradictionOf(accesses: readonly Access[], culprit: Access): readonly Operation[] {
  let needed = accesses
  for (const access of accesses) {
    const isSource = access.written !== undefined && access.written === (culprit.found ?? culprit.notFound)
    if (!access.isCertain || access === culprit || isSource) continue
    const forgotten = access.written === undefined ? [] : [{ ...access, isCertain: false }]
    const relaxed = needed.flatMap((each) => (each === access ? forgotten : [each]))
    if (!isLinearizable(relaxed)) needed = relaxed
  }
  return needed.filter((each) => each.isCertain && each !== culprit).map(({ operation }) => operation)
}

/** Returns an operation that proves that the key had left `state` before `operation` began. */
function replacementOf(state: string, others: readonly Access[], operation: Operation): Operation | undefined {
  const ends = others.filter(({ found, written }) => (written ?? found) === state).map((each) => each.operation.end)
  const since = state === MISSING ? -1 : Math.min(...ends)
  return others.findLast(
    ({ found, written, operation: { start, end } }) =>
      end < operation.start &&
      (written ?? found ?? state) !== state &&
      (written ?? found) !== MISSING &&
      (start > since || found === state),
  )?.operation
}

function describe({ request, reply, node, startMs, outcome }: Operation): string {
  const { type, value, from, to } = request
  const what = type === 'read' ? type : type === 'write' ? `write of ${value}` : `cas from ${from} to ${to}`
  const success = type === 'read' ? `returned ${formatValue(reply?.value)}` : 'succeeded'
  const meaning = { 20: ' (no such key)', 22: ' (another value)' }[Number(reply?.code)] ?? ''
  return `the ${what} on ${node} at ${formatMs(startMs)} ${outcome === 'ok' ? success : `got error ${reply?.code}${meaning}`}`
}
