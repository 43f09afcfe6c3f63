/** What happens when a program of `sim.process` ends by itself. Like systemd or Kubernetes, the simulator restarts it if it failed. */
import { errorMessage } from '#message-passing/error-message'
import type { FaultInjector } from '#sim/faults/injector'
import type { HostProcess } from '#sim/host-process.node'
import type { World } from '#sim/world.node'

const RESTART_DELAY_MS = 1_000

/** A program that fails before any fault is broken or misconfigured, so that fails the run, whatever `restartOnError` says. */
export function supervise(host: HostProcess, world: World, injector: FaultInjector, restartOnError: boolean): void {
  const { name, onError: failRun } = host
  const isCalm = () => !world.recording.some(({ kind }) => kind === 'fault')
  const [firstEntry, firstError] = [world.recording.length, world.uncaught.length]
  const recordExit = (code: number) => {
    const log = world.recording.slice(firstEntry).findLast((entry) => entry.kind === 'log' && entry.host === name)
    const output = log?.kind === 'log' ? `, after the output "${log.text.trim().split('\n')[0]}"` : ''
    world.uncaught.push({ host: name, text: `exit code ${code}${output}` })
  }
  const restart = () => {
    if (!world.isReplaced(host) && world.isPowered(name)) injector.restart(name)
  }
  host.onExit = (code) => {
    if (code !== 0 && isCalm()) {
      const advice = 'Its output is in the timeline. Does it lack a variable in env, or a host that it connects to?'
      return failRun(new Error(`${name} exited with code ${code} before any fault. ${advice}`))
    }
    if (code !== 0 && !world.uncaught.slice(firstError).some((error) => error.host === name)) recordExit(code)
    injector.exit(name, code)
    if (code !== 0) world.at(world.nowMs + RESTART_DELAY_MS, restart)
  }
  host.onError = (error) => {
    if (!restartOnError || isCalm()) return failRun(error)
    host.os?.log(`uncaught exception: ${errorMessage(error)}`)
    world.recordUncaught(name, error)
    host.exit(1)
  }
}
