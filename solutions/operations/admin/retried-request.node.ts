/**
 * Sends an idempotent request for an operator command, with retries. If the request fails, the result says whether it
 * may still have taken effect.
 */

import { sleep } from '#message-passing/clock'
import {
  type AdminClient,
  AdminRequestError,
  type AdminTarget,
  type NodeStatus,
  readJson,
  requireSupportedRelease,
  UnsupportedRelease,
} from '#operations/admin/admin-client.node'

/** How long a request is retried: long enough for an election after the leader has failed. */
const RETRY_PERIOD_MS = 10_000
const RETRY_INTERVAL_MS = 250

const NOT_DONE = 503
const UNCERTAIN = 504

/** A request that is safe to send more than once. */
export interface RetriedRequest {
  readonly path: string
  readonly init?: RequestInit
  /**
   * A path that is requested first, as a probe. The real request is sent only to a node that responds to this probe. A
   * node that is down or frozen then never receives the request, and cannot apply it after the command has reported a
   * failure.
   */
  readonly probe?: string
  /** Whether the request fails, instead of being sent to a node that runs an unsupported release. */
  readonly checksRelease?: boolean
}

/** The outcome of all attempts together. */
export type RequestResult =
  /** `body` is the parsed JSON of the response, or `undefined` if it had none. */
  | { readonly kind: 'done'; readonly body: unknown }
  | { readonly kind: 'failed'; readonly error: AdminRequestError; readonly mayHaveApplied: boolean }

/**
 * Sends the request to each node in turn. Stops when a node gives a final response, when no node is reachable, or when
 * the retry period is over.
 */
export async function sendWithRetries(nodes: AdminClient, request: RetriedRequest): Promise<RequestResult> {
  const { clock } = nodes
  const deadlineMs = clock.now() + RETRY_PERIOD_MS
  let all: readonly AdminTarget[]
  try {
    all = await nodes.all()
  } catch (error) {
    if (!(error instanceof AdminRequestError)) throw error
    return { kind: 'failed', error, mayHaveApplied: false }
  }
  let mayHaveApplied = false
  for (;;) {
    const errors: AdminRequestError[] = []
    for (const node of all) {
      const result = await attempt(nodes, node, request)
      if (result.kind === 'done') return result
      mayHaveApplied ||= result.mayHaveApplied
      const { status = NOT_DONE } = result.error
      const isFinal = result.error instanceof UnsupportedRelease || (status !== NOT_DONE && status !== UNCERTAIN)
      if (isFinal) return { ...result, mayHaveApplied }
      errors.push(result.error)
    }
    const response = errors.find(({ status }) => status !== undefined)
    const isClusterDown = response === undefined && !mayHaveApplied
    if (isClusterDown || clock.now() >= deadlineMs) {
      const error = response ?? new AdminRequestError(errors.map(({ message }) => message).join('; '))
      return { kind: 'failed', error, mayHaveApplied }
    }
    await sleep(clock, RETRY_INTERVAL_MS)
  }
}

async function attempt(
  nodes: AdminClient,
  node: AdminTarget,
  { path, init, probe, checksRelease }: RetriedRequest,
): Promise<RequestResult> {
  const get = async (target: string) => readJson(await nodes.askNode(node, target), nodes.clock)
  let wasSent = false
  try {
    if (checksRelease) requireSupportedRelease((await get('/cluster')) as NodeStatus) // this route's response
    if (probe !== undefined) await get(probe)
    wasSent = true
    const response = await nodes.askNode(node, path, init)
    return { kind: 'done', body: response.status === 204 ? undefined : await readJson(response, nodes.clock) }
  } catch (error) {
    if (!(error instanceof AdminRequestError)) throw error
    const { status = UNCERTAIN } = error
    return { kind: 'failed', error, mayHaveApplied: wasSent && status === UNCERTAIN }
  }
}
