import { describe, expect, test } from 'vitest'
import type { FaultKind, InjectedFault } from '#message-passing/simulation/fault'
import { planScenario, type Scenario } from '#message-passing/simulation/scenario'
import { shrink } from '#message-passing/simulation/shrink'

const large = planScenario(2, {
  hosts: 5,
  durationMs: 8_000,
  faults: { crash: 4, pause: 4, partition: 3, hold: 3, loss: 2, delay: 2 },
})

function has(kind: FaultKind): (scenario: Scenario) => boolean {
  return ({ faults }) => faults.some((fault) => fault.kind === kind)
}

describe('shrinking a failing scenario', () => {
  test('leaves the one necessary fault, the fewest hosts and a near-minimal duration', async () => {
    const fails = async (scenario: Scenario) => has('hold')(scenario) && scenario.durationMs >= 500
    expect(large.faults.length).toBeGreaterThan(5)
    const { scenario } = await shrink(large, fails, { hostsMin: 2 })
    expect(scenario.faults.map(({ kind }) => kind)).toEqual(['hold'])
    expect(scenario.hosts).toHaveLength(2)
    expect(scenario.durationMs).toBeLessThan(500 / (7 / 8) + 1)
  })

  test('keeps two faults that are both necessary', async () => {
    const { scenario } = await shrink(large, async (each) => has('crash')(each) && has('loss')(each))
    expect(new Set(scenario.faults.map(({ kind }) => kind))).toEqual(new Set(['crash', 'loss']))
    expect(scenario.faults).toHaveLength(2)
  })

  test('removes all faults if none is necessary', async () => {
    const { scenario } = await shrink(large, async () => true)
    expect(scenario).toEqual({ seed: 2, hosts: [expect.any(String)], durationMs: 1, faults: [] })
  })

  test('keeps only the necessary actions', async () => {
    const actions = Array.from({ length: 40 }, (_, atMs) => ({
      atMs,
      kind: atMs % 9 === 4 ? 'write' : 'read',
      chance: 1,
    }))
    const writes = ({ actions: left = [] }: Scenario) => left.filter(({ kind }) => kind === 'write').length
    const { scenario } = await shrink({ ...large, actions }, async (each) => writes(each) >= 2)
    expect(scenario.actions?.map(({ kind }) => kind)).toEqual(['write', 'write'])
    expect(scenario.faults).toEqual([])
  })

  test('never tries a scenario twice', async () => {
    const tried: string[] = []
    await shrink(large, async (scenario) => {
      tried.push(JSON.stringify(scenario))
      return has('crash')(scenario)
    })
    expect(new Set(tried).size).toBe(tried.length)
  })
})

test('a scenario that cannot be shrunk is returned unchanged', async () => {
  expect((await shrink(large, async () => false)).scenario).toBe(large)
})

test('shrinking stops at `runsMax` and returns the smallest failing scenario so far', async () => {
  let runs = 0
  const fails = async (scenario: Scenario) => {
    runs += 1
    return has('hold')(scenario)
  }
  const shrunk = await shrink(large, fails, { runsMax: 5 })
  expect(runs).toBe(5)
  expect(shrunk.runs).toBe(5)
  expect(has('hold')(shrunk.scenario)).toBe(true)
})

test('removing a host removes its faults, and keeps a partition among the other hosts', async () => {
  const faults: readonly InjectedFault[] = [
    { kind: 'partition', some: ['a', 'c'], others: ['b'], atMs: 1, untilMs: 9 },
    { kind: 'one-way partition', some: ['c'], others: ['a'], atMs: 1, untilMs: 9 },
    { kind: 'crash', host: 'c', atMs: 1, untilMs: 9 },
    { kind: 'hold', from: 'a', to: 'c', atMs: 1, untilMs: 9 },
    { kind: 'loss', probability: 0.1, atMs: 1, untilMs: 9 },
  ]
  const scenario: Scenario = { seed: 1, hosts: ['a', 'b', 'c'], durationMs: 10, faults }
  const needs = async ({ hosts, faults: left }: Scenario) =>
    hosts.includes('a') && hosts.includes('b') && left.some(({ kind }) => kind === 'partition') && left.length >= 2
  const smallest = (await shrink(scenario, needs, { hostsMin: 2 })).scenario
  expect(smallest.hosts).toEqual(['a', 'b'])
  expect(smallest.faults).toEqual([
    { kind: 'partition', some: ['a'], others: ['b'], atMs: 1, untilMs: 9 },
    { kind: 'loss', probability: 0.1, atMs: 1, untilMs: 9 },
  ])
})
