/** The client library in virtual time, with a function in place of the nodes. */

import { ClusterClient } from '#client/connection/cluster-client.node'
import { Connection } from '#client/connection/connection.node'
import { QuorumError } from '#client/quorum-error'
import { KeyValueClient } from '#key-value-service/client/client'
import type { NodeRequest, NodeResponse, SendRequest } from '#key-value-service/client/request'
import { sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'

export type SentRequest = NodeRequest & { readonly node: string }

/** A response, or only its status. It arrives after `delayMs`, which is 1 by default. */
export type Answer = number | { readonly status?: number; readonly body?: unknown; readonly delayMs?: number }

/** If `respond` returns nothing, the status is 200 and the body names a new session. */
export function scriptedClient(respond: (request: SentRequest) => Answer | undefined = () => undefined) {
  const clock = new VirtualClock()
  const sent: SentRequest[] = []
  const connection = { closings: 0 }
  const ask: SendRequest = async (node, request, { signal }): Promise<NodeResponse> => {
    const count = sent.push({ ...request, node })
    const answer = respond({ ...request, node }) ?? { body: { session: count } }
    const { status = 200, body = {}, delayMs = 1 } = typeof answer === 'number' ? { status: answer } : answer
    await sleep(clock, delayMs, signal)
    const text = typeof body === 'string' ? body : JSON.stringify(body)
    return { status, headers: { etag: '"7"' }, body: new TextEncoder().encode(text) }
  }
  const requests = new KeyValueClient({ clock, random: new Random(1), nodes: ['a', 'b', 'c'], ask })
  const endpoint = { addresses: [], credentials: { headers: {} } }
  const kv = new ClusterClient(new Connection(requests, endpoint, async () => void connection.closings++))
  async function finish<T>(call: Promise<T>): Promise<T> {
    await Promise.allSettled([call, clock.runUntilIdle()])
    return call
  }
  return { kv, clock, sent, connection, finish }
}

/** Returns the code of a call's error, and whether the call may have happened. */
export function outcomeOf(call: Promise<unknown>): Promise<string> {
  return call.then(
    () => 'no error',
    (error) => (error instanceof QuorumError ? `${error.code} ${error.mayHaveHappened}` : error.name),
  )
}
