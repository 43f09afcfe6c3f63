import { beforeEach, describe, expect, test } from 'vitest'
import { AdmissionController } from '#key-value-service/limits/admission-control'
import type { Peers } from '#key-value-service/peers/peers'
import {
  batchesOf,
  LeaderRouter,
  PendingRequests,
  type ProposedRequest,
  settleTimedOut,
} from '#key-value-service/replica/pending-requests'
import type { RaftState } from '#raft/core/state'

const FIRST = 100
const key = Uint8Array.of(7)
let requests: PendingRequests
let settled: string[]

beforeEach(() => {
  requests = new PendingRequests(FIRST, Uint8Array.of(0))
  settled = []
})

function add(name: number, dueMs = 1_000): void {
  requests.add(Uint8Array.of(name), () => settled.push(`${name}`), dueMs)
}

function addQuery(name: string, dueMs = 1_000): void {
  requests.addQuery({ kind: 'get', key }, () => settled.push(name), dueMs)
}

/** Formats forwarded requests as `serial:update`. A marker's update is 0. */
function format(all: readonly ProposedRequest[]): string {
  return all.map(({ serial, update }) => `${serial}:${update[0]}`).join(' ')
}

describe('requests', () => {
  test('are forwarded in order, each once', () => {
    const route = {}
    for (const name of [1, 2]) add(name)
    expect(format(requests.take(route))).toBe('100:1 101:2')
    add(3)
    expect(format(requests.take(route))).toBe('102:3')
    expect(format(requests.take(route))).toBe('')
  })

  test('that were sent over a lost route are resent after a marker, unless they reached the log', () => {
    for (const name of [1, 2, 3]) add(name)
    requests.take({})
    const route = {}
    add(4)
    expect(format(requests.take(route)), 'it is unknown which of the three arrived').toBe('103:0')
    expect(format(requests.take(route)), 'all other requests wait for the marker').toBe('')
    requests.applied(100)?.settle?.({ kind: 'done' })
    expect(settled, 'the first was in the log').toEqual(['1'])
    expect(requests.applied(103), 'the marker belongs to no client').toBeUndefined()
    expect(format(requests.take(route)), 'the other two are lost, and are resent first').toBe('104:2 105:3 106:4')
  })

  test('wait for the latest marker when routes change quickly', () => {
    add(1)
    requests.take({})
    requests.take({})
    const route = {}
    expect(format(requests.take(route))).toBe('102:0')
    requests.applied(101)
    expect(format(requests.take(route)), 'the second route’s requests may still arrive').toBe('')
    requests.applied(102)
    expect(format(requests.take(route))).toBe('103:1')
  })

  test('need no marker on a new route if none is in flight', () => {
    add(1)
    requests.take({})
    requests.applied(100)
    add(2)
    expect(format(requests.take({}))).toBe('101:2')
  })

  test('time out oldest first, and report whether they may have taken effect', () => {
    add(1, 10)
    add(2, 20)
    const route = {}
    requests.take(route)
    add(3, 20)
    add(4, 30)
    const due: string[] = []
    requests.expire(20, ({ update }, wasSent) => due.push(`${update[0]} ${wasSent}`))
    expect(due).toEqual(['1 true', '2 true', '3 false'])
    expect(requests.size).toBe(1)
    expect(requests.applied(101), 'a late entry settles nothing').toBeUndefined()
  })
})

describe('a query', () => {
  test('runs after the last unsent update, and needs no entry of its own', () => {
    add(1)
    addQuery('a')
    addQuery('b')
    const route = {}
    expect(format(requests.take(route))).toBe('100:1')
    expect(requests.applied(100)?.queries.length).toBe(2)
  })

  test('without an update gets a marker, which later queries share until it is sent', () => {
    addQuery('a')
    addQuery('b')
    expect(format(requests.take({}))).toBe('100:0')
    addQuery('c')
    expect(requests.applied(100)?.queries.length, 'a later query needs a later entry').toBe(2)
  })

  test('does not attach to an old update, which would time out too early', () => {
    add(1, 10)
    requests.take({})
    const route = {}
    requests.take(route)
    requests.applied(101)
    addQuery('a', 1_000)
    const due: boolean[] = []
    requests.expire(10, ({ queries }) => due.push(queries.length > 0))
    expect(due).toEqual([false])
  })
})

