/** A position in a page's address: `?stale-candidate=length.wa-sab` names the puzzle, the rule and the moves. */
import { formatMove, formatMoves, parseMoves } from './engine/moves.ts'
import { type Move, type Puzzle, type RightRule, rulesOf, type WrongRule } from './engine/puzzle.ts'

export const MOVES_MAX = 40
const LENGTH_MAX = 200

export interface Attempt {
  readonly rule: WrongRule | RightRule
  readonly moves: readonly Move[]
}

export function formatAttempt({ rule, moves }: Attempt): string {
  return moves.length === 0 ? rule.id : `${rule.id}.${formatMoves(moves)}`
}

/** Throws an error for the reader if the text is no position of this puzzle. */
export function parseAttempt(text: string, puzzle: Puzzle, allows: (move: Move) => boolean): Attempt {
  if (text.length > LENGTH_MAX) throw new Error(`it has ${text.length} characters, and the limit is ${LENGTH_MAX}`)
  const [id, ...rest] = text.split('.')
  const rule = rulesOf(puzzle).find((each) => each.id === id)
  if (rule === undefined) throw new Error(`this puzzle has no rule “${id}”`)
  const moves = parseMoves(rest.join('.'))
  if (moves.length > MOVES_MAX) throw new Error(`it has ${moves.length} moves, and the limit is ${MOVES_MAX}`)
  const foreign = moves.find((move) => !allows(move))
  if (foreign !== undefined) throw new Error(`this puzzle has no move “${formatMove(foreign)}”`)
  return { rule, moves }
}
