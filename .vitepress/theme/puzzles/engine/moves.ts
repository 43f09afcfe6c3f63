/** The notation of moves, in definitions and addresses. In `ta-sab`, a times out, and then sends to b. */
import { type Move, NODE_IDS } from './puzzle.ts'

const LETTERS: Readonly<Record<Move['kind'], string>> = {
  timeout: 't',
  send: 's',
  write: 'w',
  read: 'g',
  restart: 'r',
  late: 'l',
  forward: 'f',
  remove: 'm',
}

/** Every move that some puzzle allows, in the order of a node's buttons. Only c has a client that forwards. */
export const ALL_MOVES: readonly Move[] = NODE_IDS.flatMap((node): Move[] => {
  const others = NODE_IDS.filter((other) => other !== node)
  return [
    { kind: 'timeout', node },
    ...others.map((other): Move => ({ kind: 'send', node, other })),
    { kind: 'write', node },
    { kind: 'read', node },
    ...others.map((other): Move => ({ kind: 'remove', node, other })),
    ...others.map((other): Move => ({ kind: 'late', node, other })),
    ...(node === 'c' ? NODE_IDS.map((other): Move => ({ kind: 'forward', node, other })) : []),
    { kind: 'restart', node },
  ]
})

export function formatMove(move: Move): string {
  return LETTERS[move.kind] + move.node + ('other' in move ? move.other : '')
}

export function formatMoves(moves: readonly Move[]): string {
  return moves.map(formatMove).join('-')
}

/** Returns members of `ALL_MOVES`, so moves can be compared by identity. Throws if a word is no move. */
export function parseMoves(text: string): readonly Move[] {
  if (text === '') return []
  return text.split('-').map((word) => {
    const move = ALL_MOVES.find((each) => formatMove(each) === word)
    if (move === undefined) throw new Error(`“${word}” is not a move`)
    return move
  })
}
