/** `RENAME`, `SETRANGE` and the flushes together with permissions, the quota and older releases. */
import { expect, test } from 'vitest'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import { stream } from '#streams-and-shards/stream/value'
import { askCluster } from '../../ask-cluster.ts'
import { OPERATOR_TOKEN, ProtectedService } from '../../auth/protected-service.ts'
import { ConfiguredCluster, NODES } from '../../configured-cluster.ts'
import { valueTypes } from '../../hashes/hash-node.ts'

const NOPERM = '-NOPERM No permissions to access a key'

test('RENAME and SETRANGE need permissions for all of their keys, even if they would change nothing', async () => {
  const service = new ProtectedService()
  const [ada, operator] = [service.connect(), service.connect()]
  await operator(`AUTH ${OPERATOR_TOKEN}`, 'MSET own:a 1 other 2')
  await ada(`AUTH ${await service.add('ada', 'own:')}`)
  for (const line of ['RENAME own:a other', 'RENAME other own:a', 'RENAMENX own:none other', 'SETRANGE other 0 ""'])
    expect(await ada(line), line).toBe(NOPERM)
  expect(await ada('RENAME own:a own:b', 'SETRANGE own:b 1 2', 'GET own:b')).toBe('+OK|:2|$2|12')
  await ada(`AUTH ${await service.add('all')}`)
  for (const line of ['RENAME quorum:users:{0} x', 'RENAME other quorum:users:{0}', 'SETRANGE quorum:users:{0} 0 x'])
    expect(await ada(line), line).toBe(NOPERM)
})

test('a flush needs permission to write all keys, and keeps the users', async () => {
  const service = new ProtectedService()
  const grants = [
    { right: 'read', prefix: '' },
    { right: 'write', prefix: 'a' },
  ]
  const [, added] = await service.ask('PUT /users/ben', OPERATOR_TOKEN, { grants })
  const { token: partial } = added as { readonly token: string } // the route returns it
  const all = await service.add('ada')
  const ask = service.connect()
  await ask(`AUTH ${all}`, 'MSET a 1 b 2')
  expect(await ask(`AUTH ${partial}`, 'FLUSHALL', 'EXISTS a b')).toBe(`+OK|${NOPERM}|:2`)
  expect(await ask(`AUTH ${all}`, 'FLUSHALL', 'EXISTS a b')).toBe('+OK|+OK|:0')
  expect(await ask(`AUTH ${OPERATOR_TOKEN}`, 'FLUSHDB', 'KEYS *')).toBe('+OK|+OK|*1|$16|quorum:users:{0}')
  expect(await ask(`AUTH ${all}`, 'SET a 1')).toBe('+OK|+OK')
})

test('a full store refuses a growing RENAME and SETRANGE without losing the key, and a flush frees it', async () => {
  const cluster = await ConfiguredCluster.start(NODES.map(() => ({ maxMemoryBytes: 1_000 })))
  expect(await askCluster(cluster, 'SETRANGE a 1999 x', 'RENAME a longer', 'SETRANGE a 2000 y', 'STRLEN a')).toMatch(
    /^:2000\|-OOM .*\|-OOM .*\|:2000$/,
  )
  expect(await askCluster(cluster, 'FLUSHALL', 'SET a 1')).toBe('+OK|+OK')
})

test('the commands work while other members run the previous release, and those members apply them', async () => {
  const cluster = await ConfiguredCluster.start([{ types: valueTypes }, { version: 7 }, { version: 7 }])
  const replies = await askCluster(cluster, 'SET z 1', 'FLUSHALL', 'SETRANGE a 0 xy', 'EXPIRE a 99', 'RENAME a b')
  expect(replies).toBe('+OK|+OK|:2|:1|+OK')
  for (const id of NODES) {
    const keys = await cluster.read({ kind: 'keys', prefix: new Uint8Array(0) }, id)
    expect(keys).toEqual({ kind: 'keys', keys: [fromBinaryString('b')] })
  }
})

test('RENAME moves a hash, a stream or a long string with its TTL, and replaces the target and its TTL', async () => {
  const cluster = await ConfiguredCluster.start(NODES.map(() => ({ types: { ...valueTypes, stream } })))
  for (const [create, measure, size] of [
    ['HSET a f v', 'HLEN', 1],
    ['XADD a 1-1 f v', 'XLEN', 1],
    ['SETRANGE a 19999 x', 'STRLEN', 20_000],
  ] as const) {
    await askCluster(cluster, create, 'EXPIREAT a 4000000000', 'SET b old', 'SET c old EX 100')
    const replies = await askCluster(cluster, 'RENAMENX a b', 'RENAME a b', 'EXPIRETIME b', 'EXISTS a', 'PERSIST b')
    expect(replies, create).toBe(':0|+OK|:4000000000|:0|:1')
    expect(await askCluster(cluster, 'RENAME b c', 'TTL c', `${measure} c`, 'DBSIZE'), create).toBe(
      `+OK|:-1|:${size}|:1`,
    )
  }
})
