/**
 * Tells the hotel's locks whether a key card is `active` or `blocked`.
 *
 *   GET /cards/K17   a lock asks for a card's status
 *   PUT /cards/K17   the front desk changes it
 *
 * The directory stores the cards. Nothing else writes to the directory, and
 * only one instance of this service runs.
 */
import { createServer, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'

const TIMEOUT_MS = 2_000
const EXPIRY_MS = 60_000

async function call(url: string, init: RequestInit): Promise<string> {
  const signal = AbortSignal.timeout(TIMEOUT_MS)
  const response = await fetch(url, { ...init, signal })
  const body = await response.text()
  if (!response.ok) throw new Error(`${url} returned ${response.status}`)
  return body
}

/** Starts the service, and returns the variables that its traces record. */
export function startAccess(directoryUrl: string): object {
  // The directory is too slow and too expensive to ask at every door.
  const cache = new Map<string, string>()
  // A change that timed out can reach the directory later, so entries expire.
  const expiriesMs = new Map<string, number>()
  // Locks that ask about the same card share one request to the directory.
  const lookups = new Map<string, Promise<string>>()

  function callDirectory(card: string, init = {}): Promise<string> {
    return call(`${directoryUrl}/cards/${card}`, init)
  }

  async function lookUp(card: string): Promise<string> {
    try {
      return await callDirectory(card)
    } catch {
      console.log(`retrying ${card}`)
      return await callDirectory(card)
    }
  }

  async function getStatus(card: string): Promise<string> {
    if (performance.now() > (expiriesMs.get(card) ?? 0)) cache.delete(card)
    const known = cache.get(card) ?? lookups.get(card)
    if (known !== undefined) return known
    const lookup = lookUp(card)
    lookups.set(card, lookup)
    try {
      const status = await lookup
      // If the card has changed meanwhile, this lookup is no longer listed.
      if (lookups.get(card) === lookup) {
        cache.set(card, status)
        expiriesMs.set(card, performance.now() + EXPIRY_MS)
      }
      return status
    } finally {
      if (lookups.get(card) === lookup) lookups.delete(card)
    }
  }

  async function setStatus(card: string, status: string): Promise<string> {
    try {
      await callDirectory(card, { method: 'PUT', body: status })
    } finally {
      // A request that timed out may still have changed the card.
      cache.delete(card)
      lookups.delete(card)
    }
    console.log(`saved ${card}`)
    return 'saved'
  }

  async function handle(request: IncomingMessage): Promise<string> {
    // The locks send card numbers in lower case, and the desk in upper case.
    const card = (request.url?.split('/')[2] ?? '').toUpperCase()
    if (request.method !== 'PUT') return getStatus(card)
    return setStatus(card, await text(request))
  }

  createServer((request, response) => {
    handle(request).then(
      (body) => response.end(body),
      () => response.writeHead(503).end('unavailable'),
    )
  }).listen(80)

  return { cache }
}
