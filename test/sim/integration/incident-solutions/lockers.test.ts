import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'
import { expect, test } from 'vitest'
import { startLockers } from '#serialization/lockers.hardened.node'
import { ADA, atWall } from '../../../02-serialization/fixtures/locker-wall.ts'
import { expectToPass, type Scenario } from '../../../harness/incident.ts'
import { type Client, type EndStep, involving, keepTrying, testFaults, tryOnce } from './message-faults.ts'

/** A parcel is dropped, moved and collected. */
function delivery(client: Client, endStep: EndStep): Scenario {
  async function post(path: string, payload: object): Promise<string> {
    const answer = await client('POST', `http://lockers${path}`, JSON.stringify(payload))
    await endStep()
    return answer
  }

  async function drop(door: number): Promise<string> {
    const answer = await post('/drops', { barcode: ADA.barcode, door })
    expect(answer).toMatch(/^201 /)
    return JSON.parse(answer.slice(4)).code
  }

  return {
    name: 'delivery',
    subjects: {},
    setup(sim) {
      const { url } = sim.redis('redis')
      const label = JSON.stringify({ id: String(ADA.id), to: ADA.to })
      sim.server('carrier', () => createServer((_, response) => response.end(label)).listen(80))
      sim.server('lockers', () => startLockers('http://carrier', url))
      sim.client('kiosk', async () => {
        await sleep(100)
        const first = await drop(14)
        const second = await drop(8)
        expect(await post('/pickups', { code: first })).toBe('200 {"door":8}')
        for (const code of [second, first]) expect(await post('/pickups', { code })).toMatch(/^404 /)
      })
    },
  }
}

testFaults('a code opens the right door once, at the first try', {
  scenario: (endStep) => delivery(tryOnce, endStep),
  at: involving('redis'),
  // The commands that store a door, and the reply that has it.
  inGate: ({ text }) => /\r\n(?:14|8)\r\n$/.test(text),
})

testFaults('a kiosk that repeats its requests opens the right door once', {
  scenario: (endStep) => delivery(keepTrying, endStep),
  at: (message) => !involving('redis')(message),
  inGate: ({ to, text }) => to === 'kiosk' && text.includes('"door"'),
})

test('a drop that is repeated with its idempotency key gets the same code, and any other drop a new one', () =>
  expectToPass(
    atWall(startLockers, 'same-code', async (wall) => {
      const scan = async (key: string): Promise<string> => {
        const body = JSON.stringify({ barcode: ADA.barcode, door: 14 })
        const init = { method: 'POST', headers: { 'idempotency-key': key }, body }
        return JSON.parse(await (await fetch('http://lockers/drops', init)).text()).code
      }
      const earlier = await wall.drop(ADA, 14)
      const code = await scan('scan-1')
      expect(await scan('scan-1')).toBe(code)
      expect(new Set([earlier, code, await scan('scan-2')]).size).toBe(3)
      expect(await new Redis(wall.redisUrl).keys('code:*')).toHaveLength(3)
      await wall.pickUp(ADA, code, 14)
    }),
  ))
