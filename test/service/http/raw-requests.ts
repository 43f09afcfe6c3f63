/** Sends HTTP requests as text over real connections. */
import { once } from 'node:events'
import { createConnection, type Socket } from 'node:net'
import { serveHttp } from '#key-value-service/http/server.node'
import { Watches } from '#key-value-service/watch/watches'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { RunningServer } from '#networking/running-server.node'
import type { HeldService } from '../redis/redis-client.ts'

export function serve(service: HeldService): Promise<RunningServer> {
  const watches = new Watches({ clock: new VirtualClock(), revision: 0, hasLeader: () => true })
  return serveHttp(service, watches, { host: '127.0.0.1', port: 0 })
}

export async function connectTo({ address }: RunningServer): Promise<Socket> {
  const socket = createConnection(address.port, address.host)
  await once(socket, 'connect')
  return socket
}

/** Formats a request as it is sent on a connection. */
export function formatRequest(line: string, body = '', ...headers: readonly string[]): string {
  const length = body === '' ? [] : [`content-length: ${body.length}`]
  return [`${line} HTTP/1.1`, 'host: localhost', ...length, ...headers, '', body].join('\r\n')
}

export const LAST = 'connection: close'

/** Resolves when the service holds at least `count` operations. */
export async function untilHeld(service: HeldService, count: number): Promise<void> {
  while (service.held.length < count) await new Promise((resolve) => setImmediate(resolve))
}
