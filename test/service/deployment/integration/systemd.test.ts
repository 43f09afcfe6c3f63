/** The systemd unit: it is valid, a node runs and stops as it says, and moving a node to it never drops the data. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { EXIT } from '#key-value-service/process/exit-codes'
import { connectAdminClient } from '#operations/admin/endpoint.node'
import { init } from '#operations/deployment/init.node'
import { bundleProgram } from '../../../harness/bundled-node.ts'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { onlyOnLinux } from '../../../harness/windows.ts'
import { freePort } from '../../cluster-command.ts'
import { commandsOn } from '../machines.ts'

const file = join(import.meta.dirname, '../../../../solutions/operations/deployment/quorum.service')

/** Every value that the unit assigns to a name. */
function valuesOf(name: string): readonly string[] {
  const lines = readFileSync(file, 'utf8').replaceAll('\\\n', ' ').split('\n')
  return lines.filter((line) => line.startsWith(`${name}=`)).map((line) => line.slice(name.length + 1))
}

/**
 * A machine whose file system is a temporary folder. It interprets the unit as systemd would, but without a sandbox.
 */
class Machine {
  readonly root = temporaryFolder('systemd')
  readonly home = join(this.root, 'home/ada')
  #node: ChildProcess | undefined

  /** Creates a machine, and the cluster folder `blue` for one node on it. */
  static async create(): Promise<Machine> {
    const machine = new Machine()
    for (const folder of ['home/ada', 'opt', 'var/lib', 'credentials'])
      mkdirSync(join(machine.root, folder), { recursive: true })
    const log = vi.spyOn(console, 'log').mockImplementation(() => {})
    onTestFinished(async () => {
      log.mockRestore()
      await machine.stop()
      rmSync(machine.root, { recursive: true })
    })
    await init([join(machine.root, 'blue'), '127.0.0.2', '--port', String(await freePort(1))], bundleProgram)
    return machine
  }

  /** Copies the node's folder from the cluster folder, as `scp -r` does. */
  install(path: string): void {
    cpSync(join(this.root, 'blue/a'), join(this.root, path), { recursive: true })
  }

