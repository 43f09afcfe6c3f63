import { describe, expect, test } from 'vitest'
import type { ServerId } from '#raft/core/messages'
import { runScriptedScenario, type ScenarioControls } from './fixtures/scripted-scenario.ts'

/** Several times the maximum election timeout. */
const LONG_MS = 1_500

/** Cuts the links between these pairs in both directions, and repairs all other links. */
function cutPairs({ simulation }: ScenarioControls, pairs: readonly (readonly [ServerId, ServerId])[]): void {
  simulation.network.repair()
  for (const [one, other] of pairs) simulation.network.partition([one], [other])
}

/** Formats the current leader and its term. */
async function leaderAndTerm(stage: ScenarioControls): Promise<string> {
  const leader = await stage.leader()
  return `${leader} in term ${stage.cluster.state(leader).term}`
}

describe('a cluster with PreVote and CheckQuorum', () => {
  test('elects a leader, and a new one after each crash of the leader', () =>
    runScriptedScenario({ servers: 5, isStable: true }, async (stage) => {
      for (let round = 0; round < 3; round++) {
        const leader = await stage.leader()
        stage.crash(leader)
        await stage.agree(3)
        stage.restart(leader)
      }
    }))

  test('is not disrupted by a server that rejoins after a long partition', () =>
    runScriptedScenario({ servers: 3, isStable: true }, async (stage) => {
      const before = await leaderAndTerm(stage)
      const [isolated = ''] = stage.others(await stage.leader())
      stage.cut(isolated)
      await stage.pass(LONG_MS)
      stage.join(isolated)
      await stage.pass(LONG_MS)
      expect(
        await leaderAndTerm(stage),
        `a server may start a term only with a majority of pre-votes, which servers with an active leader must deny (${isolated} has rejoined)`,
      ).toBe(before)
    }))

  test('keeps its leader on a network that loses one message in ten', () =>
    runScriptedScenario({ servers: 5, isStable: true, unreliable: true }, async (stage) => {
      const before = await leaderAndTerm(stage)
      await stage.pass(4 * LONG_MS)
      expect(await leaderAndTerm(stage), 'a lost heartbeat must not cause an election').toBe(before)
    }))

  test('keeps its leader when only the link between the leader and one follower is cut', () =>
    runScriptedScenario({ servers: 3, isStable: true }, async (stage) => {
      const before = await leaderAndTerm(stage)
      const leader = await stage.leader()
      const [isolated = ''] = stage.others(leader)
      cutPairs(stage, [[leader, isolated]])
      for (let n = 0; n < 5; n++) {
        await stage.agree(2)
        await stage.pass(LONG_MS / 5)
      }
      const rule = `${isolated} can't reach the leader, but the third server can, and must refuse to replace it`
      expect(`${leader} in term ${stage.cluster.state(leader).term}`, rule).toBe(before)
    }))

  test('commits while some majority is fully connected, whichever other links are cut', () =>
    runScriptedScenario({ servers: 5, isStable: true }, async (stage) => {
      for (let round = 0; round < 3; round++) {
        const core = stage.servers.filter((_, n) => n !== round && n !== (round + 2) % 5)
        const pairs = stage.servers.flatMap((one, at) =>
          stage.servers.slice(at + 1).map((other) => [one, other] as const),
        )
        cutPairs(
          stage,
          pairs.filter((pair) => !pair.every((id) => core.includes(id)) && stage.random.chance(0.6)),
        )
        await stage.pass(LONG_MS)
        const terms = core.map((id) => stage.cluster.state(id).term)
        for (let n = 0; n < 3; n++) await stage.agree(3)
        await stage.pass(LONG_MS)
        expect(
          core.map((id) => stage.cluster.state(id).term),
          `${core.join(', ')} can reach one another, so there must be no further election`,
        ).toEqual(terms)
      }
    }))

  test('replaces a leader that can send heartbeats but receives nothing', () =>
    runScriptedScenario({ servers: 3, isStable: true }, async (stage) => {
      const sendOnly = await stage.leader()
      for (const other of stage.others(sendOnly)) stage.simulation.network.link(other, sendOnly).change({ loss: 1 })
      const others = stage.others(sendOnly)
      await stage.until('another server is the leader', 2_000, () => stage.cluster.leaders(others).length === 1)
    }))
})

describe('a leader that transfers its leadership', () => {
  test.each([
    ['', {}],
    [', with a compacted log', { snapshotEvery: 4 }],
  ])('is replaced within a few round trips, and no command is lost%s', (_, options) =>
    runScriptedScenario({ servers: 3, isStable: true, ...options }, async (stage) => {
      const leader = await stage.leader()
      await stage.agree(3)
      const commands = Array.from({ length: 20 }, () => stage.propose(leader))
      const beganAtMs = stage.simulation.nowMs
      const [successor = ''] = stage.others(leader)
      stage.cluster.handOver(leader, successor)
      await stage.until(`${successor} is the leader`, 100, () => stage.cluster.leaders()[0] === successor)
      expect(stage.simulation.nowMs - beganAtMs, 'the minimum election timeout is 150 ms').toBeLessThan(100)
      await stage.agree(3)
      expect(
        new Set(commands.map(({ outcome }) => outcome?.kind)),
        'all commands were accepted before the transfer',
      ).toEqual(new Set(['committed']))
    }),
  )
})
