/** The HTTP server that the services share. None of their bugs is in this file. */
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

/** A request. For the path `/seats/12`, `id` is `12`. */
export interface Incoming {
  readonly method: string
  readonly id: string
  readonly body: string
}

/** A response's status and body. */
export type Reply = readonly [status: number, body: string]

/** Serves HTTP on port 80. If `handle` throws, the response is a 503, which tells the caller to try again. */
export function serve(handle: (request: Incoming) => Promise<Reply>): void {
  createServer(async (request, response) => {
    try {
      const id = request.url?.split('/')[2] ?? ''
      const [status, body] = await handle({ method: request.method ?? 'GET', id, body: await text(request) })
      response.writeHead(status).end(body)
    } catch (error) {
      response.writeHead(503).end(error instanceof Error ? error.message : String(error))
    }
  }).listen(80)
}

/** Sends one request, and returns the response's body. Throws unless a successful response arrives in time. */
export async function call(method: string, url: string, timeoutMs: number, body?: string): Promise<string> {
  const response = await fetch(url, { method, body: body ?? null, signal: AbortSignal.timeout(timeoutMs) })
  const content = await response.text()
  if (!response.ok) throw new Error(`${url} returned ${response.status}`)
  return content
}
