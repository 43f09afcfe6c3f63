/** Gives a process the simulated time. */
import { ServerResponse } from 'node:http'
import { currentProcess, type HostProcess } from '#sim/host-process.node'
import type { Patches } from '#sim/intercept/patches.node'

/** Replaces `Date`, `performance.now`, `process.hrtime` and the other ways to read the time. */
export function patchClock(patches: Patches): void {
  const RealDate = Date
  const wallMs = (host: HostProcess) => host.wallMs
  const nanoseconds = ({ nowMs }: HostProcess) => Math.round(nowMs * 1e6)
  patches.inHosts(RealDate, 'now', wallMs)
  const SimulatedDate = new Proxy(RealDate, {
    apply: () => new SimulatedDate().toString(),
    construct: (target, args, newTarget) => {
      const host = args.length === 0 ? currentProcess.getStore() : undefined
      return Reflect.construct(target, host === undefined ? args : [wallMs(host)], newTarget)
    },
  })
  patches.set(globalThis, 'Date', SimulatedDate)
  patches.set(RealDate.prototype, 'constructor', SimulatedDate)
  patches.inHosts(performance, 'now', ({ nowMs }) => nowMs)
  patches.inHosts(process, 'uptime', ({ nowMs }) => nowMs / 1_000)
  patches.inHosts(process.hrtime, 'bigint', (host) => BigInt(nanoseconds(host)))
  patches.inHosts<[since?: [number, number]]>(process, 'hrtime', (host, [[seconds, rest] = [0, 0]]) => {
    const elapsed = nanoseconds(host) - seconds * 1e9 - rest
    return [Math.floor(elapsed / 1e9), elapsed % 1e9]
  })
  // Node keeps its own timeout signals in memory until they fire, and those of a crashed process never do.
  patches.inHosts<[delayMs: number]>(AbortSignal, 'timeout', (host, [delayMs], _, real) => {
    if (!Number.isInteger(delayMs) || delayMs < 0) return real(delayMs)
    const controller = new AbortController()
    host.schedule(Math.max(1, delayMs), () =>
      controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError')),
    )
    return controller.signal
  })
  patchDateHeader(patches)
}

/** Node's HTTP server reads the real clock for its `Date` header. */
function patchDateHeader(patches: Patches): void {
  type Response = ServerResponse & { _header: string }
  patches.inHosts<unknown[], Response>(ServerResponse.prototype, '_storeHeader', (_, args, response, real) => {
    real(...args)
    if (response.sendDate && !response.hasHeader('date'))
      response._header = response._header.replace(/\r\nDate: [^\r]*/, `\r\nDate: ${new Date().toUTCString()}`)
  })
}
