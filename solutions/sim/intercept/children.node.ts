/** Child processes are real. A program's children start in its working directory, and end with it, as in a container. */
import childProcess, { ChildProcess, type SpawnOptions } from 'node:child_process'
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Patches } from '#sim/intercept/patches.node'

/** Affects only the programs of `sim.process`. A detached child outlives its parent. */
export function patchChildProcesses(patches: Patches): void {
  // All asynchronous functions of `node:child_process` call this method.
  patches.inHosts<[SpawnOptions], ChildProcess>(ChildProcess.prototype, 'spawn', (host, [options], child, real) => {
    if (host.files === undefined) return real(options)
    if (host.releasesResources && !options.detached) {
      const kill = () => child.removeAllListeners().on('error', ignore).kill('SIGKILL')
      host.cleanups.add(kill)
      child.once('exit', () => host.cleanups.delete(kill))
    }
    return real(withFolder(options))
  })
  for (const method of ['spawnSync', 'execSync', 'execFileSync']) {
    patches.inHosts(childProcess, method, (host, args, _, real) => {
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

function ignore(): void {}