test('updates for the leader are batched up to a megabyte, and a larger update is sent alone', () => {
  const sizes = [600_000, 600_000, 10, 2_000_000, 10, 20]
  const batches = batchesOf(sizes.map((size, serial) => ({ serial, update: new Uint8Array(size) })))
  expect(batches.map((batch) => batch.map(({ serial }) => serial))).toEqual([[0], [1, 2], [3], [4, 5]])
})

test.each([
  [true, ['perhaps done', 'not done']],
  [false, ['not done', 'not done']],
])('if it is %s that they were sent, an update and its query time out as %j', (wasSent, kinds) => {
  requests.add(key, ({ kind }) => settled.push(kind), 10)
  requests.addQuery({ kind: 'get', key }, ({ kind }) => settled.push(kind), 10)
  if (wasSent) requests.take({})
  requests.expire(10, (request, isSent) => settleTimedOut(request, isSent, 'late'))
  expect(settled).toEqual(kinds)
})

test('after a snapshot, sent updates fail and are never sent again, but their queries are', () => {
  const route = {}
  add(1)
  addQuery('a')
  requests.take(route)
  add(2)
  requests.abandonSent((settle) => settle({ kind: 'absent' }))
  expect(format(requests.take(route))).toBe('101:0 102:2')
  for (const serial of [100, 101, 102]) requests.settle(serial, { kind: 'done' }, () => ({ kind: 'absent' }))
  expect(settled).toEqual(['1', 'a', '2'])
})

test.each<[string, () => void]>([
  ['is applied', () => void requests.applied(FIRST)],
  ['times out', () => requests.expire(10, () => {})],
  ['is abandoned', () => requests.abandonSent(() => {})],
])('a large update that %s makes room for the next one', (_, end) => {
  const [admission, route] = [new AdmissionController(), {}]
  requests = new PendingRequests(FIRST, Uint8Array.of(0), admission)
  requests.add(new Uint8Array(2 * 2 ** 20), () => {}, 10)
  add(1)
  expect(format(requests.take(route))).toBe('100:0')
  end()
  expect(format(requests.take(route))).toBe('101:1')
  requests.applied(101)
  expect(admission.bytes).toBe(0)
})

test('the route changes with the leader, the term or the connection, and with nothing else', () => {
  let connection = {}
  const router = new LeaderRouter({ freeConnectionTo: () => connection } as unknown as Peers) // it asks nothing else
  const find = (term: number, leader: string) => router.find({ id: 'a', term } as RaftState, leader) // nor reads more
  const routes = [find(1, 'b'), find(1, 'b'), find(2, 'b'), find(2, 'c')]
  connection = {}
  routes.push(find(2, 'c'))
  expect(routes.map((route) => routes.indexOf(route))).toEqual([0, 0, 2, 3, 4])
})

test('requests and their queries return exactly their budget if they time out unsent, or again after a snapshot', () => {
  const admission = new AdmissionController()
  requests = new PendingRequests(FIRST, Uint8Array.of(0), admission)
  add(1)
  addQuery('a')
  requests.take({})
  add(2)
  addQuery('b')
  requests.abandonSent(() => {})
  requests.expire(1_000, () => {})
  expect([admission.bytes, requests.size]).toEqual([0, 0])
})

test('a query is not attached to an update that has timed out', () => {
  add(1, 10)
  requests.expire(10, () => {})
  addQuery('a')
  expect(format(requests.take({}))).toBe('100:0')
})

test.each<[string, () => void, string]>([
  ['is applied', () => void requests.applied(101), '102:0'],
  ['is covered by a snapshot', () => requests.abandonSent(() => {}), '102:1'],
])('after a large update was lost, sending resumes once the marker %s', (_, end, sent) => {
  const route = {}
  requests.add(new Uint8Array(2 * 2 ** 20), () => {}, 10)
  add(1)
  requests.take({})
  requests.take(route)
  end()
  expect(format(requests.take(route))).toBe(sent)
})
