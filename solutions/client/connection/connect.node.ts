/** Connects an application to a cluster. */
import { Agent } from 'undici'
import type { Client, ConnectOptions } from '#client/api'
import { invalid, requireInteger, requireKnown, requireSignal } from '#client/arguments'
import { ClusterClient } from '#client/connection/cluster-client.node'
import { Connection } from '#client/connection/connection.node'
import { resolveEndpoint } from '#client/connection/endpoint.node'
import { QuorumError } from '#client/quorum-error'
import { throwIfAborted, translateError } from '#client/translate-error'
import { KeyValueClient } from '#key-value-service/client/client'
import { httpRequester } from '#key-value-service/client/client.node'
import { checkResponse, RequestRejected, type SendRequest } from '#key-value-service/client/request'
import { RealClock } from '#message-passing/clock.node'
import { errorMessage } from '#message-passing/error-message'
import { Random } from '#message-passing/random'
import { within } from '#networking/deadline'
import { formatAddress } from '#networking/transport'
import { createLookup } from '#networking/transport/host-lookup.node'

/** The maximum number of connections to each node, and of requests in flight. */
const CONNECTIONS_MAX = 64

/** The maximum response size. JSON can escape each byte of a 4 MiB value as six characters. */
const RESPONSE_BYTES_MAX = 32 * 1_024 * 1_024

/**
 * Returns a client once any node has accepted the credentials. Rejects with the reason of each node if none does, so that a
 * wrong address, certificate or token is reported at start-up.
 */
export async function connect(options: ConnectOptions): Promise<Client> {
  requireKnown(options, ['nodes', 'credentials', 'token', 'tls', 'timeoutMs', 'signal'])
  const { timeoutMs = 10_000, signal } = options
  requireSignal(signal)
  requireInteger(timeoutMs, 'timeoutMs', 1)
  const endpoint = await resolveEndpoint(options).catch((error: unknown) => {
    throw error instanceof QuorumError ? error : invalid(errorMessage(error))
  })
  const { tls, headers } = endpoint.credentials
  const nodes = endpoint.addresses.map((address) => `${tls ? 'https' : 'http'}://${formatAddress(address)}`)
  const agent = new Agent({
    connections: CONNECTIONS_MAX,
    maxResponseSize: RESPONSE_BYTES_MAX,
    connect: { ...tls, lookup: createLookup() },
  })
  const ask = httpRequester(agent, headers)
  const first = await within(new RealClock(), { signal }, () => firstToRespond(nodes, ask, timeoutMs)).catch(
    async (error: unknown) => {
      await agent.destroy()
      throwIfAborted(signal)
      throw error
    },
  )
  const requests = new KeyValueClient({
    clock: new RealClock(),
    random: new Random(Math.floor(Math.random() * 2 ** 32)),
    nodes: [first, ...nodes.filter((node) => node !== first)],
    ask,
    timeoutMs,
    requestsMax: CONNECTIONS_MAX,
  })
  return new ClusterClient(new Connection(requests, endpoint, () => agent.destroy()))
}

async function firstToRespond(nodes: readonly string[], ask: SendRequest, timeoutMs: number): Promise<string> {
  const done = new AbortController()
  const probes = nodes.map((node) =>
    within(new RealClock(), { timeoutMs, signal: done.signal }, async (context) => {
      const { status } = checkResponse(await ask(node, { method: 'GET', path: '/cluster' }, context))
      if (status !== 200) throw new Error(`GET /cluster returned status ${status}, so this is not a Quorum node`)
      return node
    }),
  )
  try {
    return await Promise.any(probes)
  } catch (error) {
    const causes: readonly unknown[] = error instanceof AggregateError ? error.errors : [error]
    const rejection = causes.find((cause) => cause instanceof RequestRejected)
    if (rejection !== undefined) throw translateError(rejection, 'read')
    const reasons = causes.map((cause, at) => {
      const [node = '', reason] = [nodes[at], errorMessage(cause)]
      return reason.includes(node) ? reason : `${node}: ${reason}`
    })
    throw new QuorumError('UNAVAILABLE', `cannot connect to any node's HTTP port: ${reasons.join('; ')}`, {
      cause: error,
    })
  } finally {
    done.abort()
  }
}
