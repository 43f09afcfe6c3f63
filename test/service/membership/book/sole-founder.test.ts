/** What keeps the only founder of a grown cluster from starting a second cluster. No node runs. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parseMembers } from '#key-value-service/config/node-config'
import {
  type FounderSettings,
  outgrownSettingsCheck,
  rejectUnsafeGrowth,
} from '#key-value-service/node/outgrown-settings'
import { settingsAt } from '#operations/deployment/cluster-folder.node'
import { init } from '#operations/deployment/init.node'
import { joinCluster } from '#operations/deployment/join.node'
import { configurationOf, type MembersChange } from '#raft/core/configuration'
import { inTurn, type Script, ScriptedNodes } from '../../cli/scripted-nodes.ts'
import { captureOutput, contentsOf, newFolder, programOf } from '../../deployment/cluster-folders.ts'

const ONLY_A = { members: [{ id: 'a' }] }

function settingsOf(id: string, founders: string, named: string, mustExist = false): FounderSettings {
  const members = parseMembers(Array.from(named, (each) => `${each}=${each}:1`).join(), '--members')
  return { id, founders: [...founders], members, mustExist }
}

/** Returns a cluster folder that began with the hosts `founders`, and then got the node x. */
async function grownFolder(...founders: readonly string[]): Promise<string> {
  const folder = newFolder()
  for (const hosts of [founders, ['x=10.0.0.9']]) await init([folder, ...hosts], programOf('one'))
  return folder
}

async function joinX(folder: string, script: Script): Promise<string> {
  const nodes = new ScriptedNodes(script)
  const joining = joinCluster(nodes.client, join(folder, 'x'), {}, nodes.clock)
  return joining.then(
    () => 'ok',
    ({ message }: Error) => message,
  )
}

test.each([
  ['10.0.0.1', 'copy it to 10.0.0.1'],
  ['quorum-0.quorum-peers', 'apply the manifests again'],
])('join protects the founder at %s before it adds a node, and repeats its advice', async (host, advice) => {
  const output = captureOutput()
  const folder = await grownFolder(host)
  const file = join(folder, 'a/node.json')
  const edited = { ...JSON.parse(readFileSync(file, 'utf8')), log: 'json' }
  writeFileSync(file, `\uFEFF${JSON.stringify(edited)}`)
  expect(settingsAt(join(folder, 'a')).mustExist, 'a may not have had its first start').toBe(false)
  const accepting: Script = (request) =>
    request.includes('PUT') && !settingsAt(join(folder, 'a')).mustExist ? 400 : [200, ONLY_A]
  expect(await joinX(folder, accepting)).toBe('ok')
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({ ...edited, existing: true })
  expect(output.at(-3)).toContain(`${file} now has "existing": true: ${advice}.`)
  expect(output.at(-2)).toContain('No restart is needed')
  expect(await joinX(folder, () => [200, { members: [{ id: 'a' }, { id: 'x' }] }])).toBe('ok')
  expect(output.at(-3)).toContain(`${advice} if you have not done so`)
  await init([folder, '10.0.0.8'], programOf('one'))
  expect(settingsAt(join(folder, 'b')).mustExist, 'a new node must start empty').toBe(false)
})

test.each<[string, readonly string[], Script]>([
  ['the founder has not started', ['10.0.0.1'], () => 0],
  ['the founder was removed', ['10.0.0.1'], inTurn('PUT', [204], [200, { members: [], retired: ['a'] }])],
  ['there are three founders', ['10.0.0.1', '10.0.0.2', '10.0.0.3'], inTurn('PUT', [204], [200, ONLY_A])],
])('join changes no file if %s', async (_, founders, script) => {
  captureOutput()
  const folder = await grownFolder(...founders)
  const before = contentsOf(folder)
  await joinX(folder, script)
  expect(contentsOf(folder)).toEqual(before)
})

test('if the founder refuses to grow, join says which file to copy, and nothing about a restart', async () => {
  const output = captureOutput()
  const folder = await grownFolder('10.0.0.1')
  expect(await joinX(folder, inTurn('PUT', [400], [200, ONLY_A]))).toMatch(/x was not added$/)
  expect(output.at(-1)).toContain('copy it to 10.0.0.1')
  expect(output.join()).not.toContain('No restart')
})

test('join warns, and still adds the node, if it cannot change the founder’s settings', async () => {
  const output = captureOutput()
  const folder = await grownFolder('10.0.0.1')
  mkdirSync(join(folder, 'a/node.json.part'))
  expect(await joinX(folder, inTurn('PUT', [204], [200, ONLY_A]))).toBe('ok')
  expect(output.at(-3)).toContain('Warning: add "existing": true to the node.json on the host of a')
})

test.each([
  { id: 'a', founders: 'a', named: 'a', cluster: 'ab', warning: 'if it lost its data directory' },
  { id: 'a', founders: 'ab', named: 'ab', cluster: 'abc', warning: 'if a and b lost their data directories' },
  { id: 'a', founders: 'a', named: 'a', cluster: 'a' },
  { id: 'a', founders: 'a', named: 'a', cluster: 'abc', mustExist: true },
  { id: 'a', founders: 'a', named: 'a', cluster: 'ab', isCorrected: true },
  { id: 'a', founders: 'a', named: 'abc', cluster: 'abcd' },
  { id: 'b', founders: 'a', named: 'ab', cluster: 'abc' },
])('a node warns once, and only if it has outgrown its settings: %j', ({ id, founders, named, cluster, ...rest }) => {
  const warnings: string[] = []
  const settings = settingsOf(id, founders, named, rest.mustExist)
  const reread = () => ({ ...settings, mustExist: rest.isCorrected ?? false })
  const check = outgrownSettingsCheck(settings, reread, (text) => warnings.push(text))
  for (const servers of [founders, cluster, cluster]) check(configurationOf([...servers]))
  expect(warnings).toEqual(rest.warning === undefined ? [] : [expect.stringContaining(rest.warning)])
})

test.each([
  { case: 'is alone', isRejected: true },
  { case: 'has only a learner', learners: ['b'], isRejected: true },
  { case: 'has added x already', learners: ['x'] },
  { case: 'has grown already', members: ['a', 'b'] },
  { case: 'has existing', settings: settingsOf('a', 'a', 'a', true) },
  { case: 'names another node', settings: settingsOf('a', 'a', 'ab') },
  { case: 'is not the founder', settings: settingsOf('a', 'b', 'a') },
])('a node that $case rejects x only if it could start a second cluster', (given) => {
  const { settings = settingsOf('a', 'a', 'a'), members = ['a'], learners = [], isRejected = false } = given
  const reject = (change: MembersChange) => rejectUnsafeGrowth(settings, () => settings, change, { members, learners })
  expect(reject({ kind: 'add', id: 'x', address: 'x:1' }) !== undefined).toBe(isRejected)
  expect(reject({ kind: 'remove', id: 'b' })).toBeUndefined()
})
