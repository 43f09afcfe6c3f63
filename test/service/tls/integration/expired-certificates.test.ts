/**
 * The procedures on the page about rollouts bring back a cluster of real processes whose certificates have all expired.
 */
// @module-tag exhaustive
import { X509Certificate } from 'node:crypto'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { readCredentials } from '#key-value-service/client/credentials.node'
import { sleep } from '#message-passing/clock'
import { RealClock } from '#message-passing/clock.node'
import { createAuthority } from '#operations/deployment/certificate-authority.node'
import { readAuthority, saveAuthority } from '#operations/deployment/cluster-folder.node'
import { connect, type Probe, survey } from '#operations/rollout/certificate-probe.node'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { onlyOnLinux } from '../../../harness/windows.ts'
import { freePort } from '../../cluster-command.ts'
import { DAY_MS, reissue } from '../../deployment/cluster-folders.ts'
import { commandsOn, Machines } from '../../deployment/machines.ts'

const PAGE = 'handbook/certificate-rotation.md'
const WHY = 'routes 127.0.0.2 without configuration'
const CONFIRMED = 'All nodes use certificates that expire in more than 89 days'
const TIMEOUT_MS = 240_000

const procedure = commandsOn(PAGE, 'Expired certificates')
const [renew = '', check = ''] = procedure.filter((command) => command.startsWith('npm '))
const copies = procedure.filter((command) => command.startsWith('scp '))
const starts = procedure.filter((command) => command.startsWith('ssh '))

const clock = new RealClock()
let home = ''
let folder = ''
let machines: Machines

beforeAll(async () => {
  home = temporaryFolder('expired')
  folder = join(home, 'blue')
  machines = new Machines(home, await freePort())
})

afterAll(async () => {
  await machines.stop()
  rmSync(home, { recursive: true })
})

async function copyFiles(): Promise<void> {
  for (const command of copies) await machines.type(command)
}

async function startNodes(): Promise<void> {
  await Promise.all(starts.map((command) => machines.start(command, 'leads term')))
}

/** Probes the nodes over new connections until all of them meet the condition. */
async function untilAllNodes(condition: (probe: Probe) => boolean): Promise<readonly Probe[]> {
  for (;;) {
    const { probes } = await survey(await connect(folder, { clock, readPass: readCredentials }))
    if ([...probes.values()].every(condition)) return [...probes.values()]
    await sleep(clock, 200)
  }
}

/** Gives the running nodes certificates that last a few seconds, and waits until these have expired. */
async function expireWhileRunning(): Promise<void> {
  // On a slow machine a certificate may expire before a node loads it. The next attempt allows more time.
  for (let lifetimeMs = 5_000; ; lifetimeMs *= 2) {
    await reissue(folder, await readAuthority(folder), { days: lifetimeMs / DAY_MS })
    const untilMs = Date.parse(new X509Certificate(readFileSync(join(folder, 'c/node.pem'))).validTo)
    await copyFiles()
    const hasExpired = (probe: Probe) => probe.kind === 'invalid certificate'
    const probes = await untilAllNodes((probe) => hasExpired(probe) || Date.now() > untilMs + 3_000)
    if (probes.every(hasExpired)) return
  }
}

/** Reads what earlier tests wrote from every node, and writes one more key. */
async function expectData(keys: readonly string[], next: string): Promise<void> {
  for (const host of ['127.0.0.2', '127.0.0.3', '127.0.0.4'])
    for (const key of keys) expect(await machines.ask(host, `/keys/${key}`)).toBe(`value of ${key}`)
  expect(await machines.ask('127.0.0.3', `/keys/${next}`, 'PUT', `value of ${next}`)).toBe('')
}

test('running nodes recover from expired certificates without a restart', { timeout: TIMEOUT_MS }, async (context) => {
  onlyOnLinux(context, WHY)
  await machines.type('npm run kv init blue 127.0.0.2 127.0.0.3 127.0.0.4')
  for (const [place, id] of ['a', 'b', 'c'].entries())
    await machines.type(`scp -r blue/${id} 127.0.0.${place + 2}:quorum`)
  await startNodes()
  await expectData([], 'first')
  await expireWhileRunning()

  const said = await machines.start(renew, 'c  is waiting for')
  expect(said.at(-1)).toContain('certificate has expired')
  await copyFiles()
  expect(await machines.type(check)).toContain(CONFIRMED)
  await expectData(['first'], 'second')
})

test('stopped nodes recover from expired certificates', { timeout: TIMEOUT_MS }, async (context) => {
  onlyOnLinux(context, WHY)
  await machines.stop()
  await reissue(folder, await readAuthority(folder), { fromMs: Date.now() - 91 * DAY_MS })
  await copyFiles()
  await expect(machines.type(starts[0] ?? '')).rejects.toThrow(/exited with 7:\n.*node\.pem expired at/)

  expect(await machines.type(renew)).toContain('Not confirmed: a, b, c.')
  await copyFiles()
  await startNodes()
  expect(await machines.type(check)).toContain(CONFIRMED)
  await expectData(['first', 'second'], 'third')
})

test('the cluster recovers from an expired CA', { timeout: TIMEOUT_MS }, async (context) => {
  onlyOnLinux(context, WHY)
  await machines.stop()
  const expired = await createAuthority('blue', { fromMs: Date.now() - 3_651 * DAY_MS })
  rmSync(join(folder, 'authority'), { recursive: true })
  await saveAuthority(folder, 'authority', expired)
  await reissue(folder, expired, { fromMs: Date.now() - 30 * DAY_MS })
  await copyFiles()
  await expect(machines.type(starts[0] ?? '')).rejects.toThrow(/exited with 7:\n.*ca\.pem .* expired at/)

  const [replace = ''] = commandsOn(PAGE, 'An expired CA')
  expect(await machines.type(replace)).toContain('Not confirmed: a, b, c.')
  await copyFiles()
  await startNodes()
  expect(await machines.type(check)).toContain(CONFIRMED)
  await expectData(['first', 'second', 'third'], 'fourth')
})
