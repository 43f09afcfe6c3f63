/** The random checks of stage 7. Each draws from all faults, and adds the situations and the demands of its checkpoint. */
import { type Scenario, scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { Changes } from '#minikv-checks/random/changes.node'
import { Rounds, type Settings } from '#minikv-checks/random/rounds.node'
import {
  catchUp,
  change,
  election,
  hangingSnapshot,
  overtakenSnapshot,
  reelection,
  snapshot,
} from '#minikv-checks/random/situations.node'
import { LARGE, MEDIUM, SMALL } from '#minikv-checks/random/workload.node'

interface RandomCheck extends Omit<Scenario, 'run'>, Omit<Settings, 'logBytes'> {
  /** The number of rounds in each run. Default: 2, because some mistakes show only the second time. */
  readonly rounds?: number
}

/** With spare hosts, the members change in every round. */
function randomCheck({ rounds: count = 2, ...settings }: RandomCheck): Check {
  return scenario({
    ...settings,
    async run(cluster, seed) {
      const logBytes = variant(seed, [3_000, 3_000, 1, 3_000, 600])
      cluster.network.dropsPackets = seed % 7 === 4
      if (seed % 7 === 3) cluster.network.slowDown(19)
      const rounds = await Rounds.start(cluster, { ...settings, logBytes })
      const changes = settings.spares === undefined ? undefined : new Changes(cluster)
      let played = 0
      for (let round = (seed - 1) * count; round < seed * count; round++) {
        if (!cluster.acts()) continue
        await rounds.play(round, await changes?.next())
        played++
      }
      // Another fault can keep a situation from coming about. If that has happened in every round, the run gets one more.
      if (played === count && rounds.hits === 0 && cluster.acts())
        await rounds.play(seed * count, await changes?.next())
      await rounds.deliverLate()
      // Some later seeds miss by chance, and still test something.
      if (seed <= settings.seeds) cluster.lab.aimsAt('a fault strikes in the situation of its round', rounds.hits > 0)
    },
  })
}

/** The checks of each step. */
export const RANDOM_CHECKS: Readonly<Record<'7a' | '7b' | '7c' | '7d', readonly Check[]>> = {
  '7a': [
    randomCheck({
      name: 'commands are linearizable while nodes take snapshots and fail',
      checkpoint: 4,
      seeds: 2,
      situations: [snapshot, snapshot, snapshot, election],
      data: SMALL,
      catchesUp: false,
    }),
    randomCheck({
      name: 'commands are linearizable while faults hit slow snapshots',
      checkpoint: 6,
      seeds: 5,
      situations: [snapshot, hangingSnapshot],
      data: MEDIUM,
      hasSlowDisks: true,
      catchesUp: false,
    }),
  ],
  '7b': [
    randomCheck({
      name: 'commands are linearizable while nodes fall behind and catch up',
      checkpoint: 1,
      seeds: 6,
      situations: [catchUp, catchUp, overtakenSnapshot],
      data: MEDIUM,
      catchesUp: true,
    }),
    randomCheck({
      name: 'commands are linearizable while faults hit slow installs',
      checkpoint: 3,
      seeds: 3,
      situations: [catchUp],
      data: LARGE,
      hasSlowDisks: true,
      catchesUp: true,
    }),
  ],
  '7c': [
    randomCheck({
      name: 'reads at every node are linearizable under random faults',
      checkpoint: 4,
      seeds: 6,
      situations: [election, election, reelection, catchUp],
      data: SMALL,
      catchesUp: true,
    }),
  ],
  '7d': [
    randomCheck({
      name: 'commands are linearizable while members change under random faults',
      checkpoint: 7,
      seeds: 6,
      spares: 3,
      rounds: 3,
      situations: [change, change, change, catchUp, snapshot, election],
      data: SMALL,
      catchesUp: true,
    }),
  ],
}
