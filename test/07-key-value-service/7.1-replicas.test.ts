import { expect, test } from 'vitest'
import type { Outcome } from '#key-value-service/service'
import { Simulation } from '#message-passing/simulation'
import type { Segment } from '#networking/transport/segment'
import { SimulatedService } from './fixtures/simulated-service.ts'
import { fromText } from './fixtures/store-bytes.ts'
import { set } from './fixtures/store-fixture.ts'

test('of several concurrent compare-and-swap writes, exactly one succeeds', async () => {
  const simulation = new Simulation<Segment>({ seed: 1 })
  const hosts = ['a', 'b', 'c']
  const service = new SimulatedService(simulation, hosts)
  const outcomes: Outcome[] = []
  simulation.at(1_000, () => service.node('a')?.update(set('seats', '7'), () => {}))
  simulation.at(1_500, () => {
    const update = set('seats', '6', { condition: { kind: 'equal', value: fromText('7') } })
    for (const host of hosts) service.node(host)?.update(update, (outcome) => outcomes.push(outcome))
  })
  await simulation.run(2_000)
  const kinds = outcomes.map(({ kind }) => kind).toSorted()
  expect(
    kinds,
    'a set must write only if its condition holds, and otherwise return absent, so only one of three swaps from 7 to 6 succeeds',
  ).toEqual(['absent', 'absent', 'done'])
})
