/** Tests a client's pipelined commands while the users change. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkProperty } from '../../../harness/property.ts'
import { HeldService } from '../../redis/redis-client.ts'
import { ProtectedService, settled } from '../protected-service.ts'

/** Generates a step: Ada appends or reads, another user writes, the users change, or the store settles a request. */
const step = fc.oneof(
  { weight: 5, arbitrary: fc.constant('append' as const) },
  { weight: 2, arbitrary: fc.constant('ask' as const) },
  { weight: 2, arbitrary: fc.constant('other' as const) },
  { weight: 1, arbitrary: fc.constant('change' as const) },
  { weight: 6, arbitrary: fc.integer({ min: 0, max: 9 }) },
)

/** Settles the store's requests until `pending` has settled and no request is left. */
async function answered<T>(store: HeldService, pending: Promise<T>): Promise<T> {
  let isOver = false
  const end = () => {
    isOver = true
  }
  pending.then(end, end)
  while (!isOver || store.held.length > 0) {
    store.settleAll()
    await settled()
  }
  return pending
}

test('pipelined writes take effect once and in order, and each read sees all earlier writes', () =>
  checkProperty(fc.array(step, { maxLength: 60, size: 'max' }), 100, async (steps, story) => {
    const store = new HeldService()
    const service = new ProtectedService(store)
    const tokens = await answered(store, Promise.all([service.add('ada'), service.add('eve')]))
    const [ada, eve] = tokens.map((token) => {
      const client = service.open()
      client.send(`AUTH ${token}\r\n`)
      return client
    })
    await answered(store, settled())
    await ada?.receive()

    let [written, users] = ['', 0]
    const expected: string[] = []
    const changes: Promise<unknown>[] = []
    for (const next of steps) {
      story.record(typeof next === 'number' ? `the store settles the waiting request at position ${next}` : next)
      if (next === 'append') {
        const letter = String.fromCharCode(97 + (written.length % 26))
        written += letter
        expected.push(`:${written.length}\r\n`)
        ada?.send(`APPEND text ${letter}\r\n`)
      } else if (next === 'ask') {
        expected.push(written === '' ? '$-1\r\n' : `$${written.length}\r\n${written}\r\n`)
        ada?.send('GET text\r\n')
      } else if (next === 'other') eve?.send('INCR number\r\n')
      else if (next === 'change') changes.push(service.add(`user-${users++}`))
      else for (const { settle } of store.held.splice(next % Math.max(1, store.held.length), 1)) settle()
      await settled()
    }
    await answered(store, Promise.all(changes))
    await answered(store, settled())
    expect(await ada?.receive()).toBe(expected.join(''))
  }))
