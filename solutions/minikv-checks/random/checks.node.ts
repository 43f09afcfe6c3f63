/** The random checks of stage 7. Each draws from all faults, and adds the situations and the demands of its checkpoint. */
import { type Scenario, scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { Changes } from '#minikv-checks/random/changes.node'
import { Rounds, type Settings } from '#minikv-checks/random/rounds.node'
import { catchUp, change, election, reelection, snapshot } from '#minikv-checks/random/situations.node'
import { type Data, LARGE, SMALL } from '#minikv-checks/random/workload.node'

const ROUNDS = 4

interface RandomCheck extends Omit<Scenario, 'run'>, Pick<Settings, 'situations' | 'catchesUp'> {
  /** The seeds take turns at these. */
  readonly data: readonly Data[]
}

/** With spare hosts, the members change in every round. */
function randomCheck({ situations, catchesUp, data, ...rest }: RandomCheck, firstRound: number): Check {
  return scenario({
    ...rest,
    async run(cluster, seed) {
      const logBytes = variant(seed, [3_000, 3_000, 1, 3_000, 600])
      cluster.network.dropsPackets = seed % 7 === 4
      if (seed % 7 === 3) cluster.network.slowDown(19)
      const rounds = await Rounds.start(cluster, { situations, catchesUp, data: variant(seed, data), logBytes })
      const changes = rest.spares === undefined ? undefined : new Changes(cluster)
      for (let round = 0; round < ROUNDS; round++)
        if (cluster.acts()) await rounds.play(firstRound + (seed - 1) * ROUNDS + round, await changes?.next())
      await rounds.deliverLate()
      cluster.lab.aimsAt('a fault strikes in the situation of its round', rounds.hits > 0)
    },
  })
}

/** The checks of each step. */
export const RANDOM_CHECKS: Readonly<Record<'7a' | '7b' | '7c' | '7d', readonly Check[]>> = {
  '7a': [
    randomCheck(
      {
        name: 'commands are linearizable while nodes take snapshots and fail',
        checkpoint: 4,
        seeds: 3,
        situations: [snapshot, snapshot, snapshot, election],
        data: [SMALL],
        catchesUp: false,
      },
      0,
    ),
    randomCheck(
      {
        name: 'commands are linearizable while faults hit slow snapshots',
        checkpoint: 6,
        seeds: 3,
        situations: [snapshot],
        data: [SMALL],
        catchesUp: false,
      },
      12,
    ),
  ],
  '7b': [
    randomCheck(
      {
        name: 'commands are linearizable while nodes fall behind and catch up',
        checkpoint: 1,
        seeds: 3,
        situations: [catchUp, catchUp, catchUp, snapshot],
        data: [SMALL],
        catchesUp: true,
      },
      24,
    ),
    randomCheck(
      {
        name: 'commands are linearizable while faults hit slow installs',
        checkpoint: 3,
        seeds: 3,
        situations: [catchUp],
        data: [LARGE],
        catchesUp: true,
      },
      36,
    ),
  ],
  '7c': [
    randomCheck(
      {
        name: 'reads at every node are linearizable under random faults',
        checkpoint: 4,
        seeds: 4,
        situations: [election, election, reelection, catchUp],
        data: [SMALL, SMALL, LARGE],
        catchesUp: true,
      },
      48,
    ),
  ],
  '7d': [
    randomCheck(
      {
        name: 'commands are linearizable while members change under random faults',
        checkpoint: 7,
        seeds: 4,
        spares: 3,
        situations: [change, change, catchUp, snapshot, election],
        data: [SMALL],
        catchesUp: true,
      },
      64,
    ),
  ],
}
