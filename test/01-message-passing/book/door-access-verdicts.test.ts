import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { record } from '../../harness/incident.ts'
import { whyUnjudged } from '../../harness/run-guards.ts'
import { theIncident } from '../fixtures/hotel.ts'

test('a service that never calls the directory gets no verdict', async () => {
  const start = () => {
    const cards = new Map<string, string>()
    createServer(async (request, response) => {
      const card = String(request.url).toUpperCase()
      if (request.method === 'PUT') cards.set(card, await text(request))
      response.end(cards.get(card) ?? 'active')
    }).listen(80)
  }
  const { violation } = await record(theIncident(start))
  expect(violation && whyUnjudged(violation)).toContain('the service sent no such request to the directory')
})
