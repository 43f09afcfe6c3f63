/** Follows the handbook's procedures on a deployment with shards, a worker, TLS and users. */
// @module-tag exhaustive
import { spawnSync } from 'node:child_process'
import { appendFileSync, copyFileSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createClient } from 'redis'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { root } from '../../../../chapters/commands/files/root.ts'
import { argumentsToRun } from '../../../harness/bundled-script.ts'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { onlyOnLinux } from '../../../harness/windows.ts'
import { freePort } from '../../cluster-command.ts'
import { commandsOn, Machines } from '../../deployment/machines.ts'

const RECOVERY = 'handbook/disaster-recovery.md'
const WHY = 'routes 127.0.0.2 without configuration'
const HOSTS = ['127.0.0.2', '127.0.0.3', '127.0.0.4']
const AS_OPERATOR = '-- --as blue/operator'
const SHELL = isInstalled('zsh') ? 'zsh -f' : 'bash'
const TIMEOUT_MS = 180_000
const PATIENCE = { timeout: 60_000, interval: 200 }

let folder = ''
let port = 0
let machines: Machines
let token = ''

function isInstalled(program: string): boolean {
  return spawnSync(program, ['--version']).status === 0
}

/** Runs the commands in turn. Rejects if one fails, and otherwise resolves with the output of the last. */
async function paste(...commands: readonly string[]): Promise<string> {
  let output = ''
  for (const command of commands) {
    writeFileSync(join(folder, 'pasted'), command)
    output = await machines.type(`${SHELL} pasted`)
  }
  return output
}

async function startNodes(): Promise<void> {
  const commands = commandsOn('handbook/deployment.md', 'Three machines').filter((each) => each.startsWith('ssh '))
  await Promise.all(commands.map((command) => machines.start(command, 'leads term')))
  await vi.waitFor(() => paste(`npm run kv health ${AS_OPERATOR}`), PATIENCE)
}

async function deploy(init: string, flags: string): Promise<void> {
  const copies = commandsOn('handbook/deployment.md', 'Three machines').filter((each) => each.startsWith('scp '))
  await paste(`${init} -- --port ${port} ${flags}`, ...copies)
  await startNodes()
}

/** Sends a Redis command as the user `till`. */
async function send(...words: readonly string[]): Promise<unknown> {
  const socket = { host: HOSTS[0], port, tls: true as const, ca: readFileSync(join(folder, 'blue/operator/ca.pem')) }
  const client = await createClient({ socket, password: token }).connect()
  return client.sendCommand([...words]).finally(() => client.destroy())
}

/** Orders a ticket for 30, and waits until the customer's bill has this total. */
async function expectBillAfterOrder(total: string): Promise<void> {
  await send('XADD', 'orders{2}', '*', 'event', '{"kind":"bought","customer":"eve","price":30}')
  await vi.waitFor(async () => expect(await send('GET', 'billing{2}:eve')).toBe(total), PATIENCE)
}

function compressedBackup(): { readonly backUp: string; readonly restore: string } {
  const [backUp = '', restore = ''] = commandsOn(RECOVERY, 'Compressed backups').map((command) =>
    command.replace(/\/dev\/std(?:in|out)/, `$& ${AS_OPERATOR}`),
  )
  return { backUp, restore }
}

beforeAll(async () => {
  folder = temporaryFolder('procedures')
  port = await freePort()
  machines = new Machines(folder, port)
})

afterAll(async () => {
  await machines.stop()
  rmSync(folder, { recursive: true })
})

test(
  'a deployment with a worker bills an order',
  async (context) => {
    onlyOnLinux(context, WHY)
    await deploy(
      `npm run kv init blue ${HOSTS.join(' ')}`,
      '--shards 2 --worker chapters/09-streams-and-shards/billing.ts',
    )
    token = (await paste(`npm run -s kv user add till ${AS_OPERATOR} --read orders,billing --write orders`)).trim()
    await expectBillAfterOrder('30')
  },
  TIMEOUT_MS,
)

test(
  'the protected rehearsal restores the backup into a temporary cluster with its own token',
  async (context) => {
    onlyOnLinux(context, WHY)
    if (!isInstalled('redis-cli')) context.skip('redis-cli is not on the PATH')
    const rehearsalPort = String(await freePort())
    const commands = commandsOn(RECOVERY, 'Backup and restore').map((command) =>
      command.replace('6480', rehearsalPort).replace('/tmp/', ''),
    )
    const steps = commands.slice(commands.findIndex((command) => command.includes('--as')))
    const startAt = steps.findIndex((command) => command.includes('--operator'))
    await send('SET', 'orders:greeting', 'hello')
    await paste(...steps.slice(0, startAt))
    const kv = ['node', ...argumentsToRun(join(root, 'chapters/commands/kv.ts'))].map((word) => `'${word}'`).join(' ')
    await machines.start(steps[startAt]?.replace('npm run kv --', kv) ?? '', 'are running') // npm would keep the signal
    await paste(...steps.slice(startAt + 1, -1))
    expect(await paste(`${steps.at(-1)?.replace('greeting', 'orders:greeting')} < me/token`)).toContain('hello')
    rmSync(join(folder, 'monday.backup'))
  },
  TIMEOUT_MS,
)