  /** Runs a shell command in the home directory. Throws its error output if it fails. */
  shell(command: string): void {
    const { status, stderr } = spawnSync('sh', ['-c', this.#expand(command)], { cwd: this.home, encoding: 'utf8' })
    if (status !== 0) throw new Error(`exit code ${status}: ${stderr.replaceAll(this.root, '')}`)
  }

  /** Like `systemctl start`. Rejects if the unit's condition fails or the node exits. */
  async startUnit(): Promise<void> {
    mkdirSync(join(this.root, 'var/lib/quorum'), { recursive: true })
    for (const condition of valuesOf('ExecCondition')) this.shell(condition.replace(/^\+/, '').replaceAll('$$', '$'))
    for (const [id = '', path = ''] of valuesOf('LoadCredential').map((value) => this.#expand(value).split(':')))
      copyFileSync(path, join(this.root, 'credentials', id))
    const variables = valuesOf('Environment').flatMap((value) => value.split(' '))
    const environment = Object.fromEntries(variables.map((variable) => this.#expand(variable).split('=')))
    await this.start(this.#expand(valuesOf('ExecStart')[0] ?? '').split(' '), environment)
  }

  /** Resolves when the node has become the leader. */
  async start([program = '', ...args]: readonly string[], environment: NodeJS.ProcessEnv = {}): Promise<void> {
    const node = spawn(program, args, { cwd: this.home, env: { ...process.env, ...environment }, stdio: 'pipe' })
    this.#node = node
    const [errors, closed] = [text(node.stderr), once(node, 'close')]
    for await (const line of createInterface({ input: node.stdout }))
      if (line.includes('leads term')) return void setImmediate(() => node.stdout.resume())
    await closed
    throw new Error(`exit code ${node.exitCode}: ${(await errors).replaceAll(this.root, '')}`)
  }

  /** Resolves with the node's exit code. */
  async stop(): Promise<number | null | undefined> {
    if (this.#node?.kill('SIGTERM')) await once(this.#node, 'exit')
    return this.#node?.exitCode
  }

  #expand(value: string): string {
    const paths = value
      .replaceAll('%S', '/var/lib')
      .replace(/\/(?:opt|var\/lib|home|root)\//g, (path) => this.root + path)
    return paths.replaceAll('%d', join(this.root, 'credentials'))
  }
}

test('systemd-analyze accepts the unit', async (context) => {
  const { status, stdout, stderr, error } = spawnSync('systemd-analyze', ['verify', file], { encoding: 'utf8' })
  if (error !== undefined)
    return context.skip('systemd-analyze is not on the PATH, so the unit was not verified: install systemd')
  expect({ status, said: stdout + stderr }).toEqual({ status: 0, said: '' })
})

test('a node is not restarted after an error that a restart cannot fix', () => {
  const [codes = ''] = valuesOf('RestartPreventExitStatus')
  const { usage, directory, disk, log, certificate } = EXIT
  expect(codes.split(' ').map(Number)).toEqual([usage, directory, disk, log, certificate])
})

test('a new node starts under the unit with its credentials, and stops on SIGTERM', async (context) => {
  onlyOnLinux(context, 'routes 127.0.0.2 without configuration')
  const machine = await Machine.create()
  machine.install('opt/quorum')
  // The service's user cannot read the key in /opt/quorum, so the node must use the copy that systemd provides.
  const unit = machine.startUnit()
  rmSync(join(machine.root, 'opt/quorum/node.key'))
  await unit
  expect(await machine.stop()).toBe(EXIT.stopped)
}, 120_000)

test('a node that was started by hand keeps its data under systemd, and never starts without it', {
  tags: 'exhaustive',
  timeout: 120_000,
}, async (context) => {
  onlyOnLinux(context, 'routes 127.0.0.2 without configuration')
  const machine = await Machine.create()
  const nodes = await connectAdminClient({ as: join(machine.root, 'blue/operator') })
  machine.install('home/ada/quorum')
  await machine.start([process.execPath, 'quorum/node.mjs'])
  await nodes.ask('/keys/greeting', { method: 'PUT', body: 'hello' })
  await machine.stop()

  machine.install('opt/quorum')
  await expect(machine.startUnit(), 'a fresh copy').rejects.toThrow(/^exit code 1: .* at \/home\/ada\/quorum\/data:/)
  machine.shell('rm -r /opt/quorum')

  const commands = commandsOn('handbook/deployment.md', 'With systemd').map((command) =>
    command.replace(/^ssh -t \S+ |sudo |'/g, '').replace('root:', `${process.getuid?.()}`),
  )
  const [move = '', ...rest] = commands
  machine.shell(move)
  await expect(machine.startUnit(), 'only the folder has moved').rejects.toThrow(
    /^exit code 3: .* at \/opt\/quorum\/data:/,
  )
  expect(rest.pop()).toContain('systemctl enable --now')
  for (const command of rest) machine.shell(command)
  await machine.startUnit()
  expect(await (await nodes.ask('/keys/greeting')).text()).toBe('hello')
  expect(existsSync(join(machine.root, 'opt/quorum/data')), 'no stale copy remains').toBe(false)
})

test("under any umask, the service's user can read the program and the settings, and not the key", {
  tags: 'exhaustive',
  timeout: 120_000,
}, async (context) => {
  onlyOnLinux(context, 'has a umask')
  const folder = temporaryFolder('umask')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const commands = join(import.meta.dirname, '../../../../chapters/commands')
  const script = 'umask 077 && "$0" "$1" chapters/commands/kv.ts init "$2" 10.0.0.1'
  const args = ['-c', script, process.execPath, join(commands, 'launch.mjs'), join(folder, 'blue')]
  expect(spawnSync('sh', args, { encoding: 'utf8' })).toMatchObject({ status: 0 })
  const modeOf = (name: string) => (statSync(join(folder, 'blue/a', name)).mode & 0o777).toString(8)
  const names = ['.', 'node.mjs', 'node.json', 'operator.sha256', 'node.key']
  expect(names.map(modeOf)).toEqual(['755', '644', '644', '644', '600'])
})
