/** Tests a program in any language, once and in real time. */
import { nodeNames, planRun } from '#challenges/harness/plan'
import { ReplayTrace } from '#challenges/harness/replay'
import { type Failure, failureOf } from '#challenges/harness/report'
import { type RunResult, runPlan, type Test } from '#challenges/harness/run'
import type { RunSettings } from '#challenges/harness/settings'
import { ProcessNodes, type ProcessOptions } from '#challenges/processes/runtime.node'
import { Random } from '#message-passing/random'
import type { InjectedFault } from '#message-passing/simulation/fault'
import type { Scenario } from '#message-passing/simulation/scenario'

/** A test of processes. */
export interface ProcessTest extends Omit<Test, 'runtime'>, ProcessOptions {
  /** The workload's name. */
  readonly name: string
  readonly seed: number
  /** The nodes' names. Default: `n0`, `n1` and so on. */
  readonly nodes?: readonly string[] | undefined
  /** The mean duration of a fault, and of the time between two faults of one kind. */
  readonly faultIntervalMs: number
  /** The command that runs the test again. */
  readonly rerun: string
}

/** Maelstrom's `--node-count` numbers the nodes from 0, and programs that were written for it rely on `n0`. */
const FIRST_NODE_NUMBER = 0
/** How many seeds are tried for one fault. A partition of a single node is never found. */
const DRAWS_MAX = 50

/** Runs the test. No process outlives it, nor this process. */
export async function testProcesses(test: ProcessTest): Promise<RunResult & { readonly failure: Failure | undefined }> {
  const runtime = new ProcessNodes(test)
  const close = (): void => runtime.close()
  process.on('exit', close)
  try {
    const trace = new ReplayTrace()
    const { nodes = nodeNames(test.settings.nodeCount, FIRST_NODE_NUMBER) } = test
    const found = {
      ...planRun({ ...test.settings, faults: {} }, test.seed, nodes),
      faults: recurringFaults(test, nodes),
    }
    const result = await runPlan({ ...test, runtime }, found, trace)
    const context = {
      name: `${test.name}-processes`,
      check: `${test.name}, as processes`,
      command: test.rerun,
      found,
      lesson: undefined,
    }
    return { ...result, failure: result.violation && failureOf(result, trace, context) }
  } finally {
    process.off('exit', close)
    close()
  }
}

/** Returns what the settings ask for, and a run of processes has not done. */
export function skippedBy(
  { faults, adversary, budget, rate, durationMs }: RunSettings,
  { history }: RunResult,
): readonly string[] {
  const absent = recurringKinds(faults).filter((kind) =>
    kind === 'blackout'
      ? !history.faults.some(
          ({ kind, atMs }, _, all) =>
            kind === 'crash' && all.filter((each) => each.atMs === atMs).length >= history.nodes.length,
        )
      : !history.faults.some((fault) => fault.kind === kind),
  )
  const simulated = [
    adversary && 'the adversary',
    (faults.drift || faults.jump) && 'clock faults',
    (faults.crash || faults['restart storm']) && 'the loss of unsynced writes',
    faults['restart storm'] && 'restarts at the pace of a storm',
    'syncsPerOperation' in budget && 'the budget for syncs',
  ].filter(Boolean)
  const [planned, sent] = [
    Math.round((rate * durationMs) / 1_000),
    history.operations.filter(({ isFinal }) => !isFinal).length,
  ]
  return [
    ...(simulated.length > 0 ? [`${simulated.join(', ')} (only in the simulator)`] : []),
    ...(absent.length > 0 ? [`${absent.join(', ')} (the run was too short, or had too few nodes)`] : []),
    // The number of requests is random, so only a shortfall of four standard deviations counts.
    ...(sent < planned - 4 * Math.sqrt(planned)
      ? [`about ${planned - sent} of ${planned} requests (their node was down, or all of its clients were waiting)`]
      : []),
  ]
}

/** The clocks of processes can't be changed. They start too slowly for a storm, so they get its faults at the usual pace. */
function recurringKinds(faults: RunSettings['faults']): readonly string[] {
  return Object.keys(faults)
    .flatMap((kind) => (kind === 'restart storm' ? ['crash', 'partition', 'delay'] : [kind]))
    .filter((kind) => !['drift', 'jump', 'rolling outage'].includes(kind))
}

/**
 * There is only one run, so every kind of fault must occur in it: each kind starts and stops in turn. Faults that stop
 * machines share one sequence.
 */
function recurringFaults(
  { settings, seed, faultIntervalMs }: ProcessTest,
  nodes: readonly string[],
): Scenario['faults'] {
  const random = new Random(seed).fork('recurring faults')
  const sequences = new Map<string, string[]>()
  for (const kind of recurringKinds(settings.faults)) {
    const target = /crash|pause|blackout/.test(kind) ? 'machines' : kind.replace('one-way ', '')
    sequences.set(target, [...(sequences.get(target) ?? []), kind])
  }
  const outage = { 'rolling outage': settings.faults['rolling outage'] ?? 0 } // it has a schedule of its own
  const faults: InjectedFault[] = [...planRun({ ...settings, faults: outage }, seed, nodes).faults]
  const intervalMs = (): number => Math.ceil(faultIntervalMs * (0.5 + random.uniform()))
  for (const sequence of sequences.values()) {
    for (let turn = 0, atMs = intervalMs(); atMs < settings.durationMs; turn++) {
      const untilMs = Math.min(atMs + intervalMs(), settings.durationMs)
      const drawn = drawFaults(settings, nodes, sequence[turn % sequence.length] ?? '', random)
      faults.push(...drawn.map((fault) => ({ ...fault, stallAtMs: undefined, atMs, untilMs })))
      atMs = untilMs + intervalMs()
    }
  }
  return faults.sort((left, right) => left.atMs - right.atMs)
}

function drawFaults(settings: RunSettings, nodes: readonly string[], kind: string, random: Random): Scenario['faults'] {
  for (let draw = 0; draw < DRAWS_MAX; draw++) {
    const { faults } = planRun(
      { ...settings, durationMs: 2_000, rate: 10, faults: { [kind]: 1 } },
      random.integer(0, 2 ** 32),
      nodes,
    )
    if (faults.length > 0) return faults
  }
  return []
}
