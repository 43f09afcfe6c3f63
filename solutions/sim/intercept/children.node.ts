/** Child processes are real. A program's children start in its working directory, and end with it, as in a container. */
import childProcess, { ChildProcess, type SpawnOptions } from 'node:child_process'
import fs from 'node:fs'
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { outsideHosts } from '#sim/host-process.node'
import type { Patches } from '#sim/intercept/patches.node'

/** Changes only the children of the programs of `sim.process`. */
export function patchChildProcesses(patches: Patches): void {
  // All asynchronous functions of `node:child_process` call this method.
  patches.inHosts<[SpawnOptions], ChildProcess>(ChildProcess.prototype, 'spawn', (host, [options], child, real) => {
    if (host.files === undefined) return real(options)
    const result = real(withFolder(options))
    if (!host.releasesResources) return result
    const kill = () => outsideHosts(() => killTree(child))
    if (host.os === undefined) queueMicrotask(kill) // a late callback of a process that has ended
    host.cleanups.add(kill)
    child.once('exit', () => host.cleanups.delete(kill))
    return result
  })
  for (const method of ['spawnSync', 'execSync', 'execFileSync']) {
    patches.inHosts(childProcess, method, (host, args, _, real) => {
      host.os?.suspect('a synchronous child process', true)
      if (host.files === undefined) return real(...args)
      const [command, second] = args
      const hasList = method !== 'execSync' && (Array.isArray(second) || second === undefined || second === null)
      const [before, options] = hasList ? [[command, second ?? []], args[2]] : [[command], second]
      return real(...before, withFolder(Object(options)))
    })
  }
}

function withFolder(options: SpawnOptions): SpawnOptions {
  const { cwd } = options
  return { ...options, cwd: resolve(typeof cwd === 'object' && cwd !== null ? fileURLToPath(cwd) : (cwd ?? '')) }
}

/** The child of `exec` is only a shell. A process group would be simpler, but Ctrl-C would no longer reach its members. */
function killTree(child: ChildProcess): void {
  child.removeAllListeners().on('error', () => {})
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return
  if (process.platform === 'win32') childProcess.spawnSync('taskkill', ['/pid', String(child.pid), '/t', '/f'])
  else killDescendants(child.pid)
  child.kill('SIGKILL')
}

function killDescendants(parent: number): void {
  signal(parent, 'SIGSTOP') // so that it neither starts another child, nor frees a child's ID
  for (const pid of childrenOf(parent)) {
    killDescendants(pid)
    signal(pid, 'SIGKILL')
  }
}

/** Slim container images lack `pgrep`. */
function childrenOf(pid: number): readonly number[] {
  const parse = (text: string | null) => text?.match(/\d+/g)?.map(Number) ?? []
  try {
    const threads = fs.readdirSync(`/proc/${pid}/task`)
    return threads.flatMap((thread) => parse(fs.readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8')))
  } catch {
    return parse(childProcess.spawnSync('pgrep', ['-P', String(pid)], { encoding: 'utf8' }).stdout)
  }
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name)
  } catch {
    // it has ended, or belongs to another user
  }
}
