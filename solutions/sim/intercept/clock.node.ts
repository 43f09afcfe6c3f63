/** Gives a process the simulated time. */

import { ServerResponse } from 'node:http'
import type { ServerHttp2Stream } from 'node:http2'
import type { Server } from 'node:net'
import { currentProcess, type HostProcess } from '#sim/host-process.node'
import type { Patches } from '#sim/intercept/patches.node'
import type { Realm } from '#sim/intercept/realm.node'

/** The arguments of the functions of `Temporal.Now`. */
type Zone = [zone?: Temporal.TimeZoneLike]

/** Replaces `Date`, `Temporal.Now`, `performance.now`, `process.hrtime` and the other ways to read the time. */
export function patchClock(patches: Patches, realms: readonly Realm[]): void {
  for (const realm of realms) {
    patchRealm(patches, realm)
    patchTemporal(patches, realm)
  }
  patches.inHosts(performance, 'now', ({ nowMs }) => nowMs)
  const { timeOrigin } = performance
  patches.accessor(performance, 'timeOrigin', {
    get: () => currentProcess.getStore()?.originMs ?? timeOrigin,
  })
  // Node keeps its own timeout signals in memory until they fire, and those of a crashed process never do.
  patches.inHosts<[delayMs: number]>(AbortSignal, 'timeout', (host, [delayMs], _, real) => {
    if (!Number.isInteger(delayMs) || delayMs < 0) return real(delayMs)
    const controller = new AbortController()
    const abort = () => controller.abort(timeoutError())
    host.schedule(Math.max(1, delayMs), abort, () => false)
    return controller.signal
  })
  patchUserTiming(patches)
  patchDateHeader(patches)
}

/** Node's marks and measures read the real clock unless they are given a time, and stay until they are cleared. */
function patchUserTiming(patches: Patches): void {
  patches.inHosts<[name: string, options?: { startTime?: number }]>(performance, 'mark', (host, args, _, real) => {
    const [name, options] = args
    const mark = real(name, { ...options, startTime: options?.startTime ?? host.nowMs })
    host.cleanups.add(() => performance.clearMarks(name))
    return mark
  })
  patches.inHosts<[name: string, from?: unknown, end?: string]>(performance, 'measure', (host, args, _, real) => {
    const [name, from, end] = args
    const options = typeof from === 'object' ? Object(from) : { start: from }
    const hasEnd = [end, options.end, options.duration].some((each) => each !== undefined)
    const measure = hasEnd ? real(...args) : real(name, { ...options, end: host.nowMs })
    host.cleanups.add(() => performance.clearMeasures(name))
    return measure
  })
}

/** It has no stack, which would be costly and would show only the simulator. */
function timeoutError(): DOMException {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 0
  const error = new DOMException('The operation was aborted due to timeout', 'TimeoutError')
  Error.stackTraceLimit = stackTraceLimit
  return error
}

function patchRealm(patches: Patches, realm: Realm): void {
  const { Date: RealDate, process } = realm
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
  patches.set(realm, 'Date', SimulatedDate)
  patches.set(RealDate.prototype, 'constructor', SimulatedDate)
  patches.inHosts(process, 'uptime', ({ nowMs }) => nowMs / 1_000)
  patches.inHosts(process.hrtime, 'bigint', (host) => BigInt(nanoseconds(host)))
  patches.inHosts<[since?: [number, number]]>(process, 'hrtime', (host, [[seconds, rest] = [0, 0]]) => {
    const elapsed = nanoseconds(host) - seconds * 1e9 - rest
    return [Math.floor(elapsed / 1e9), elapsed % 1e9]
  })
  const formats = realm.Intl.DateTimeFormat.prototype
  const boundFormat = Object.getOwnPropertyDescriptor(formats, 'format')?.get
  patches.inHosts(formats, 'formatToParts', (host, [date = host.wallMs], _, real) => real(date))
  patches.accessor(formats, 'format', {
    get() {
      const format = boundFormat?.call(this)
      return (date = currentProcess.getStore()?.wallMs) => format(date)
    },
  })
}

function patchTemporal(patches: Patches, { Temporal }: Realm): void {
  if (Temporal === undefined) return // Node can be built without it
  const { Now, Instant } = Temporal
  const instant = ({ wallMs }: HostProcess) => Instant.fromEpochMilliseconds(wallMs)
  const zoned = (host: HostProcess, [zone = Now.timeZoneId()]: Zone) => instant(host).toZonedDateTimeISO(zone)
  patches.inHosts(Now, 'instant', instant)
  patches.inHosts(Now, 'zonedDateTimeISO', zoned)
  patches.inHosts<Zone>(Now, 'plainDateTimeISO', (host, zone) => zoned(host, zone).toPlainDateTime())
  patches.inHosts<Zone>(Now, 'plainDateISO', (host, zone) => zoned(host, zone).toPlainDate())
  patches.inHosts<Zone>(Now, 'plainTimeISO', (host, zone) => zoned(host, zone).toPlainTime())
}

/** Node's HTTP servers read the real clock for their `Date` header. */
function patchDateHeader(patches: Patches): void {
  type Response = ServerResponse & { _header: string }
  patches.inHosts<unknown[], Response>(ServerResponse.prototype, '_storeHeader', (_, args, response, real) => {
    real(...args)
    if (response.sendDate && !response.hasHeader('date'))
      response._header = response._header.replace(/\r\nDate: [^\r]*/, `\r\nDate: ${new Date().toUTCString()}`)
  })
}

/** Does the same for an HTTP/2 server. Node doesn't export the class of its streams, so each stream is patched. */
export function dateHttp2Responses(server: Server): void {
  if (!('updateSettings' in server)) return
  server.prependListener('stream', (stream: ServerHttp2Stream) => {
    const respond = stream.respond.bind(stream)
    stream.respond = (headers = {}, options = {}) => {
      const isDated = Array.isArray(headers) || Object.keys(headers ?? {}).some((name) => /^date$/i.test(name))
      const isUnchanged = isDated || Object(options).sendDate === false
      respond(isUnchanged ? headers : { ...headers, date: new Date().toUTCString() }, options)
    }
  })
}
