/** Tests the rollout figure: the effect on nodes and customers, with and without health checks. */
import { expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/rollout/caption.ts'
import { type Artifact, Fleet } from '../../.vitepress/theme/figures/rollout/fleet.ts'

const opened = (artifact: Artifact = 'release') => Fleet.begin(artifact)

/** Advances time until the caption starts with `beginning`, and returns the caption. */
async function until(fleet: Fleet, beginning: string): Promise<string> {
  for (let ms = 0; ms < 20_000; ms += 200) {
    const sentence = captionOf(fleet.view)
    if (sentence.startsWith(beginning)) return sentence
    await fleet.pass(200)
  }
  return expect.fail(`the caption is still: ${captionOf(fleet.view)}`)
}

/** Deploys a release, and returns the kinds of token that are drawn until the last response has arrived. */
async function kindsDuringRollout(fleet: Fleet): Promise<ReadonlySet<string>> {
  fleet.deploy(false)
  const kinds = new Set<string>()
  for (let ms = 0; ms < 16_000; ms += 200) {
    await fleet.pass(200)
    for (const { kind } of fleet.view.tokens) kinds.add(kind)
  }
  expect(fleet.view.nodes.map(({ release }) => release)).toEqual([2, 2, 2, 2, 2])
  return kinds
}

test('with health checks, requests to a stopped node are retried, and none fails', async () => {
  const fleet = await opened()
  expect(await kindsDuringRollout(fleet)).toEqual(new Set(['request', 'done', 'warning']))
  expect(captionOf(fleet.view)).toBe('All nodes have release 2. No request has failed.')
})

test('without health checks, the cluster temporarily loses its majority, and requests fail', async () => {
  const fleet = await opened()
  fleet.setHealthChecks(false)
  expect(await kindsDuringRollout(fleet)).toContain('failed')
  expect(captionOf(fleet.view)).toMatch(/^All nodes have release 2\. \d+ requests have failed\.$/)
  expect(
    fleet.view.tokens.filter(({ kind }) => kind === 'failed'),
    'the cluster has recovered',
  ).toEqual([])
})

test('a faulty release reaches only one node, and the next release fixes that node first', async () => {
  const fleet = await opened()
  fleet.deploy(true)
  expect(await until(fleet, 'The rollout is halted: ')).toMatch(/a has release 2.* No request has failed\.$/)
  expect(fleet.view.nodes.map(({ release }) => release)).toEqual([2, 1, 1, 1, 1])
  fleet.deploy(false)
  await fleet.pass(400)
  expect(fleet.view.nodes.map(({ release }) => release)).toEqual([3, 1, 1, 1, 1])
  await until(fleet, 'All nodes have release 3.')
})

test('a halted rollout continues when the broken node is repaired', async () => {
  const fleet = await opened()
  fleet.toggle('b')
  await fleet.pass(5_000)
  fleet.deploy(false)
  expect(await until(fleet, 'The rollout is halted: ')).toContain('b has release 2')
  fleet.toggle('b')
  await until(fleet, 'All nodes have release 2.')
})

test('a faulty file sent to all nodes crashes them all, and they can’t fetch the corrected one', async () => {
  const fleet = await opened('file')
  fleet.deploy(true)
  expect(await until(fleet, '5 nodes crash whenever they start.')).toContain('No ticket has been sold for')
  fleet.deploy(false)
  await fleet.pass(3_000)
  expect(fleet.view.nodes.map(({ release }) => release)).toEqual([2, 2, 2, 2, 2])
  expect(await until(fleet, 'File 3 is correct, but a crashing node')).toContain('repair a, b, c, d, e.')
  for (const { name } of fleet.view.nodes) fleet.repair(name)
  expect(await until(fleet, 'All nodes have file 3.')).toMatch(/\d+ requests have failed\.$/)
})

test('the total of failed requests includes those from before the correction, and the next file starts at 0', async () => {
  const fleet = await opened('file')
  fleet.deploy(true)
  await fleet.pass(10_000)
  const failedBefore = fleet.view.counts.failed
  fleet.deploy(false)
  for (const { name } of fleet.view.nodes) fleet.repair(name)
  const [, total] = /(\d+) requests have failed/.exec(await until(fleet, 'All nodes have file 3.')) ?? []
  expect(Number(total)).toBeGreaterThan(failedBefore)
  fleet.deploy(true)
  expect(fleet.view.counts.failed).toBe(0)
})

test('a machine that is repaired too early fetches the faulty file again', async () => {
  const fleet = await opened('file')
  fleet.deploy(true)
  await fleet.pass(1_000)
  fleet.repair('a')
  expect(fleet.view.nodes[0]).toMatchObject({ release: 1, crashes: 0 })
  await fleet.pass(2_600)
  expect(fleet.view.nodes[0]).toMatchObject({ release: 2, crashes: 1 })
})

test('a faulty file sent to one node first doesn’t spread', async () => {
  const fleet = await opened('file')
  fleet.setHealthChecks(true)
  fleet.deploy(true)
  expect(await until(fleet, 'The rollout is halted: a has file 2')).toMatch(/No request has failed\.$/)
  expect(fleet.view.nodes.map(({ release }) => release)).toEqual([2, 1, 1, 1, 1])
})
