/** How the contributions of extensions are merged, and which of them conflict. */

import { expect, test } from 'vitest'
import type { Authorizer } from '#key-value-service/auth'
import { json } from '#key-value-service/http/message'
import { type HttpService, type Routes, syncHandler } from '#key-value-service/http/route'
import { compose } from '#key-value-service/node/compose'
import type { Attachment, BackendFactory, Contribution, Devices, OpenNode } from '#key-value-service/node/extension'
import type { CommandTable } from '#key-value-service/redis/commands'
import type { ValueType } from '#key-value-service/store/value-type'
import { errorReply } from '#networking/resp/reply'
import type { RaftState } from '#raft/core/state'
import { HeldService, RespClient } from '../redis/redis-client.ts'

/** `compose` only passes these values on, so the tests compare them by identity. */
const opaque = <T>() => ({}) as T
const backend: BackendFactory = { open: () => Promise.reject(new Error('not opened in this test')) }

function route(path: string): Routes {
  return { [path]: { GET: syncHandler(() => json(path)) } }
}

/** A command that replies with an error that contains its own name. */
function command(name: string, group = 'example'): CommandTable {
  return {
    handlers: { [name]: { arity: 1, respond: () => ({ kind: 'reply', reply: errorReply(`from ${name}`) }) } },
    facts: { [group]: { [name]: ['1.0.0', 'fast', '', '', 'An example'] } },
  }
}

function composed(contributions: Readonly<Record<string, Contribution>>) {
  return compose(Object.entries(contributions))
}

function clientOf(contributions: Readonly<Record<string, Contribution>>): RespClient {
  return new RespClient({}, new HeldService(), { commands: composed(contributions).commands })
}

test.each<[string, Contribution]>([
  ['the route "/a"', { routes: route('/a') }],
  ['the peer route "/a"', { peerRoutes: route('/a') }],
  ['the command "a"', { commands: command('a') }],
  ['the value type "a"', { valueTypes: { a: opaque<ValueType>() } }],
  ['a backend', { backend }],
  ['devices', { devices: () => opaque<Devices>() }],
  ['an authorizer', { authorizer: opaque<Authorizer>() }],
  ['request statistics', { statistics: { measurements: { writes: [], reads: [], failed: [] } } }],
])('two extensions that both provide %s conflict', (subject, contribution) => {
  expect(() => composed({ first: contribution, between: {}, second: contribution })).toThrow(
    `the extensions "first" and "second" both provide ${subject}`,
  )
})

test.each<[string, Attachment]>([
  ['the route "/a"', { routes: route('/a') }],
  ['a CORS policy', { cors: { origins: () => [], allows: () => false } }],
])('two extensions that both attach %s conflict', (subject, attachment) => {
  const contribution = { attach: () => attachment }
  expect(() => composed({ first: contribution, second: contribution }).attach(opaque<OpenNode>())).toThrow(
    `the extensions "first" and "second" both provide ${subject}`,
  )
})

test('every attachment is started, receives the events, and is stopped', () => {
  const calls: string[] = []
  const attaching = (name: string): Contribution => ({
    attach: () => ({
      onEvent: (text) => calls.push(`${name}: ${text}`),
      start() {
        calls.push(`${name} started`)
        return () => calls.push(`${name} stopped`)
      },
    }),
  })
  const attachment = composed({ a: attaching('a'), between: {}, b: attaching('b') }).attach(opaque<OpenNode>())
  const stop = attachment.start()
  attachment.onEvent('elected')
  stop()
  expect(calls).toEqual(['a started', 'b started', 'a: elected', 'b: elected', 'a stopped', 'b stopped'])
})

