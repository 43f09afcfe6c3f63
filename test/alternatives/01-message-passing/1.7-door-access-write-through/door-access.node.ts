/** Writes a change into the cache, and lets a reply fill only an empty entry. Nothing removes an entry. */
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

export function startAccess(directoryUrl: string): object {
  const cache = new Map<string, string>()

  async function call(card: string, init: RequestInit = {}): Promise<string> {
    const response = await fetch(`${directoryUrl}/cards/${card}`, init)
    if (!response.ok) throw new Error(`the directory returned ${response.status}`)
    return response.text()
  }

  async function getStatus(card: string): Promise<string> {
    const status = cache.get(card) ?? (await call(card))
    if (!cache.has(card)) cache.set(card, status)
    return status
  }

  async function setStatus(card: string, body: string): Promise<string> {
    await call(card, { method: 'PUT', body })
    cache.set(card, body)
    return 'saved'
  }

  createServer(async (request, response) => {
    const card = (request.url?.split('/')[2] ?? '').toUpperCase()
    const reply = request.method === 'PUT' ? setStatus(card, await text(request)) : getStatus(card)
    reply.then(
      (body) => response.end(body),
      () => response.writeHead(503).end(),
    )
  }).listen(80)

  return { cache }
}
