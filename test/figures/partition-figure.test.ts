/** Tests the partition figure: what each system does with a write on the minority side, and after healing. */
import { expect, test } from 'vitest'
import { beginPartition, type PartitionPicture, type UserAction } from '../../.vitepress/theme/figures/partition/run.ts'

/** Returns a function that applies actions, and then lets 25 seconds of the reader's time pass. */
function startFigure(): (...added: UserAction[]) => Promise<PartitionPicture> {
  const advance = beginPartition()
  const actions: UserAction[] = []
  let atMs = 0
  const step = () => advance({ beginning: 0, start: null, actions, atMs })
  return async (...added) => {
    actions.push(...added)
    for (const endMs = atMs + 25_000; atMs < endMs; atMs += 1_000) await step()
    return step()
  }
}

const cartsOf = ({ sides }: PartitionPicture) => sides.map(({ nodes }) => nodes.map(({ items }) => items.join(' ')))
const add = (customer: 'Ada' | 'Ben', quorum = 1): UserAction => ({ kind: 'add', customer, quorum })

test('Raft rejects the minority’s write, while the store diverges and then converges', async () => {
  const play = startFigure()
  const cut = await play({ kind: 'cut' }, add('Ada'), add('Ben'))
  expect(cartsOf(cut)).toEqual([
    ['wine', 'wine', ''],
    ['wine', 'wine', 'poster'],
  ])
  expect(cut.sentence).toContain('Raft rejected the poster')
  const healed = await play({ kind: 'heal' })
  expect(cartsOf(healed)).toEqual([Array(3).fill('wine'), Array(3).fill('poster wine')])
  expect(healed.sentence).toContain('Only the leaderless store has the poster')
})

test('without a partition, both systems save every write', async () => {
  expect(cartsOf(await startFigure()(add('Ada'), add('Ben'))).flat()).toEqual(Array(6).fill('poster wine'))
})

test('with quorums of two, the store rejects the minority’s write too', async () => {
  const { sides } = await startFigure()({ kind: 'cut' }, add('Ben', 2))
  expect(sides.map(({ writes }) => writes[1]?.outcome)).toEqual(['rejected', 'rejected'])
})
