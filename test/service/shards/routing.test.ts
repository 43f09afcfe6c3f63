/** Tests routing by hash slot, and the slot map that Redis Cluster clients receive. */

import { describe, expect, test } from 'vitest'
import { AdmissionController } from '#key-value-service/limits/admission-control'
import type { Query, Step, Transaction, Update } from '#key-value-service/operation'
import type { Client, Handler } from '#key-value-service/redis/handler'
import { type Outcome, PRINCIPAL, type RequestHeaders, SHARDS } from '#key-value-service/service'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Reply } from '#networking/resp/reply'
import { clusterCommands, redisIdOf } from '#streams-and-shards/sharding/cluster-commands'
import { balanceLeaders } from '#streams-and-shards/sharding/leader-balance'
import { MasterHistory } from '#streams-and-shards/sharding/master-history'
import { mergeOutcomes } from '#streams-and-shards/sharding/merge-results'
import { ShardRouter } from '#streams-and-shards/sharding/router'
import { routeOf } from '#streams-and-shards/sharding/routing'
import { initialPlacement } from '#streams-and-shards/sharding/shard-map'
import { slotOf } from '#streams-and-shards/sharding/slots'
import { isMaster, slotRanges } from '#streams-and-shards/sharding/topology'
import { PromptService } from '../redis/redis-client.ts'

const bytes = (text: string) => new TextEncoder().encode(text)
const NODES = ['a', 'b', 'c', 'd', 'e']

/** Returns the view that node `id` has of a cluster in which the nodes in `down` are not running. */
function viewOf(id: string, nodes = NODES, down: readonly string[] = []) {
  return {
    id,
    members: nodes,
    places: initialPlacement(8, nodes, 3).shards,
    isUp: (node: string) => !down.includes(node),
    addressOf: (node: string) => ({ host: '127.0.0.1', port: 6_380 + nodes.indexOf(node) }),
  }
}

describe('an operation is routed', () => {
  const list: Query = { kind: 'keys', prefix: bytes('{ada}:'), from: undefined, limit: undefined }

  test('to the slot of its keys, if they share one', () => {
    expect(routeOf({ kind: 'get', key: bytes('ada') })).toBe(slotOf(bytes('ada')))
    expect(routeOf({ kind: 'values', keys: [bytes('{ada}:1'), bytes('{ada}:2')] })).toBe(slotOf(bytes('ada')))
    expect(routeOf({ kind: 'values', keys: [bytes('ada:1'), bytes('ada:2')] })).toBe('several')
  })

  test('to one slot if its prefix has a complete hash tag, and otherwise to all shards', () => {
    expect(routeOf(list)).toBe(slotOf(bytes('ada')))
    for (const prefix of ['ada:', '{ada', '{}ada}', ''])
      expect(routeOf({ ...list, prefix: bytes(prefix) }), prefix).toBe('all')
  })

  test('to several slots if a transaction guards a key in another slot', () => {
    const steps = [{ kind: 'delete', keys: [bytes('tea')] }] as const
    const guards = [{ key: bytes('salt'), condition: { kind: 'absent' } }] as const
    expect(routeOf({ kind: 'transaction', guards: [], steps, otherwise: [] })).toBe(slotOf(bytes('tea')))
    expect(routeOf({ kind: 'transaction', guards, steps, otherwise: [] })).toBe('several')
    expect(routeOf({ kind: 'batch', guards, transactions: [{ guards: [], steps, otherwise: [] }] })).toBe('several')
  })

  test('to several slots if a transaction has a step that covers all keys', () => {
    const tea = { kind: 'delete', keys: [bytes('tea')] } as const
    for (const about of [{ kind: 'size' } as const, { ...list, prefix: bytes('') }]) {
      expect(routeOf({ kind: 'transaction', guards: [], steps: [about], otherwise: [] })).toBe('several')
      expect(routeOf({ kind: 'transaction', guards: [], steps: [tea, about], otherwise: [] })).toBe('several')
    }
    expect(routeOf({ kind: 'transaction', guards: [], steps: [list], otherwise: [] })).toBe(slotOf(bytes('ada')))
  })
})

test('an empty transaction gets a transaction result although there are several shards', async () => {
  const stores = [new PromptService(), new PromptService()]
  const service = new ShardRouter(
    {
      count: stores.length,
      find: (shard) => stores[shard],
      redirectFor: (slot) => expect.fail(`slot ${slot} was redirected, but both shards are local`),
      isResponsibleFor: () => true,
      atTurnEnd: queueMicrotask,
    },
    new AdmissionController(),
  )
  const ask = (update: Update) => new Promise((resolve) => service.update(update, resolve))
  const empty = { guards: [], steps: [], otherwise: [] }
  const answer = { kind: 'transaction', isHeld: true, answers: [] }
  expect(await ask({ kind: 'transaction', ...empty })).toMatchObject(answer)
  expect(await ask({ kind: 'batch', guards: [], transactions: [empty] })).toMatchObject({ answers: [answer] })
})

