/** The HTTP client of a test's customers. It uses only `fetch` and timers, so it also works outside a simulation. */
import { errorMessage } from '#message-passing/error-message'
import type { RetryInit } from '#sim/api'
import { requireInteger, show } from '#sim/options'

const TIMER_MS_MAX = 2 ** 31 - 1
const BODY_LENGTH_MAX = 240
const WITHOUT_BODY: readonly number[] = [204, 205, 304]
/** An unknown host, or an invalid request that `fetch` reports as a network error. The last two causes have no code. */
const PERMANENT_CAUSE = /^(?:ENOTFOUND|UND_ERR_INVALID_ARG|UND_ERR_NOT_SUPPORTED|unknown scheme|bad port)$/

/**
 * Like `fetch`, but repeats the request after a network error, a timeout or a 5xx status. Resolves with the first other response,
 * whose body has arrived whole. Rejects if there is none within `retryForMs`.
 */
export async function fetchWithRetries(url: string | URL, options: RetryInit = {}): Promise<Response> {
  if (typeof options !== 'object' || options === null)
    throw new TypeError(`the options of fetchWithRetries must be an object, got ${show(options)}`)
  const { json, timeoutMs = 5_000, delayMs = 1_000, retryForMs = 300_000, signal, ...rest } = options
  requireInteger(timeoutMs, 'timeoutMs', 1, TIMER_MS_MAX)
  requireInteger(delayMs, 'delayMs', 1, TIMER_MS_MAX)
  if (retryForMs !== Infinity) requireInteger(retryForMs, 'retryForMs', 0)
  const init = withJson(rest, json)
  if (Symbol.asyncIterator in Object(init.body))
    throw new TypeError('fetchWithRetries cannot send a stream twice; pass the body as a string or as bytes')
  const { method } = new Request(url, init) // throws for what no retry can fix, such as an invalid URL
  const startMs = performance.now()
  for (let attempts = 1; ; attempts++) {
    signal?.throwIfAborted()
    let problem: string
    try {
      const response = await attempt(url, init, timeoutMs, signal)
      if (response.status < 500) return response
      problem = `${response.status} ${(await response.text()).slice(0, BODY_LENGTH_MAX)}`.trim()
    } catch (error) {
      signal?.throwIfAborted()
      const { cause = error } = Object(error)
      if (PERMANENT_CAUSE.test(Object(cause).code ?? errorMessage(cause))) throw error
      problem = errorMessage(cause)
    }
    const elapsedMs = Math.round(performance.now() - startMs)
    if (elapsedMs + delayMs > retryForMs) {
      const message = `${method} ${url} still failed after ${elapsedMs} ms, at attempt ${attempts}: ${problem}`
      throw Object.assign(new Error(message), { name: 'RetriesExhausted' })
    }
    await wait(delayMs, signal)
  }
}

function withJson(init: RequestInit, json: unknown): RequestInit {
  if (json === undefined) return init
  if (init.body !== undefined && init.body !== null)
    throw new TypeError('fetchWithRetries got both json and body; pass only one of them')
  const headers = new Headers(init.headers)
  if (!headers.has('content-type')) headers.set('content-type', 'application/json')
  return { ...init, headers, body: JSON.stringify(json) }
}

/** The response is a copy in memory, so neither a fault nor the timeout can affect its body later. */
async function attempt(
  url: string | URL,
  init: RequestInit,
  timeoutMs: number,
  signal?: AbortSignal | null,
): Promise<Response> {
  const controller = new AbortController()
  const abort = () => controller.abort(new Error(`no response within ${timeoutMs} ms`))
  const timer = setTimeout(abort, timeoutMs)
  signal?.addEventListener('abort', abort)
  try {
    const response = await fetch(url, { ...init, signal: controller.signal })
    const body = await response.arrayBuffer()
    const copy = new Response(WITHOUT_BODY.includes(response.status) ? null : body, response)
    return Object.defineProperties(copy, { url: { value: response.url }, redirected: { value: response.redirected } })
  } finally {
    clearTimeout(timer)
    signal?.removeEventListener('abort', abort)
  }
}

/** Ends early if the signal aborts. */
function wait(delayMs: number, signal?: AbortSignal | null): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer)
      signal?.removeEventListener('abort', end)
      resolve()
    }
    const timer = setTimeout(end, delayMs)
    signal?.addEventListener('abort', end)
  })
}
