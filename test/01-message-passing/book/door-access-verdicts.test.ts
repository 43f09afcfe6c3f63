import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { record } from '../../harness/incident.ts'
import { whyUnjudged } from '../../harness/run-guards.ts'
import { theIncident } from '../fixtures/hotel.ts'

/** Keeps the cards in memory, and ignores the changes of one of them. */
function startInMemory(ignored?: string): void {
  const cards = new Map<string, string>()
  createServer(async (request, response) => {
    const card = request.url?.split('/')[2]?.toUpperCase() ?? ''
    if (request.method === 'PUT' && card !== ignored) cards.set(card, await text(request))
    response.end(cards.get(card) ?? 'active')
  }).listen(80)
}

test('a service that never calls the directory gets no verdict', async () => {
  const { violation } = await record(theIncident(() => startInMemory()))
  expect(violation && whyUnjudged(violation)).toContain('the service sent no such request to the directory')
})

test('a service that gives a wrong status is wrong, even though no delay has found its message', async () => {
  expect((await record(theIncident(() => startInMemory('K17')))).violation?.seen).toContain('asked about K17')
})
