/** Random commands on a few keys. Values differ, so that a read shows which write it saw. */
import type { Random } from '#message-passing/random'
import { sublists } from '#message-passing/simulation/explore'
import type { Command } from '#minikv-checks/harness/reply'

/** The keys that `randomCommands` uses. */
export const KEYS: readonly string[] = ['a', 'b', 'n']

/** Returns one of the items. */
export function pick<T>(random: Random, items: readonly [T, ...T[]]): T {
  return items[random.integer(0, items.length)] ?? items[0]
}

/** Returns between `least` and `most` items. */
export function several<T>(random: Random, least: number, most: number, create: () => T): readonly T[] {
  return Array.from({ length: random.integer(least, most + 1) }, create)
}

/** Returns mostly writes. The values' lengths vary, so that a new record may be shorter than a torn one. */
export function randomCommands(random: Random, least: number, most: number): readonly Command[] {
  return several(random, least, most, () => {
    const key = pick(random, ['a', 'b'])
    const set = ['SET', key, `v${random.integer(0, 1_000)}${'x'.repeat(pick(random, [0, 0, 0, 60]))}`]
    return pick<Command>(random, [
      set,
      set,
      set,
      ['INCR', 'n'],
      ['INCR', 'n'],
      ['INCR', key],
      ['DEL', key],
      ['GET', key],
      ['GET', 'n'],
    ])
  })
}

/** Yields the list without some of its items, and then with one item reduced. */
export function* smallerLists<T>(list: readonly T[], smallerItems: (item: T) => Iterable<T>): Generator<readonly T[]> {
  yield* sublists(list)
  for (const [index, item] of list.entries()) for (const smaller of smallerItems(item)) yield list.with(index, smaller)
}
