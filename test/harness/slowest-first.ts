/** Starts the slowest test files first, so that none of them runs alone at the end while the other cores are idle. */
import type { TestSpecification } from 'vitest/node'
import { PageOrder } from '../../chapters/commands/exercise-runner/sequencer.ts'

/** The start of the paths of slow tests, roughly from the slowest. The summary of `.ci/run` lists the ten slowest files. */
const SLOWEST = [
  'test/minikv/integration/route.',
  'test/minikv/integration/',
  'test/sim/integration/',
  'test/tooling/integration/self-check', // these compute while the next ones wait for their clusters
  'test/tooling/integration/minikv-',
  'test/service/upgrades/integration/rolling-',
  'test/client/integration/',
  'test/service/tls/integration/',
  'test/site/dev-server',
  'test/site/minikv-editor',
  'test/site/pages',
  'test/site/example-outputs',
  'test/site/minikv-reports',
  'test/site/checks-in-page',
  'test/site/playground.',
  'test/site/published',
  'test/site/minikv-journey',
  'test/site/challenges',
  'test/site/editor',
  'test/site/replay',
  'test/site/panel',
  'test/site/reading',
  'test/site/start',
  'test/site/offline',
]

export class SlowestFirst extends PageOrder {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification) => {
      const rank = SLOWEST.findIndex((start) => moduleId.includes(`/${start}`))
      return rank === -1 ? SLOWEST.length : rank
    }
    return (await super.sort(files)).sort((left, right) => rankOf(left) - rankOf(right))
  }
}
