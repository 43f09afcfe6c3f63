/** Runs the commands on the deployment page, and checks that they do what the page says. */
// @module-tag exhaustive
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { onlyOnLinux } from '../../../harness/windows.ts'
import { freePort } from '../../cluster-command.ts'
import { commandsOn, Machines } from '../machines.ts'

const PAGE = 'handbook/deployment.md'
const WHY = 'routes 127.0.0.2 without configuration'

let folder = ''
let machines: Machines

beforeAll(async () => {
  folder = temporaryFolder('machines')
  machines = new Machines(folder, await freePort())
})

afterAll(async () => {
  await machines.stop()
  rmSync(folder, { recursive: true })
})

test('seven commands create a cluster on three machines that requires authentication', async (context) => {
  onlyOnLinux(context, WHY)
  const commands = commandsOn(PAGE, 'Three machines')
  expect(commands).toHaveLength(7)
  for (const command of commands.slice(0, 4)) await machines.type(command)
  await Promise.all(commands.slice(4).map((command) => machines.start(command, 'leads term')))
  expect(await machines.ask('127.0.0.2', '/keys/greeting', 'PUT', 'hello')).toBe('')
  expect(await machines.ask('127.0.0.4', '/keys/greeting')).toBe('hello')
  expect(await machines.ask('127.0.0.4', '/keys/greeting', 'GET', '', {})).toContain('"status":401')
  const [status = ''] = commandsOn(PAGE, 'Connect to the cluster')
  expect(await machines.type(status)).toMatch(/^a .*\nb .*\nc .*$/m)
}, 120_000)

test('one more machine joins', async (context) => {
  onlyOnLinux(context, WHY)
  const commands = commandsOn('handbook/membership.md', 'In a deployment')
  for (const command of commands.slice(0, -1)) await machines.type(command)
  await machines.start(commands.at(-1) ?? '', 'the members are a, b, c, d')
  expect(await machines.ask('127.0.0.5', '/keys/greeting')).toBe('hello')
}, 120_000)

test('an upgrade reaches every machine', async (context) => {
  onlyOnLinux(context, WHY)
  writeFileSync(join(folder, 'blue/c/node.mjs'), 'an earlier release')
  const commands = commandsOn('handbook/rolling-upgrades.md', 'Install the new release')
  for (const command of commands) await machines.type(command)
  const programs = ['127.0.0.2', '127.0.0.4'].map((host) => join(folder, 'machines', host, 'quorum/node.mjs'))
  const [first, last] = programs.map((file) => readFileSync(file, 'utf8'))
  expect(last === first && last !== 'an earlier release', 'all machines have the same program').toBe(true)
}, 120_000)

test('a node that has lost its disk is rejected, and a node with a new name replaces it', async (context) => {
  onlyOnLinux(context, WHY)
  await machines.loseDisk('127.0.0.3')
  const start = 'ssh -t 127.0.0.3 node quorum/node.mjs'
  await expect(machines.start(start, 'leads term')).rejects.toThrow('is empty, but b had data before')
  for (const command of commandsOn('handbook/replacing-a-node.md', 'In a deployment')) await machines.type(command)
  await expect(machines.start(start, 'leads term'), 'systemd keeps restarting the node').rejects.toThrow('was removed')
  await machines.type('scp -r blue/e 127.0.0.3:e')
  await machines.start('ssh -t 127.0.0.3 node e/node.mjs --data quorum/data', 'the members are a, c, d, e')
  expect(await machines.type('npm run -s kv renew blue')).toBe(
    'All nodes use certificates that expire in more than 89 days\n',
  )
  expect(await machines.ask('127.0.0.3', '/keys/greeting')).toBe('hello')
}, 120_000)

test('after a replacement and the loss of all disks, a backup is restored with the same CA and tokens', async (context) => {
  onlyOnLinux(context, WHY)
  const credentials = () => ['token', 'ca.pem'].map((name) => readFileSync(join(folder, 'blue/operator', name), 'utf8'))
  const before = credentials()
  const user = (words: string) => machines.type(`npm run -s kv user ${words} --as blue/operator`)
  await machines.loseDisk('127.0.0.2')
  const token = (await user('add ada -- --read greeting')).trim() // The first node of the list is down.
  const [backup = '', ...commands] = commandsOn('handbook/disaster-recovery.md', 'When all disks are lost')
  await machines.type(backup)
  expect(await machines.stop()).toEqual([0, 0, 0])
  await expect(user('remove ada --'), 'all nodes are down').rejects.toThrow('Nothing was changed')
  rmSync(join(folder, 'machines'), { recursive: true })

  const restoreAt = commands.findIndex((command) => command.includes('kv restore'))
  const [, ...deployment] = commandsOn(PAGE, 'Three machines')
  for (const command of [...commands.slice(0, restoreAt), ...deployment.slice(0, 3)]) await machines.type(command)
  await Promise.all(deployment.slice(3).map((command) => machines.start(command, 'leads term')))
  for (const command of commands.slice(restoreAt)) await machines.type(command)
  expect(credentials()).toEqual(before)
  expect(await machines.ask('127.0.0.3', '/keys/greeting', 'GET', '', { authorization: `Bearer ${token}` })).toBe(
    'hello',
  )
}, 120_000)
