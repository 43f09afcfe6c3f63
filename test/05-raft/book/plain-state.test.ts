import { expect, test } from 'vitest'
import { OneServer } from '../fixtures/one-server.ts'

test('a copy of the state equals the original, and does not change when the server continues', () => {
  const leader = new OneServer({ term: 1, log: [1] }).winsElection().proposes('first').settles()
  leader.receives('b', { kind: 'appended', term: 2, matchIndex: 3 }) // b is now streaming, and c is still probed
  const copy = structuredClone(leader.state)
  expect(copy, 'structuredClone must copy the whole state').toEqual(leader.state)
  leader.proposes('second')
  expect(copy.log.entries.length, 'the copy must share nothing with the original').toBeLessThan(
    leader.state.log.entries.length,
  )
})
