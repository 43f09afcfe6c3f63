/** The ways in which a failing plan can become smaller. */
import type { Plan } from '#challenges/harness/plan'
import type { RunResult } from '#challenges/harness/run'
import { type Reducer, sublists, type Trial } from '#message-passing/simulation/explore'
import { faultWithout } from '#message-passing/simulation/shrink'

type Failed = Trial<Plan, RunResult>

/** Returns the passes of shrinking. Faults and nodes are few and explain the most, so they go before the requests. */
export function reductions(nodeCountMin: number): readonly Reducer<Plan, RunResult>[] {
  function* coarse({ plan }: Failed): Generator<Plan> {
    for (const faults of sublists(plan.faults)) yield { ...plan, faults }
    if (plan.hosts.length > nodeCountMin) for (const host of plan.hosts.toReversed()) yield withoutNode(plan, host)
  }
  function* fine(failed: Failed): Generator<Plan> {
    const { plan } = failed
    for (const requests of sublists(plan.requests)) yield { ...plan, requests }
    yield* coarse(failed)
  }
  return [shorter, fewerKinds, coarse, shorter, certain, fine, fewerKinds, shorter]
}

/** Cuts off the end of the run, which changes nothing that happened before. */
function* shorter({ plan, outcome }: Failed): Generator<Plan> {
  const evidenceMs = (outcome.violation?.operations ?? []).reduce(
    (latest, { isFinal, endMs }) => (isFinal ? latest : Math.max(latest, endMs)),
    0,
  )
  const shares = [1 / 2, 3 / 4, 7 / 8].map((share) => plan.durationMs * share)
  for (const durationMs of [evidenceMs, outcome.simulatedMs, ...shares].map(Math.ceil)) {
    if (durationMs === 0 || durationMs >= plan.durationMs) continue
    const requests = plan.requests.filter(({ atMs }) => atMs <= durationMs)
    const faults = plan.faults.filter(({ atMs, stallAtMs = atMs }) => stallAtMs <= durationMs)
    yield { ...plan, durationMs, requests, faults }
  }
}

function* fewerKinds({ plan }: Failed): Generator<Plan> {
  const { faults } = plan
  for (const kind of new Set(faults.map(({ kind }) => kind)))
    yield { ...plan, faults: faults.filter((fault) => fault.kind !== kind) }
  if (faults.some(({ stallAtMs }) => stallAtMs !== undefined))
    yield { ...plan, faults: faults.map((fault) => ({ ...fault, stallAtMs: undefined })) }
}

/** Which messages a random fault hits changes with every removal, so a fault that hits all of them shrinks further. */
function* certain({ plan }: Failed): Generator<Plan> {
  if (!plan.faults.some((fault) => 'probability' in fault)) return
  yield { ...plan, faults: plan.faults.map((fault) => ('probability' in fault ? { ...fault, probability: 1 } : fault)) }
}

/** The other nodes receive the removed node's requests. */
function withoutNode(plan: Plan, removed: string): Plan {
  const hosts = plan.hosts.filter((host) => host !== removed)
  const requests = plan.requests.map((request, index) =>
    request.node === removed ? { ...request, node: hosts[index % hosts.length] ?? '' } : request,
  )
  return { ...plan, hosts, requests, faults: plan.faults.flatMap((fault) => faultWithout(fault, removed)) }
}
