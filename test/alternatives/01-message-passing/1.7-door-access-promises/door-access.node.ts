/** Caches the lookup itself, so that a late reply has nothing to fill. */
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

export function startAccess(directoryUrl: string): object {
  const cache = new Map<string, Promise<string>>()

  async function call(card: string, init: RequestInit = {}): Promise<string> {
    const response = await fetch(`${directoryUrl}/cards/${card}`, init)
    if (!response.ok) throw new Error(`the directory returned ${response.status}`)
    return response.text()
  }

  async function getStatus(card: string): Promise<string> {
    const lookup = cache.get(card) ?? call(card)
    cache.set(card, lookup)
    return lookup.catch((error) => {
      if (cache.get(card) === lookup) cache.delete(card)
      throw error
    })
  }

  async function setStatus(card: string, body: string): Promise<string> {
    await call(card, { method: 'PUT', body })
    cache.delete(card)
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
