/** HTTP responses of a node whose process is alive but which is still starting or already shutting down. */

import { type HttpResponse, json, type RequestHead } from '#key-value-service/http/message'
import { checkOrigin, type ExpectedHost } from '#key-value-service/http/origin-check'
import { problem } from '#key-value-service/http/problem'
import { parseTarget } from '#key-value-service/http/target'

/** The response of `/health`. It is the same in every state of the node. */
export const ALIVE: HttpResponse = json({ status: 'alive' })

/** A 503 response without `Retry-After`: the client should try another node at once instead of waiting for this one. */
export function notServing(reason: string): HttpResponse {
  return problem('not-serving', reason)
}

/** Returns 200 for the liveness probe, and 503 with `reason` for every other request. */
export function responseWhileNotServing(head: RequestHead, reached: ExpectedHost, reason: string): HttpResponse {
  const originError = checkOrigin(head, reached)
  if (originError !== undefined) return problem('forbidden', originError)
  const isProbe = (head.method === 'GET' || head.method === 'HEAD') && parseTarget(head.target)?.path === '/health'
  return isProbe ? ALIVE : notServing(reason)
}
