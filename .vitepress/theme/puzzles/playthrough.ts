/** Plays a list of moves from a puzzle's first position. All that the page shows is a function of that list. */
import type { Ending, Game } from './engine/game.ts'
import type { Position } from './engine/position.ts'
import { formatCommand, type Move, type Rule } from './engine/puzzle.ts'
import { viewOfEntry } from './engine/replica-adapter.ts'
import { narrate } from './narration.ts'

export interface Playthrough {
  readonly position: Position
  /** One for each move that was played. The moves after a win are not. */
  readonly turns: readonly { readonly move: Move; readonly text: string }[]
  readonly ending: Ending | undefined
}

/** A move that was made under another rule may be impossible under this one. It then changes nothing. */
export function playThrough(game: Game, rule: Rule, moves: readonly Move[]): Playthrough {
  let position = game.start
  let ending: Ending | undefined
  const turns: { move: Move; text: string }[] = []
  for (const move of moves) {
    if (game.movesAt(position).includes(move)) {
      const next = game.play(position, move)
      turns.push({ move, text: narrate(move, position, next, rule) })
      position = next
    } else {
      const { role } = position.nodes[move.node].view
      turns.push({ move, text: `“${labelOf(game, position, move)}” is not possible now at the ${role} ${move.node}.` })
    }
    ending = game.endingAt(position)
    if (ending !== undefined) break
  }
  return { position, turns, ending }
}

/** Says where a replay under another rule first differs from the attack. */
export function describeChange(game: Game, replay: Playthrough, attack: Playthrough | undefined): string {
  if (attack === undefined) return ''
  const at = replay.turns.findIndex(({ text }, index) => text !== attack.turns[index]?.text)
  if (at >= 0) return `Move ${at + 1} goes differently. ${replay.turns[at]?.text}`
  const before = attack.ending?.kind === 'wrong-read' ? attack.ending.read : undefined
  const read = before?.command && game.tryGet(replay.position, before.node, before.command.key)?.read
  return read === undefined ? '' : `Once the network recovers, ${read.text} at ${read.node} returns ${read.reply}.`
}

/** The text of a move's button, which stands next to the node that acts. */
export function labelOf(game: Game, position: Position, move: Move): string {
  switch (move.kind) {
    case 'timeout':
      return 'Time out'
    case 'restart':
      return 'Restart'
    case 'send': {
      const { role } = position.nodes[move.node].view
      if (role === 'follower') return `Send to ${move.other}`
      return role === 'leader' ? `Append to ${move.other}` : `Ask ${move.other} to vote`
    }
    case 'write': {
      const command = game.nextWrite(position)
      return `Client: ${command === undefined ? 'SET' : formatCommand(command)}`
    }
    case 'read':
      return 'Client: GET x'
    case 'remove':
      return `Remove ${move.other}`
    case 'forward':
      return `${position.forwardedInTerm === 0 ? 'Forward' : 'Retry'} INCR n to ${move.other}`
    case 'late': {
      const held = position.delayed.find(({ from, to }) => from === move.node && to === move.other)
      const entries = held?.message.entries?.map((entry) => viewOfEntry(entry).text) ?? []
      return `Deliver the held append to ${move.other}${entries.length > 0 ? ` (${entries.join(', ')})` : ''}`
    }
  }
}
