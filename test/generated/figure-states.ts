/** The initial state of each figure, which a page shows before its scripts run, and in print. */
import { runCancelled } from '../../.vitepress/theme/figures/cancelled/run.ts'
import { runPause } from '../../.vitepress/theme/figures/coordinated-omission/run.ts'
import { runCoasts } from '../../.vitepress/theme/figures/cross-region/run.ts'
import { runCall } from '../../.vitepress/theme/figures/deadline/run.ts'
import { runDisk } from '../../.vitepress/theme/figures/disk/run.ts'
import { OPENING as DISK } from '../../.vitepress/theme/figures/disk/setups.ts'
import { beginGossip } from '../../.vitepress/theme/figures/gossip/run.ts'
import { oldAnswer } from '../../.vitepress/theme/figures/history/presets.ts'
import { judgeBars } from '../../.vitepress/theme/figures/history/run.ts'
import { runBoth } from '../../.vitepress/theme/figures/layers/run.ts'
import { runLease } from '../../.vitepress/theme/figures/lease/run.ts'
import { runStranger } from '../../.vitepress/theme/figures/mutual-tls/run.ts'
import { runOverload } from '../../.vitepress/theme/figures/overload/run.ts'
import { runStorm } from '../../.vitepress/theme/figures/overload/storm.ts'
import { beginPartition } from '../../.vitepress/theme/figures/partition/run.ts'
import { runQuorums } from '../../.vitepress/theme/figures/quorums/run.ts'
import { Servers as FlagServers } from '../../.vitepress/theme/figures/reused-flag/servers.ts'
import { runRing } from '../../.vitepress/theme/figures/ring/run.ts'
import { Fleet } from '../../.vitepress/theme/figures/rollout/fleet.ts'
import { Servers as FrontServers } from '../../.vitepress/theme/figures/shard-map-gossip/servers.ts'
import { Nodes } from '../../.vitepress/theme/figures/shards/nodes.ts'
import { runSlowPut } from '../../.vitepress/theme/figures/slow-put/run.ts'
import { runStreaming } from '../../.vitepress/theme/figures/slow-put/streaming.ts'
import { runSnapshot } from '../../.vitepress/theme/figures/snapshot-isolation/run.ts'
import { ActorTree, type Rules } from '../../.vitepress/theme/figures/supervision/actor-tree.ts'
import { captionOf } from '../../.vitepress/theme/figures/supervision/caption.ts'
import { runFeatureFile } from '../../.vitepress/theme/figures/supervision/feature-file.ts'
import { runGenerals } from '../../.vitepress/theme/figures/two-generals/run.ts'
import { runCommit, WRITES } from '../../.vitepress/theme/figures/two-phase-commit/run.ts'
import { Service } from '../../.vitepress/theme/figures/unbounded-queue/service.ts'
import { beginWorkerGroup } from '../../.vitepress/theme/figures/workers/run.ts'

const indented = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`
const compact = (value: unknown): string => `${JSON.stringify(value)}\n`

/** Returns a setup together with the result of running it, under the name `field`. */
async function played<Setup>(run: (setup: Setup) => unknown, setup: NoInfer<Setup>, field = 'run'): Promise<object> {
  return { setup, [field]: await run(setup) }
}

const START = { beginning: 0, actions: [], atMs: 0 }

/** The generator of each file, by its path in `.vitepress/theme/figures/`. */
export const FIGURE_STATES: Readonly<Record<string, () => Promise<string>>> = {
  'cancelled/golden/opening.json': async () =>
    indented(await played(runCancelled, { policy: 'forget', cancelled: [] })),
  'coordinated-omission/golden/opening.json': async () =>
    compact(await played(runPause, { pauseMs: 2_000, parts: 1 }, 'waits')),
  'cross-region/golden/opening.json': async () =>
    indented(await played(runCoasts, { confirmedBy: 'primary', actions: ['write', 'write', 'write'] })),
  'deadline/golden/opening.json': async () =>
    indented(await played(runCall, { latencyMs: 20, workMs: 200, timeoutMs: 150, travels: true })),
  'disk/golden/opening.json': async () => indented(await runDisk(DISK)),
  'gossip/golden/opening.json': async () => indented(await beginGossip()({ ...START, start: { relayCount: 3 } })),
  'history/golden/opening.json': async () => indented(judgeBars(oldAnswer.setup)),
  'layers/golden/opening.json': async () => compact(await played(runBoth, { failing: 60, attemptsMax: 3 }, 'runs')),
  'lease/golden/opening.json': async () => indented(await played(runLease, { driftPercent: 12, allowed: 1 })),
  'mutual-tls/golden/opening.json': async () =>
    compact(await played(runStranger, { isEncrypted: false, asksNames: false })),
  async 'overload/golden/opening.json'() {
    const precautions = { budget: false, breaker: false, shedding: false, deadlines: false }
    return indented(await played(runOverload, { callsPerSecond: 40, ...precautions, troubleMs: 3_000 }, 'seconds'))
  },
  'overload/golden/retry-storm.json': async () =>
    indented(await played(runStorm, { actions: [], budget: false, shedding: false, deadlines: false })),
  'partition/golden/opening.json': async () => indented(await beginPartition()({ ...START, start: null })),
  async 'quorums/golden/opening.json'() {
    const reachable = ['ab', 'bc', 'ac'].map((replicas) => [...replicas])
    return indented(await played(runQuorums, { w: 2, r: 2, reachable, losesRepairs: false }))
  },
  'reused-flag/golden/opening.json': async () => indented(new FlagServers(3).picture),
  'ring/golden/opening.json': async () =>
    compact(await played(runRing, { placement: 'ring', tokensPerNode: 1, nodes: [...'abcd'], changed: null })),
  'rollout/golden/a-file-for-all.json': async () => compact((await Fleet.begin('file')).view),
  'rollout/golden/opening.json': async () => compact((await Fleet.begin('release')).view),
  'shard-map-gossip/golden/opening.json': async () => indented((await FrontServers.begin()).view),
  'shards/golden/opening.json': async () => compact((await Nodes.begin()).view),
  'slow-put/golden/opening.json': async () => compact({ seed: 15, put: await runSlowPut(15) }),
  'slow-put/golden/streaming.json': async () => indented(await played(runStreaming, { actions: [] })),
  'snapshot-isolation/golden/openings.json': async () =>
    indented({
      'read-skew': await played(runSnapshot, { situation: 'read-skew', forUpdate: false, order: [0, 0, 1, 1, 1] }),
      'write-skew': await played(runSnapshot, { situation: 'write-skew', forUpdate: false, order: [0, 1, 0, 1] }),
    }),
  'supervision/golden/feature-file.json': async () =>
    indented(await played(runFeatureFile, { isChecked: false, actions: [] })),
  async 'supervision/golden/opening.json'() {
    const rules: Rules = { scope: 'one-for-one', directive: 'restart' }
    const tree = new ActorTree(rules)
    await tree.clock.advance(2_600)
    return indented({ summaries: tree.summaries, sentence: captionOf(tree.failures, rules) })
  },
  'two-generals/golden/opening.json': async () =>
    indented(await played(runGenerals, { protocol: 'acknowledge', messages: 4, captured: [] })),
  'two-phase-commit/golden/opening.json': async () => indented(await played(runCommit, { writes: WRITES })),
  async 'unbounded-queue/golden/opening.json'() {
    const service = new Service('none')
    await service.pass(2_300)
    return indented(service.picture)
  },
  'workers/golden/opening.json': async () =>
    compact(await beginWorkerGroup()({ ...START, start: { rule: 'evening % workers', isOrderly: false } })),
}
