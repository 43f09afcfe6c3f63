/** InstallSnapshot over a network that loses, duplicates and reorders messages. */
import { describe, expect, test } from 'vitest'
import { Random } from '#message-passing/random'
import { PIECE_LETTERS, piece, received, SnapshotTransferFixture } from './fixtures/snapshot-transfer-fixture.ts'

describe('a leader', () => {
  /** Returns a leader that has sent the first chunk to b. */
  async function leader(): Promise<SnapshotTransferFixture> {
    const a = new SnapshotTransferFixture({ latest: [7, 'abcdefgh'] })
    a.transfer.onBehind('b')
    await a.settles()
    expect(a.takeSent(), 'the first chunk').toEqual(['to b: abc, from 0 of 7'])
    return a
  }

  test('sends the next chunk when the follower requests it, and not before', async () => {
    const a = await leader()
    expect((await a.settles()).takeSent(), 'the follower has not replied yet').toEqual([])
    await a.receives('b', received(7, 3))
    expect(a.takeSent(), 'the leader must send the chunk that starts at the offset in the reply').toEqual([
      'to b: def, from 3 of 7',
    ])
    await a.receives('b', received(7, 6))
    expect(a.takeSent(), 'the leader must send the chunk that starts at the offset in the reply').toEqual([
      'to b: gh, from 6 of 7, the last',
    ])
  })

  test("continues at the follower's offset, even if it is lower than before", async () => {
    const a = await leader()
    for (const offset of [3, 6]) await a.receives('b', received(7, offset))
    a.takeSent()
    await a.receives('b', received(7, 0))
    expect(
      a.takeSent(),
      'the leader must continue at the offset in the reply even if it is lower, because a restarted follower starts over',
    ).toEqual(['to b: abc, from 0 of 7'])
  })

  test('sends a chunk once even if the previous reply is duplicated', async () => {
    const a = await leader()
    await a.receives('b', received(7, 3))
    await a.receives('b', received(7, 3))
    const rule =
      'a reply with the offset that was sent last is a duplicate, and must be ignored, or every later chunk is sent twice'
    expect(a.takeSent(), rule).toEqual(['to b: def, from 3 of 7'])
    await a.waits('b')
    expect(a.takeSent(), 'a lost chunk must be resent after a timeout').toEqual(['to b: def, from 3 of 7'])
  })

  test('ignores a reply for another snapshot, or from a follower without a transfer', async () => {
    const a = await leader()
    await a.receives('b', received(5, 6))
    await a.receives('c', received(7, 3))
    expect(
      a.takeSent(),
      'a reply must be ignored unless the snapshot with its index is being sent to that follower',
    ).toEqual([])
  })
})

