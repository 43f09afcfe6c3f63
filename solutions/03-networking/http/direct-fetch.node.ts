/**
 * Requests to servers on this machine. With `NODE_USE_ENV_PROXY`, Node sends even those to `HTTP_PROXY`, unless
 * `NO_PROXY` lists them. A proxy on another machine can't reach them.
 */
import { Agent } from 'undici'

const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/

/** A dispatcher that uses no proxy. Like the global one, it doesn't keep the process alive. */
export const DIRECT: Agent = new Agent()

/** Like `fetch`, but connects to a loopback address directly. */
export function fetchDirect(url: string, init: RequestInit): Promise<Response> {
  const isLoopback = URL.canParse(url) && LOOPBACK.test(new URL(url).hostname)
  return fetch(url, { ...init, ...(isLoopback && { dispatcher: DIRECT }) })
}
