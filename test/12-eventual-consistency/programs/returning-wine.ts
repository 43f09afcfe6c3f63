import { counterValue, increment, mergeCounters, ZERO } from '#eventual-consistency/crdt'
import type { Program } from '../../harness/program.ts'

export async function returningWine({ print }: Program): Promise<void> {
  const cart = ['wine']
  const onA = [...cart, 'mug'] // Ada adds a mug
  const onC = cart.filter((item) => item !== 'wine') // Ben removes the wine

  const merged = new Set([...onA, ...onC])
  print(`siblings: [${onA.join(', ')}] and [${onC.join(', ')}]`)
  print(`merged:   [${[...merged].join(', ')}]`)
}

export async function oversoldCounter({ print }: Program): Promise<void> {
  const freeSeats = increment(ZERO, 'a', 1)
  const sellOn = (node: string) => {
    if (counterValue(freeSeats) < 1) return freeSeats
    print(`${node} sees ${counterValue(freeSeats)} free seat, and sells it`)
    return increment(freeSeats, node, -1)
  }
  print(`free seats after the merge: ${counterValue(mergeCounters(sellOn('a'), sellOn('c')))}`)
}