describe('a follower', () => {
  test('replies to each chunk with the number of bytes that it has', async () => {
    const b = await new SnapshotTransferFixture().receives('a', piece(7, 0, 'abc'))
    expect(
      b.takeSent(),
      'the follower must keep one draft for the snapshot, and reply with its length once the chunk’s `append` has resolved',
    ).toEqual(['to a: has 3 of 7'])
    await b.receives('a', piece(7, 3, 'def'))
    expect(
      b.takeSent(),
      'the follower must keep one draft for the snapshot, and reply with its length once the chunk’s `append` has resolved',
    ).toEqual(['to a: has 6 of 7'])
  })

  test('stores only the next chunk, and replies to any other with its offset', async () => {
    const b = await new SnapshotTransferFixture().receives('a', piece(7, 3, 'def'))
    expect(
      b.takeSent(),
      'a chunk may be appended only if its offset is the draft’s length. Any other chunk, even a last one, must get a reply with that length',
    ).toEqual(['to a: has 0 of 7'])
    for (const each of [piece(7, 0, 'abc'), piece(7, 0, 'abc'), piece(7, 6, 'gh', true)]) await b.receives('a', each)
    expect(
      b.takeSent(),
      'a chunk may be appended only if its offset is the draft’s length. Any other chunk, even a last one, must get a reply with that length',
    ).toEqual(['to a: has 3 of 7', 'to a: has 3 of 7', 'to a: has 3 of 7'])
    for (const each of [piece(7, 3, 'def'), piece(7, 6, 'gh', true)]) await b.receives('a', each)
    expect(b.events, 'each chunk must be stored once, in order').toContain('read abcdefgh')
  })

  test('starts over when another server sends a snapshot with the same last entry', async () => {
    const b = await new SnapshotTransferFixture().receives('a', piece(7, 0, 'abc'))
    await b.receives('c', piece(7, 3, 'EFG'))
    const rule =
      'a chunk from another server must start a new draft, because two servers may encode the same state differently'
    expect(b.takeSent().at(-1), rule).toBe('to c: has 0 of 7')
    for (const each of [piece(7, 0, 'CBA'), piece(7, 3, 'EFG', true)]) await b.receives('c', each)
    expect(b.events, 'the snapshot must consist only of the chunks from c').toContain('read CBAEFG')
  })

  test('starts over when the leader sends a later snapshot', async () => {
    const b = await new SnapshotTransferFixture().receives('a', piece(7, 0, 'abc'))
    await b.receives('a', piece(9, 3, 'uvw', true))
    expect(b.takeSent().at(-1), 'a chunk of a snapshot with another index must start a new draft').toBe(
      'to a: has 0 of 9',
    )
    expect(b.events, 'a chunk of a snapshot with another index must start a new draft').toEqual([])
  })

  test('installs a snapshot only after it is on disk and has been loaded', async () => {
    const { promise: isOnDisk, resolve: finish } = Promise.withResolvers<void>()
    const b = new SnapshotTransferFixture({ finish: () => isOnDisk })
    await b.receives('a', piece(7, 0, 'abc', true))
    expect(b.events, 'a snapshot may be loaded and installed only after `finish` has resolved').toEqual([])
    finish()
    await b.settles()
    expect(b.events, 'finish the snapshot, then load it, then install it').toEqual([
      'finished 7',
      'read abc',
      'installed 7 of term 1 from a',
      'adopted',
    ])
  })

  test('installs nothing if the disk fails, and the server stops', async () => {
    for (const failing of ['draft', 'append', 'finish'] as const) {
      const b = await new SnapshotTransferFixture({ failing }).receives('a', piece(7, 0, 'abc', true))
      expect(
        b.events,
        'each operation of the storage must be awaited, so that its error reaches `onFatal` and nothing is installed',
      ).toEqual(['onFatal'])
    }
  })

  test('can receive another snapshot after it has installed one', async () => {
    const b = await new SnapshotTransferFixture().receives('a', piece(7, 0, 'abc', true))
    await b.receives('a', piece(9, 0, 'xyz', true))
    expect(
      b.events.filter((event) => event.startsWith('read')),
      'a finished draft must be forgotten, so that the next snapshot starts a new one',
    ).toEqual(['read abc', 'read xyz'])
  })
})

const SEEDS = 100
const TEXT = 'abcdefghijklmnopqrstuvwxyz'
const CHUNKS = Math.ceil(TEXT.length / PIECE_LETTERS)

test('for any loss, duplication and delay, the follower gets the exact bytes without many resends', async () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new Random(seed)
    const [a, b] = [new SnapshotTransferFixture({ latest: [7, TEXT] }), new SnapshotTransferFixture()]
    let chunks = 0
    for (let round = 0; b.events.length === 0; round++) {
      expect(round, `seed ${seed}: the follower must eventually have the snapshot`).toBeLessThan(40 * CHUNKS)
      const [from, to, name] = random.chance(0.5) ? [a, b, 'a'] : [b, a, 'b']
      const [sent] = from.messages.splice(random.integer(0, from.messages.length || 1), 1)
      if (sent === undefined) {
        if (a.messages.length + b.messages.length === 0) await a.waits('b')
        continue
      }
      if (sent.message.kind === 'snapshot') chunks += 1
      if (random.chance(0.1)) continue // the message is lost
      if (random.chance(0.2)) from.messages.push(sent) // the message is duplicated
      await to.receives(name, { ...sent.message, term: 1 })
    }
    expect(b.events, `seed ${seed}: the follower must load exactly the leader's bytes`).toContain(`read ${TEXT}`)
    expect(chunks, `seed ${seed}: chunks sent for a snapshot of ${CHUNKS} chunks`).toBeLessThan(4 * CHUNKS)
  }
})
