import { randomUUID } from 'node:crypto'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import type { Violation } from '#sim/failure'
import { record } from '../../harness/incident.ts'
import { whyUnjudged } from '../../harness/run-guards.ts'
import { atFirm, loseMessage, type Servers } from '../fixtures/taxi-firm.ts'

function serve(book: (from: string) => number | Promise<number>): void {
  createServer(async (request, response) => {
    const { from } = Object(await json(request))
    response.end(JSON.stringify({ car: await book(from) }))
  }).listen(80)
}

async function loseResponse(servers: Servers): Promise<Violation | undefined> {
  return (await record(atFirm(servers, 'test', (firm) => loseMessage(firm, 'dispatch', 'reset')))).violation
}

test('a response is lost whatever the method and the path of its request', async () => {
  const startGateway = (url: string) =>
    serve(async (from) => {
      const attempt = () => fetch(`${url}/cars/${randomUUID()}`, { method: 'PUT', body: JSON.stringify({ from }) })
      return (await (await attempt().catch(attempt)).json()).car
    })
  expect(await loseResponse({ startGateway, startDispatch: serve })).toMatchObject({
    rule: 'no booking sends two cars',
  })
})

test('servers that exchange no message get no verdict', async () => {
  let sendCar = (_to: string) => 0
  const violation = await loseResponse({
    startGateway: () => serve((from) => sendCar(from)),
    startDispatch: (send) => {
      sendCar = send
    },
  })
  expect(violation && whyUnjudged(violation)).toContain('dispatch sent none for the booking')
})