test('a merged page of keys ends where the first shard’s page ends', () => {
  const query: Query = { kind: 'keys', prefix: bytes(''), from: undefined, limit: 3 }
  const page = (keys: string, next?: string) =>
    ({ kind: 'keys', keys: [...keys].map(bytes), next: next === undefined ? undefined : bytes(next) }) as const
  expect(mergeOutcomes(query, [page('adg', 'h'), page('bce', 'f')])).toEqual(page('abc', 'd'))
  expect(mergeOutcomes(query, [page('gh'), page('ab', 'c')]), 'there may be keys between b and g').toEqual(
    page('ab', 'c'),
  )
  expect(mergeOutcomes(query, [page('g'), page('a')])).toEqual(page('ag'))
})

test('each slot has one master among the running nodes, and all nodes agree on it', () => {
  const down = ['b']
  for (const id of NODES.filter((node) => !down.includes(node))) {
    const ranges = slotRanges(viewOf(id, NODES, down))
    expect(
      ranges.map(({ first, last }) => last - first + 1).reduce((sum, count) => sum + count),
      id,
    ).toBe(16_384)
    expect(
      ranges.flatMap(({ nodes }) => nodes),
      id,
    ).not.toContain('b')
    expect(ranges, id).toEqual(slotRanges(viewOf('a', NODES, down)))
  }
  const masters = (shard: number) => NODES.filter((id) => isMaster(shard, viewOf(id)))
  for (let shard = 0; shard < 8; shard++) expect(masters(shard), `shard ${shard}`).toHaveLength(1)
})

test('the numbers of shards that the nodes lead differ by at most one', () => {
  const led = balanceLeaders([
    ['a', 'b'],
    ['a', 'b'],
    ['a', 'c'],
    ['a', 'c'],
    ['b', 'c'],
  ]).map(([first]) => first)
  expect(['a', 'b', 'c'].map((node) => led.filter((each) => each === node).length).toSorted()).toEqual([1, 2, 2])
})

describe('CLUSTER replies as Redis does:', () => {
  const history = new MasterHistory(
    { count: 8, find: () => undefined, isResponsibleFor: () => false },
    new VirtualClock(),
  )
  const { handlers } = clusterCommands(viewOf('a'), history)
  const ask = (...words: string[]): Reply => {
    const handler = handlers.cluster?.subcommands?.[words[0] ?? ''] as Handler // the tests use existing subcommands
    const plan = handler.respond([bytes('cluster'), ...words.map(bytes)], {} as Client) // no subcommand uses the client
    return plan.kind === 'reply' ? plan.reply : expect.fail('expected an immediate reply')
  }
  const textIn = (reply: Reply) => (reply.kind === 'bytes' ? new TextDecoder().decode(reply.bytes) : '')

  test('KEYSLOT returns the slot of a key', () => {
    expect(ask('keyslot', 'foo')).toEqual({ kind: 'integer', value: 12_182 }) // from Redis 7.0.15
  })

  test('NODES has a line for each node, with a 40-digit ID', () => {
    const lines = textIn(ask('nodes')).trimEnd().split('\n')
    expect(lines).toHaveLength(NODES.length)
    for (const line of lines)
      expect(line).toMatch(/^[0-9a-f]{40} 127\.0\.0\.1:\d+@\d+ (myself,)?master - 0 0 0 connected( \d+-\d+)+$/)
    expect(new Set(NODES.map(redisIdOf)).size).toBe(NODES.length)
  })

  test('INFO reports whether all slots are served', () => {
    expect(textIn(ask('info'))).toContain('cluster_state:ok\r\n')
  })
})

describe('every part of a write decides its route:', () => {
  const [tea, salt] = [bytes('tea'), bytes('salt')]
  const guardOf = (key: Uint8Array) => ({ key, condition: { kind: 'absent' } }) as const
  const [guard, step] = [guardOf(tea), { kind: 'get', key: tea } as const]
  const full: Transaction = { guards: [guard], steps: [step], otherwise: [step] }
  const strangers: readonly Step[] = [
    { kind: 'get', key: salt },
    { kind: 'delete', keys: [tea, tea, salt] },
    { kind: 'size' },
  ]
  const routesOf = (transaction: Transaction) =>
    [
      { kind: 'transaction', ...transaction } as const,
      { kind: 'batch', guards: [], transactions: [transaction] } as const,
      { kind: 'batch', guards: [guard], transactions: [full, full, transaction] } as const,
    ].flatMap((write) => [routeOf(write), routeOf({ kind: 'inSession', session: 1, serial: 1, firstOpen: 1, write })])

  test.each(['steps', 'otherwise'] as const)('a step in `%s`, also in a batch and in a session', (branch) => {
    const only = (each: Step) => ({ guards: [], steps: [], otherwise: [], [branch]: [each] })
    expect(new Set([full, only(step)].flatMap(routesOf))).toEqual(new Set([slotOf(tea)]))
    const mixed = strangers.flatMap((each) => [
      { ...full, [branch]: [each] },
      { ...full, [branch]: [step, each] },
    ])
    expect(new Set([...mixed, only({ kind: 'size' })].flatMap(routesOf))).toEqual(new Set(['several']))
  })

  test('a later guard of a transaction or a batch', () => {
    const guards = [guard, guardOf(salt)]
    const routes = [...routesOf({ ...full, guards }), routeOf({ kind: 'batch', guards, transactions: [full] })]
    expect(new Set(routes)).toEqual(new Set(['several']))
  })
})

