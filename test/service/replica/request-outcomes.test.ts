/** What a replica tells its clients about requests that it rejects or cannot finish. */
import { expect, test } from 'vitest'
import type { Outcome } from '#key-value-service/service'
import { fromText } from '../../07-key-value-service/store-bytes.ts'
import { increment, set, transaction } from '../../07-key-value-service/store-fixture.ts'
import { ConfiguredCluster } from '../configured-cluster.ts'
import { times } from '../redis/conversation.ts'

const key = fromText('n')

test('an update that names more than 50,000 keys, or exceeds a log record, never enters the log', async () => {
  const cluster = await ConfiguredCluster.start([])
  await cluster.update(set('n', '1'))
  const outcomes = [
    await cluster.update({ kind: 'delete', keys: times(50_001, key) }),
    await cluster.update({ kind: 'append', key, value: new Uint8Array(8 * 2 ** 20) }),
    await cluster.read({ kind: 'get', key }),
  ]
  expect(outcomes).toMatchObject([{ reason: 'too much work' }, { kind: 'not done' }, { value: fromText('1') }])
})

test('a node that stops reports a forwarded write as unknown, and its other requests as not done', async () => {
  const cluster = await ConfiguredCluster.start([])
  const follower = cluster.service.running.find((node) => node !== cluster.leader) ?? expect.fail('no follower')
  const outcomes: Record<string, Outcome['kind']> = {}
  const settle = (name: string) => (outcome: Outcome) => void Object.assign(outcomes, { [name]: outcome.kind })
  follower.update(transaction([increment('n')]), settle('forwarded'))
  await cluster.pass(1)
  follower.update(increment('n'), settle('unsent'))
  follower.read({ kind: 'get', key }, settle('read'))
  void follower.stop()
  expect(outcomes).toEqual({ forwarded: 'perhaps done', unsent: 'not done', read: 'not done' })
})
