/** Clients of earlier releases share locks and sagas with today's client, on a simulated cluster. */
// @module-tag exhaustive
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as work } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import * as quorum from 'quorum/client'
import { type Setup, simulate } from 'quorum/sim'
import { beforeAll, describe, expect, type TestContext, test } from 'vitest'
import { bundle } from '../../../chapters/commands/packaging/build-client.ts'
import { sharedRelease } from '../../released/checkout.ts'
import { commitOf } from '../../released/releases.ts'
import { CALM } from '../../sim/support.ts'

const libraries = new Map([['today', quorum]])

beforeAll(async () => {
  for (const version of ['0.2.0', '0.3.0', '0.4.0']) {
    const tree = sharedRelease(commitOf(version))
    if (tree === undefined) continue
    const file = join(tree, 'client.mjs')
    writeFileSync(file, bundle(tree, 'chapters/client.ts'))
    libraries.set(version, await import(pathToFileURL(file).href))
  }
}, 180_000)

describe('during an upgrade', { timeout: 180_000 }, () => {
  const connectWith = (library: typeof quorum) => library.connect({ nodes: ['db:8380'] })
  const stepsThat = (run: () => Promise<unknown>): quorum.SagaStep[] => [
    { name: 'charge', run: () => run().then(() => 'done'), compensate: async () => {} },
  ]

  /** Simulates a store and the hosts that `setUp` declares, with one library for each of the two versions. */
  async function simulateWith(
    context: TestContext,
    versions: readonly string[],
    setUp: (first: typeof quorum, second: typeof quorum) => Setup,
  ): Promise<void> {
    const [first, second] = versions.map((version) => libraries.get(version))
    if (!first || !second) return context.skip('the git history lacks a release')
    await simulate(CALM, (sim) => [sim.kv('db', { nodes: 1 }), setUp(first, second)(sim)])
  }

  test.for([
    ['0.3.0', 'today'],
    ['today', '0.3.0'],
    ['0.4.0', 'today'],
    ['today', '0.4.0'],
  ])('a runner of %s keeps its saga from a call of %s until it crashes', (versions, context) =>
    simulateWith(context, versions, (runner, resumer) => (sim) => {
      sim.server('runner', async () =>
        runner.saga(
          await connectWith(runner),
          '7',
          stepsThat(() => work(1e6)),
        ),
      )
      sim.at(40_000, () => sim.crash('runner'))
      sim.client('resumer', async () => {
        const kv = await connectWith(resumer)
        const steps = stepsThat(async () => {})
        const options = () => (resumer === quorum ? { signal: AbortSignal.timeout(2_000) } : {})
        while (!(await resumer.saga(kv, '7', steps, options()).catch(() => false)));
        expect(sim.nowMs).toSatisfy((ms: number) => ms > 46_000 && ms < 54_000)
        await work(10_000)
        expect((await kv.list('')).entries.map(({ key }) => key)).toEqual(['saga:7'])
      })
    }),
  )

  test.for(['0.2.0', '0.3.0'])(
    "a client of %s lists only the log of a saga that today's client runs",
    (version, context) =>
      simulateWith(context, [version, 'today'], (old) => (sim) => {
        const listed: string[] = []
        const list = async () => {
          for await (const { id, phase } of old.listSagas(await connectWith(old))) listed.push(`${id} ${phase}`)
        }
        sim.client('runner', async () => quorum.saga(await connectWith(quorum), '7', stepsThat(list)))
        sim.atEnd('the timer is no saga', () => listed.join() === '7 running' || listed.join())
      }),
  )

  test.for([
    ['0.2.0', 'today'],
    ['0.3.0', 'today'],
    ['today', '0.2.0'],
    ['today', '0.3.0'],
    ['0.4.0', 'today'],
    ['today', '0.4.0'],
  ])('a lock that a client of %s has abandoned is free for %s when its lease ends', (versions, context) =>
    simulateWith(context, versions, (holder, other) => (sim) => {
      sim.client('ada', async () => {
        const lock = other.distributedLock(await connectWith(other), 'job')
        await holder.distributedLock(await connectWith(holder), 'job').acquire(5_000, 0)
        await work(4_800)
        expect(await lock.acquire(1_000, 0)).toBeUndefined()
        await work(300)
        expect(await lock.acquire(1_000, 0)).toBeDefined()
      })
    }),
  )
})
