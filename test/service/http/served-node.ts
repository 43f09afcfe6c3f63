/** A node's real servers with TLS, authentication and observability, around a store in memory instead of a replica. */
import { channel } from 'node:diagnostics_channel'
import { EventEmitter, once } from 'node:events'
import { request as plainRequest } from 'node:http'
import { type RequestOptions, request as tlsRequest } from 'node:https'
import { connect } from 'node:net'
import { PerformanceObserver } from 'node:perf_hooks'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, vi } from 'vitest'
import { parseNodeConfig } from '#key-value-service/config/node-config'
import { HttpListener } from '#key-value-service/http/server.node'
import { compose } from '#key-value-service/node/compose'
import type { Backend, Contribution, NodeContext, NodeExtension } from '#key-value-service/node/extension'
import { NodeServers } from '#key-value-service/node/servers.node'
import { plaintextTransports } from '#key-value-service/process/transports.node'
import type { Status } from '#key-value-service/service'
import { Watches } from '#key-value-service/watch/watches'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Address } from '#networking/transport'
import { observability } from '#observability/extension.node'
import { auth } from '#production/auth/extension.node'
import { tls } from '#production/tls/extension.node'
import { DISK_SYNC } from '#raft/disk/fsync.node'
import { useFixedSeeds } from '../fixed-seeds.ts'
import { type HeldService, PromptService } from '../redis/redis-client.ts'

export const ANY_PORT = { host: '127.0.0.1', port: 0 }
const REQUIRED = { id: 'a', data: 'unused', cluster: 'blue', members: 'a=127.0.0.1:1', listen: '127.0.0.1:1' }

interface NodeOptions {
  /** Settings, by the names of their flags. */
  readonly flags?: Readonly<Record<string, string>>
  readonly environment?: Readonly<Record<string, string>>
  /** The number of shards that the extensions assume. */
  readonly shards?: number
  /** The external store that the extensions assume. */
  readonly externalStore?: NodeContext['options']['externalStore']
  readonly service?: HeldService
  readonly status?: Partial<Status>
  readonly backend?: Partial<Backend>
  readonly contribution?: Contribution
  /** Options for each of the test's requests. With `ca`, they use TLS. */
  readonly client?: RequestOptions
}

/** Hides this machine's OpenTelemetry settings, and undoes after the test what a node sets up for its whole process. */
function isolateProcess(environment: NodeOptions['environment'] = {}): void {
  for (const name of Object.keys(process.env)) if (name.startsWith('OTEL_')) vi.stubEnv(name, undefined)
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value)
  vi.spyOn(process.report, 'getReport').mockReturnValue({}) // a real report waits for all threads
  const [syncs, ignore] = [channel(DISK_SYNC), () => {}]
  syncs.subscribe(ignore) // the first subscription replaces the channel's methods
  const [subscribe, observe] = [vi.spyOn(syncs, 'subscribe'), vi.spyOn(PerformanceObserver.prototype, 'observe')]
  onTestFinished(() => {
    for (const [listener] of subscribe.mock.calls) syncs.unsubscribe(listener)
    for (const observer of observe.mock.contexts) if (observer instanceof PerformanceObserver) observer.disconnect()
    vi.restoreAllMocks()
    vi.unstubAllEnvs()
    syncs.unsubscribe(ignore)
  })
}

/** Returns a function that sends a request, such as `GET /health`, on a new connection. */
function clientOf(address: Address, defaults: RequestOptions = {}) {
  return async (line: string, headers: Readonly<Record<string, string>> = {}, body = '') => {
    const [method, path] = line.split(' ')
    const options = {
      ...defaults,
      ...address,
      method,
      path,
      headers: { ...defaults.headers, ...headers },
      agent: false,
    }
    const [response] = await once((defaults.ca ? tlsRequest : plainRequest)(options).end(body), 'response')
    const content = await text(response)
    return { status: response.statusCode, text: content, json: () => JSON.parse(content) }
  }
}

/** Starts node a of the cluster blue on loopback ports. It runs on a virtual clock. */
export async function serveNode({ flags, environment, status, contribution = {}, ...given }: NodeOptions = {}) {
  isolateProcess(environment)
  useFixedSeeds()
  const clock = new VirtualClock()
  const values = { ...REQUIRED, ...flags }
  const { shards, externalStore } = given
  const options = { ...parseNodeConfig(values), shards, externalStore, listen: ANY_PORT, http: ANY_PORT }
  const transports = await (tls.transports?.(tls.settings?.parse(values) ?? expect.fail()) ?? plaintextTransports)(
    options,
  )
  const log: Record<string, unknown>[] = []
  const events = new EventEmitter()
  const servers = new NodeServers(options, transports, (body, fields) => {
    log.push({ ...fields, body })
    events.emit('log', body)
  })
  Object.assign(servers, { clock })
  const [listenForHttp, listenForRedis] = [
    vi.spyOn(HttpListener.prototype, 'listen'),
    vi.spyOn(transports.clients, 'listen'),
  ]
  // The real method waits in real time. A spy would be restored too early in a test with two nodes.
  servers.others.drain = async () => {}
  await servers.listenForProbes()
  const address: Address = await listenForHttp.mock.results.at(-1)?.value
  const listener = listenForHttp.mock.contexts.at(-1)
  const ask = clientOf(address, given.client)

  const fail = (error: unknown) => expect.fail(String(error))
  const context: NodeContext = { ...servers.context, clock, options, onSameDisk: (folders) => folders, fail }
  const create = async ({ name, settings, create }: NodeExtension) =>
    [name, (await create?.(context, settings?.parse(values))) ?? {}] as const
  const composition = compose([await create(auth), await create(observability), ['test', contribution]])
  const feeds = new Watches({ clock, revision: 0, hasLeader: () => true })
  const service = given.service ?? new PromptService({}, (changes) => feeds.record(changes))
  Object.defineProperty(service, 'status', { value: { ...service.status, ...status } })
  const backend = { service, feeds, async start() {}, async handOver() {}, async stop() {}, ...given.backend }
  const stop = await servers.open({ backend, composition, fail, shutDown() {} })
  const redisAddress: Address = (await listenForRedis.mock.results[0]?.value)?.address
  onTestFinished(async () => {
    await stop()
    if (listener instanceof HttpListener) await listener.close()
  })
  return {
    ...{ clock, log, context, composition, transports, service, address, redisAddress, ask, stop },
    nextLogEntry: async () => String(await once(events, 'log')),
    redis: (...commands: readonly string[]) => text(connect(redisAddress).end(`${commands.join('\r\n')}\r\n`)),
    /** The value of each series of `/metrics`, by its name and labels. */
    async metrics(): Promise<Record<string, number>> {
      const lines = (await ask('GET /metrics')).text.matchAll(/^([^#\s]+) (\S+)$/gm)
      return Object.fromEntries(Array.from(lines, ([, series, value]) => [series, Number(value)]))
    },
  }
}
