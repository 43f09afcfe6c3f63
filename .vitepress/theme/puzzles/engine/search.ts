/** A breadth-first search for the shortest attack. It tries the same moves that the reader has. */
import type { Game } from './game.ts'
import { keyOf, type Position } from './position.ts'
import type { Move } from './puzzle.ts'

export interface SearchResult {
  /** One of the shortest attacks, if the search has found one. */
  readonly attack: readonly Move[] | undefined
  /** Every sequence of this many moves was tried, and none reached the goal. */
  readonly safeMoves: number
}

interface Path {
  readonly position: Position
  readonly last?: { readonly move: Move; readonly before: Path }
}

/** Yields its result so far after each position, so that the caller can pause it or give up. */
export function* search(game: Game, from: Position, movesMax: number): Generator<SearchResult, SearchResult> {
  const seen = new Set([keyOf(from)])
  let frontier: Path[] = [{ position: from }]
  for (let safeMoves = 0; safeMoves < movesMax; safeMoves++) {
    const next: Path[] = []
    for (const before of frontier) {
      for (const move of game.movesAt(before.position)) {
        const position = game.play(before.position, move)
        const key = keyOf(position)
        if (seen.has(key)) continue
        seen.add(key)
        const path = { position, last: { move, before } }
        if (game.endingAt(position) !== undefined) return { attack: movesOf(path), safeMoves }
        next.push(path)
      }
      yield { attack: undefined, safeMoves }
    }
    frontier = next
  }
  return { attack: undefined, safeMoves: movesMax }
}

/** Runs a search to its end. */
export function finish(running: Generator<SearchResult, SearchResult>): SearchResult {
  let step = running.next()
  while (!step.done) step = running.next()
  return step.value
}

function movesOf({ last }: Path): Move[] {
  return last === undefined ? [] : [...movesOf(last.before), last.move]
}