test(
  "Prometheus scrapes every node with the page's configuration",
  async (context) => {
    onlyOnLinux(context, WHY)
    if (!isInstalled('prometheus')) context.skip('prometheus is not on the PATH')
    const addUser = commandsOn('handbook/metrics.md', 'Alerts and queries').filter((each) => each.includes('user add'))
    writeFileSync(
      join(folder, 'prometheus.token'),
      await paste(...addUser.map((each) => each.replace('run', 'run -s'))),
    )
    copyFileSync(join(folder, 'blue/operator/ca.pem'), join(folder, 'ca.pem'))
    const [, scrapes = ''] =
      /^```yaml\n(.*?)^```$/ms.exec(readFileSync(join(root, 'docs/handbook/metrics.md'), 'utf8')) ?? []
    const here = scrapes.replace(/10\.0\.0\.(\d):8380/g, (_, host) => `${HOSTS[host - 1]}:${port + 2_000}`)
    writeFileSync(join(folder, 'quorum.yml'), `global: { scrape_interval: 1s }\n${here}`)
    const address = `127.0.0.1:${port + 2_001}`
    const flags = `--config.file=quorum.yml --storage.tsdb.path=tsdb --web.listen-address=${address}`
    await machines.start(`prometheus ${flags} 2>&1`, 'Server is ready')
    await vi.waitFor(async () => {
      const { data } = await (await fetch(`http://${address}/api/v1/query?query=sum(up)`)).json()
      expect(data.result).toMatchObject([{ value: [expect.any(Number), '3'] }])
    }, PATIENCE)
  },
  TIMEOUT_MS,
)

test(
  'an upgrade reaches the last machine only with its last command',
  async (context) => {
    onlyOnLinux(context, WHY)
    const programs = HOSTS.map((host) => join(folder, 'machines', host, 'quorum/node.mjs'))
    const mark = '\n// an earlier release\n'
    const areOld = () => programs.map((program) => readFileSync(program, 'utf8').endsWith(mark))
    for (const program of programs) appendFileSync(program, mark)
    const page = 'handbook/rolling-upgrades.md'
    const commands = commandsOn(page, 'Install the new release')
    await paste(...commands.slice(0, -1))
    expect(areOld()).toEqual([false, false, true])
    await paste(...commands.slice(-1))
    expect(areOld()).toEqual([false, false, false])
    expect(readFileSync(join(root, 'docs', page), 'utf8'), 'it has a block of its own').toMatch(
      /```sh\nscp blue\/c\/.*\n```/,
    )
  },
  TIMEOUT_MS,
)

test(
  'a compressed backup is private, and a failed one leaves the last one as it was',
  async (context) => {
    onlyOnLinux(context, WHY)
    const [file, { backUp }] = [join(folder, 'monday.gz'), compressedBackup()]
    writeFileSync(file, 'last week', { mode: 0o644 })
    await paste(`umask 022; ${backUp}`)
    expect(statSync(file).mode & 0o777).toBe(0o600)
    const good = readFileSync(file)
    await expect(paste(`ulimit -f 0; ${backUp}`), 'no room for the file').rejects.toThrow('exited with')
    await machines.stop()
    await expect(paste(backUp), 'the cluster is down').rejects.toThrow('the backup failed')
    expect(readFileSync(file)).toEqual(good)
    expect(readdirSync(folder).filter((name) => name.startsWith('monday'))).toEqual(['monday.gz'])
  },
  TIMEOUT_MS,
)

test(
  'after all disks are lost, a cluster with more shards gets the users, and its worker bills no order twice',
  async (context) => {
    onlyOnLinux(context, WHY)
    rmSync(join(folder, 'machines'), { recursive: true })
    const [, ...commands] = commandsOn(RECOVERY, 'When all disks are lost')
    const initAt = commands.findIndex((command) => command.includes('kv init'))
    await paste(...commands.slice(0, initAt))
    await deploy(commands[initAt] ?? '', '--shards 3')
    expect(await paste(compressedBackup().restore)).toContain('restored')
    await paste(...commandsOn(RECOVERY, 'Restoring with a worker'))
    await machines.stop()
    await startNodes()
    await expectBillAfterOrder('60')
    expect(await send('XLEN', 'orders{2}')).toBe(2)
  },
  TIMEOUT_MS,
)