describe('a node that has shards 0 and 1 of three, and is the master of shard 0,', () => {
  /** Keys in different slots. The first two are in shard 0, and the others in shards 1 and 2. */
  const [b, f, c, a] = [bytes('b'), bytes('f'), bytes('c'), bytes('a')]
  const set = (key: Uint8Array) => ({ kind: 'set', key, value: key }) as const
  const CROSSSLOT = { kind: 'not done', isFinal: true, asRedis: expect.stringMatching(/^CROSSSLOT/) }

  function start() {
    const stores = [new PromptService(), new PromptService()]
    const redirectFor = (slot: number) => ({ kind: 'not done', reason: `${slot}` }) as const
    const shards = { count: 3, find: (shard: number) => stores[shard], redirectFor, atTurnEnd: queueMicrotask }
    const router = new ShardRouter({ ...shards, isResponsibleFor: (shard) => shard === 0 }, new AdmissionController())
    const update = (write: Update, headers?: RequestHeaders) =>
      new Promise<Outcome>((resolve) => router.update(write, resolve, headers))
    return { stores, router, update }
  }

  test('stores its own keys, and redirects the others', async () => {
    const { stores, update } = start()
    const outcomes = await Promise.all([b, f, c, a].map((key) => update(set(key))))
    expect(outcomes.at(-1)).toEqual({ kind: 'not done', reason: `${slotOf(a)}` })
    expect(stores.map(({ status }) => status.keys?.count)).toEqual([2, 1])
    expect(await update({ kind: 'delete', keys: [b, f] }), 'two slots of one shard').toMatchObject(CROSSSLOT)
  })

  test.each([
    [undefined, { number: 2 }],
    ['1', { number: 1 }],
    ['0 1', { number: 3 }],
    ['0 2', { kind: 'not done' }],
  ])('counts the keys of the shards %s as %j', async (named, expected) => {
    const { router, update } = start()
    for (const key of [b, f, c]) await update(set(key))
    const headers = named === undefined ? {} : { [SHARDS]: named }
    expect(await new Promise((resolve) => router.query({ kind: 'size' }, resolve, headers))).toMatchObject(expected)
    expect(await new Promise((resolve) => router.read({ kind: 'size' }, resolve, 0, headers))).toMatchObject(expected)
  })

  test('allows another slot only in the first guard of a user’s write, and only in the same shard', async () => {
    const { update } = start()
    const user = { [PRINCIPAL]: { name: 'ada', isOperator: false } }
    const guardedBy = (...keys: Uint8Array[]): Update => ({
      kind: 'batch',
      guards: keys.map((key) => ({ key, condition: { kind: 'absent' } })),
      transactions: [{ guards: [], steps: [set(b)], otherwise: [] }],
    })
    const rejected = [await update(guardedBy(f)), await update(guardedBy(c), user), await update(guardedBy(f, f), user)]
    expect(rejected).toMatchObject([CROSSSLOT, CROSSSLOT, CROSSSLOT])
    expect(await update(guardedBy(f), user)).toMatchObject({ kind: 'batch' })
    expect(await update({ kind: 'delete', keys: [b, f] }, user)).toMatchObject(CROSSSLOT)
    const inSession = { kind: 'inSession', session: 1, serial: 1, firstOpen: 1, write: Object(guardedBy(f)) } as const
    expect(await update(inSession, user), 'it reaches the shard').toMatchObject({ reason: 'no session' })
  })

  test('passes the age that a read allows on to the shard', () => {
    const { stores, router } = start()
    const ages: unknown[] = []
    for (const store of stores) store.read = (_query, _settle, ageMsMax) => void ages.push(ageMsMax)
    for (const ageMsMax of [undefined, 5]) router.read({ kind: 'get', key: c }, () => {}, ageMsMax)
    expect(ages).toEqual([undefined, 5])
  })
})
