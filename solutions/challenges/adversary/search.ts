/** The search for failures that need several faults, each during the recovery from the one before. */
import { Adversary, type Controls } from '#challenges/adversary/adversary'
import { Chain, type Theme } from '#challenges/adversary/chain'
import { RareMessages } from '#challenges/adversary/rare-messages'
import { FAULTY_SHARE, nodeNames, type Plan, planActions } from '#challenges/harness/plan'
import type { RecordedRun, Test } from '#challenges/harness/run'
import type { RunSettings } from '#challenges/harness/settings'
import { type Guidance, guidedSearch } from '#message-passing/simulation/guided-search'
import type { Exchange } from '#message-passing/simulation/message-features'

/** A message that a later run can attack. */
type Reaction = Exchange & { readonly atMs: number; readonly theme: Theme }

/** A search stops after this many runs or events, which bounds its time without making it depend on the machine. */
const SEARCH_MAX = { runs: 160, events: 240_000 } as const
/** A reaction is worth attacking only if the faults may continue for this long. */
const ATTACK_MS_MIN = 700
/** How long before a message a run departs from its prefix: just after it, in time to drop it, or before its sync. */
const LEADS_MS = [-0.0001, -0.0001, 0.05, 0.05, 12] as const
/** Most requests come from the chain. These multiples of the level's rate come in addition. */
const RATE_FACTORS = [0, 0, 0.1, 0.4] as const

/** Runs the search with the given number, and returns the run that failed, if any did. `run` performs each run. */
export async function search(
  settings: RunSettings,
  number: number,
  run: (plan: Plan, drive: Test['drive'], share: number) => Promise<RecordedRun>,
): Promise<RecordedRun | undefined> {
  const { found } = await guidedSearch<Plan, RecordedRun, Reaction>({
    seed: number,
    runsMax: SEARCH_MAX.runs,
    // A race at a service lasts a few milliseconds, so it gains more from a prefix than a change of majority does.
    prefixShare: settings.services.length > 0 ? 0.65 : 0.3,
    async run(guidance) {
      const { prefix, random, share } = guidance
      const startMs = prefix ? Math.max(0, prefix.point.atMs - (LEADS_MS[random.integer(0, LEADS_MS.length)] ?? 0)) : 0
      const plan = planFrom(settings, guidance, startMs)
      const outcome = await run(plan, (controls) => drive(controls, settings, guidance, startMs), share)
      return { plan: outcome.scenario, outcome }
    },
    violation: ({ violation }) => violation?.rule,
    cost: ({ events }) => events / SEARCH_MAX.events,
  })
  return found?.outcome
}

/** Returns the faults of the prefix that start before `startMs`, its requests up to its point, and new requests. */
function planFrom(settings: RunSettings, { prefix, random }: Guidance<Plan, Reaction>, startMs: number): Plan {
  const { durationMs, nodeCount, adversary } = settings
  const nodeCounts = adversary?.nodeCounts ?? [nodeCount]
  const plan: Plan = prefix?.plan ?? {
    seed: random.integer(0, 2 ** 32),
    hosts: nodeNames(nodeCounts[random.integer(0, nodeCounts.length)] ?? nodeCount, 1),
    durationMs,
    requests: [],
    faults: [],
    isAdversarial: true,
    isContended: random.chance(settings.services.length > 0 ? 0.5 : 0.3),
  }
  const pointMs = prefix?.point.atMs ?? 0
  const rate = settings.rate * (RATE_FACTORS[random.integer(0, RATE_FACTORS.length)] ?? 0) * (plan.isContended ? 2 : 1)
  const added =
    rate === 0 ? [] : planActions({ ...settings, rate, durationMs: durationMs * FAULTY_SHARE }, plan.hosts, random)
  // The run numbers its requests again. Otherwise a new request could get an old one's number, and so its unique value.
  const kept = plan.requests.filter(({ atMs }) => atMs <= pointMs).map(({ atMs, node }) => ({ atMs, node }))
  return {
    ...plan,
    requests: [...kept, ...added.filter(({ atMs }) => atMs > pointMs)],
    faults: plan.faults.filter(({ atMs, stallAtMs = atMs }) => stallAtMs < startMs),
  }
}

async function drive(
  controls: Controls,
  settings: RunSettings,
  { prefix, random, observe }: Guidance<Plan, Reaction>,
  startMs: number,
): Promise<void> {
  const adversary = new Adversary(controls, settings, random)
  const messages = new RareMessages(adversary, controls.cluster, (feature, { node, peer, isSent }) => {
    const { theme } = chain
    const isUseful = theme !== undefined && adversary.remainingMs > ATTACK_MS_MIN
    return observe(feature, isUseful ? { node, peer, isSent, atMs: adversary.nowMs, theme } : undefined)
  })
  const chain: Chain = new Chain(adversary, controls.cluster, messages)
  if (prefix === undefined) return chain.start()
  await adversary.sleep(startMs)
  return chain.resume(prefix.point, prefix.point.theme)
}
