/** What `kv upgrade` writes into the folders of a deployment, and what `kv join` reports. No node runs. */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, test, vi } from 'vitest'
import { joinCluster } from '#operations/deployment/join.node'
import { replaceFiles } from '#operations/deployment/replace-files.node'
import { upgrade } from '#operations/deployment/upgrade.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { notOnWindows } from '../../harness/windows.ts'
import { inTurn, ScriptedNodes, type ScriptedResponse } from '../cli/scripted-nodes.ts'

let folder = ''
const programOf = (id: string) => join(folder, id, 'node.mjs')
const programs = () => ['d', 'e'].map((id) => readFileSync(programOf(id), 'utf8'))

beforeEach(() => {
  folder = temporaryFolder('hosts')
  for (const id of ['d', 'e']) {
    const settings = { id, cluster: 'blue', data: 'data', listen: `${id}:1`, http: `${id}:2`, members: 'd=d:3,e=e:3' }
    mkdirSync(join(folder, id))
    writeFileSync(join(folder, id, 'node.json'), JSON.stringify(settings))
    writeFileSync(programOf(id), 'old')
  }
  vi.spyOn(console, 'log').mockReturnValue()
  return () => {
    vi.restoreAllMocks()
    rmSync(folder, { recursive: true })
  }
})

test('upgrade replaces the program of every node, or of none if one cannot be written', async () => {
  const run = () => upgrade([folder], () => Buffer.from('new'))
  mkdirSync(`${programOf('e')}.part`)
  await expect(run()).rejects.toThrow('nothing was changed')
  expect([programs(), readdirSync(join(folder, 'd')).sort()]).toEqual([
    ['old', 'old'],
    ['node.json', 'node.mjs'],
  ])
  rmSync(`${programOf('e')}.part`, { recursive: true })
  await run()
  expect(programs()).toEqual(['new', 'new'])
  if (process.platform !== 'win32') expect(statSync(programOf('d')).mode & 0o777).toBe(0o644)
})

test('upgrade does not call a program new when it runs twice', async () => {
  for (const text of ['is new', 'is already up to date']) {
    await upgrade([folder], () => Buffer.from('new'))
    expect(console.log).toHaveBeenLastCalledWith(expect.stringContaining(`${programOf('e')} ${text}: copy it to e`))
  }
})

test('upgrade writes no settings while a replaced node and its successor both have a folder', async () => {
  const settings = { id: 'f', cluster: 'blue', data: 'data', listen: 'd:1', http: 'd:2', members: 'e=e:3,f=d:3' }
  mkdirSync(join(folder, 'f'))
  writeFileSync(join(folder, 'f', 'node.json'), JSON.stringify(settings))
  const run = (...flags: string[]) => upgrade([folder, ...flags], () => Buffer.from('new'))
  await expect(run('--worker', 'billing.ts')).rejects.toThrow('has both d and f for d, so nothing was changed')
  await run()
  expect(programs(), 'the program is the same for both nodes').toEqual(['new', 'new'])
})

test('a secret file stays private, even if a crash has left a readable draft of it', async (context) => {
  notOnWindows(context, 'has no file modes')
  writeFileSync(`${programOf('d')}.part`, '', { mode: 0o644 })
  const files = ['d', 'e'].map((id) => ({ path: programOf(id), content: '', isSecret: id === 'd' }))
  await replaceFiles(files)
  expect(files.map(({ path }) => statSync(path).mode & 0o777)).toEqual([0o600, 0o644])
})

test.each<[string, ScriptedResponse[], object, RegExp]>([
  ['retries during an election', [503, 504, 204], {}, /^ok$/],
  ['reports a rejection', [400], {}, /d was not added$/],
  ['reports a timeout as unknown', [504], {}, /d may have been added/],
  ['reports a lost response as unknown', [0], {}, /d may have been added/],
  ['sends nothing for a voter', [400], { members: [{ id: 'd' }] }, /^ok$/],
  ['sends nothing for a learner', [400], { learners: [{ id: 'd' }] }, /^ok$/],
  ['rejects a name that was removed', [204], { retired: ['d'] }, /a name cannot be reused/],
])('join %s', async (_, responses, status, text) => {
  const nodes = new ScriptedNodes(inTurn('PUT', responses, [200, { members: [], ...status }]), 1_000)
  expect((await nodes.finish(joinCluster(nodes.client, join(folder, 'd'), {}, nodes.clock)))[0]).toMatch(text)
})

test('join waits for an election before it sends the change', async () => {
  const nodes = new ScriptedNodes((_, nowMs) => (nowMs < 5_000 ? 503 : [200, { members: [] }]), 1_000)
  const [text] = await nodes.finish(joinCluster(nodes.client, join(folder, 'd'), {}, nodes.clock))
  expect([text, nodes.requests.filter((request) => request.includes('PUT')).length]).toEqual(['ok', 1])
})

test('join sends no change to a cluster without a majority', async () => {
  const nodes = new ScriptedNodes((request) => (request.endsWith('/ready') ? 503 : [200, { members: [] }]), 1_000)
  const [text] = await nodes.finish(joinCluster(nodes.client, join(folder, 'd'), {}, nodes.clock))
  expect([text.endsWith('d was not added'), nodes.requests.join().includes('PUT')]).toEqual([true, false])
})

test.each([
  [1, 3, 0],
  [1, 2, 1],
  [0, 2, 0],
])('join warns of MOVED %i times if 3 replicas meet %i voters and %i learners', async (count, voters, learners) => {
  const file = join(folder, 'd', 'node.json')
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), shards: '4' }))
  const warn = vi.spyOn(console, 'error').mockReturnValue()
  const status = { members: Array(voters).fill({ id: 'a' }), learners: Array(learners).fill({ id: 'b' }) }
  const nodes = new ScriptedNodes(inTurn('PUT', [503, 204], [200, status]), 1_000)
  await nodes.finish(joinCluster(nodes.client, join(folder, 'd'), {}, nodes.clock))
  expect(warn.mock.calls).toEqual(Array(count).fill([expect.stringContaining('MOVED')]))
})