test('only the backend may replace a built-in route or command', async () => {
  const [builtIn, routes, commands] = [route('/keys'), route('/keys'), command('get')]
  expect(() => composed({ other: { routes } }).routes(builtIn)).toThrow('"built-in" and "other"')
  expect(() => composed({ other: { commands } })).toThrow('"built-in" and "other"')
  expect(composed({ store: { backend, routes } }).routes(builtIn)['/keys']).toBe(routes['/keys'])
  expect(await clientOf({ store: { backend, commands } }).ask('GET\r\n')).toContain('from get')
})

test('the routes and value types of all extensions are merged', () => {
  const of = (name: string) => ({
    routes: route(`/${name}`),
    peerRoutes: route(`/peer/${name}`),
    valueTypes: { [name]: opaque<ValueType>() },
  })
  const { routes, peerRoutes, valueTypes } = composed({ a: of('a'), b: of('b') })
  expect([routes(route('/keys')), peerRoutes, valueTypes].map(Object.keys)).toEqual([
    ['/keys', '/a', '/b'],
    ['/peer/a', '/peer/b'],
    ['a', 'b'],
  ])
})

test('extensions can add commands to one group of COMMAND, even to a built-in group', async () => {
  const client = clientOf({ a: { commands: command('first', 'string') }, b: { commands: command('second', 'string') } })
  expect(await client.ask('SECOND\r\n')).toContain('from second')
  for (const name of ['first', 'second', 'getex'])
    expect(await client.ask(`COMMAND DOCS ${name}\r\n`)).toContain('summary')
})

test('a backend without typed values rejects the commands of extensions with a value type, and no others', async () => {
  const client = clientOf({
    sets: { valueTypes: { set: opaque<ValueType>() }, commands: command('sadd') },
    plain: { commands: command('hi') },
    store: { backend: { ...backend, unsupportedTypeError: (name) => `no ${name} here` } },
  })
  expect(await client.ask('SADD key member\r\n')).toBe('-ERR no sets here\r\n')
  expect(await client.ask('HI\r\n')).toContain('from hi')
})

test("the first extension's middleware is the outermost", () => {
  const [outer, inner, service] = [opaque<HttpService>(), opaque<HttpService>(), opaque<HttpService>()]
  const wrapped = new Map<HttpService, HttpService>()
  const wrapIn = (wrapper: HttpService): Contribution => ({
    middleware(next) {
      wrapped.set(wrapper, next)
      return wrapper
    },
  })
  expect(composed({ a: wrapIn(outer), b: wrapIn(inner) }).middleware(service, 'redis')).toBe(outer)
  expect(wrapped.get(outer)).toBe(inner)
  expect(wrapped.get(inner)).toBe(service)
})

test('the hooks of all extensions are called in list order', async () => {
  const calls: string[] = []
  const recording = (name: string): Contribution => {
    const record = (hook: string) => () => void calls.push(`${hook} ${name}`)
    return {
      hooks: {
        beforeOpen: async () => record('beforeOpen')(),
        onStep: record('onStep'),
        onChanges: record('onChanges'),
        watchShard: () => record('shardStep'),
        unwatchShard: record('unwatchShard'),
        start: () => async () => record('stop')(),
      },
    }
  }
  const { hooks } = composed({ a: recording('a'), b: recording('b') })
  await hooks.beforeOpen?.()
  hooks.onStep?.(opaque<RaftState>())
  hooks.onChanges?.({ revision: 1, changes: [], isAnew: true })
  hooks.watchShard?.({ shard: 0, nodeOf: (id) => id })(opaque<RaftState>())
  hooks.unwatchShard?.(0)
  await hooks.start?.(opaque<HttpService>())()
  const order = ['beforeOpen', 'onStep', 'onChanges', 'shardStep', 'unwatchShard', 'stop']
  expect(calls).toEqual(order.flatMap((hook) => [`${hook} a`, `${hook} b`]))
})

test('a replica is given no per-request hook that no extension has', () => {
  const { onStep, onChanges, watchShard } = composed({ a: { hooks: {} } }).hooks
  expect([onStep, onChanges, watchShard]).toEqual([undefined, undefined, undefined])
})
