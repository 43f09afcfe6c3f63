/** Replicas must agree on the usage of a stream, because it decides which writes they refuse. */

import { expect } from 'vitest'
import type { Change } from '#key-value-service/operation'
import { Store } from '#key-value-service/store'
import { restore, snapshotChunks } from '#key-value-service/store/snapshot'
import { usedBytesOf } from '#key-value-service/store/usage'
import { Random } from '#message-passing/random'
import { changeCodec, type StreamChange } from '#streams-and-shards/stream/format'
import { STREAM, stream } from '#streams-and-shards/stream/value'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { gateRuns } from '../../../harness/exhaustive.ts'

const key = fromText('orders')
const group = fromText('billing')
const stepOf = (change: StreamChange): Change => ({
  kind: 'other',
  key,
  type: STREAM,
  change: changeCodec.encode(change),
})
const append = (length: number): StreamChange => ({ kind: 'append', fields: new Uint8Array(length), isNew: true })

async function copyOf(store: Store): Promise<Store> {
  const copy = new Store({ stream })
  await restore(
    copy,
    (async function* () {
      yield* snapshotChunks(store)
    })(),
  )
  return copy
}

function randomChange(random: Random): StreamChange {
  const ids = Array.from({ length: 3 }, () => ({ ms: 1, seq: random.integer(0, 1_500) }))
  const who = { group, consumer: fromText('c'.repeat(random.integer(1, 5))) }
  const claim = { idleMsMin: 0, isForced: true, isSilent: false }
  const groups = [{ name: group, lastId: { ms: 0, seq: 0 }, consumers: [] }]
  const lastId = { ms: 1, seq: 1_500 }
  const rare: readonly StreamChange[] = [
    { kind: 'trim', lengthMax: 100 },
    { kind: 'deleteGroup', group },
    { kind: 'deleteConsumer', ...who },
    { kind: 'state', lastId, added: 0, deletedId: lastId, trimmedId: lastId, groups },
  ]
  const common: readonly StreamChange[] = [
    { kind: 'createGroup', group, isNew: true, after: { ms: 0, seq: 0 } },
    { kind: 'read', ...who, countMax: 5, isDone: false },
    { kind: 'acknowledge', group, ids },
    { kind: 'delete', ids },
    { kind: 'claim', ...who, ...claim, ids },
    { kind: 'entries', entries: ids.map((id) => ({ id, fields: new Uint8Array(random.integer(0, 50)) })) },
  ]
  const choices = random.chance(0.005) ? rare : common
  return (random.chance(0.5) && choices[random.integer(0, choices.length)]) || append(random.integer(0, 400))
}

gateRuns().each([1, 2, 3])(
  'a replica that loads a snapshot counts the same bytes for a stream (seed %i)',
  async (seed) => {
    const [random, store] = [new Random(seed), new Store({ stream })]
    for (let count = 1; count <= 4_000; count++) {
      store.apply(1, stepOf(randomChange(random)))
      if (count % 500 === 0) expect(usedBytesOf(await copyOf(store)), `after ${count} changes`).toBe(usedBytesOf(store))
    }
    store.apply(1, { kind: 'delete', keys: [key] })
    expect(usedBytesOf(store)).toBe(0)
  },
)
