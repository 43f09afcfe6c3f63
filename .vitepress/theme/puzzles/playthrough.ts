/** Plays a list of moves from a puzzle's first position. All that the page shows is a function of that list. */
import type { Ending, Game } from './engine/game.ts'
import type { Position } from './engine/position.ts'
import { formatCommand, type Move, type Rule } from './engine/puzzle.ts'
import { viewOfEntry } from './engine/replica-adapter.ts'
import { narrate, narrateRecovery } from './narration.ts'

interface Turn {
  readonly move: Move
  readonly text: string
  readonly isPossible: boolean
}

export interface Playthrough {
  readonly position: Position
  /** One for each move that was played. The moves after a win are not. */
  readonly turns: readonly Turn[]
  readonly ending: Ending | undefined
  /** What happened after the last move, if it took a further GET to show the damage. `position` includes that. */
  readonly recovery?: string
}

/** A move that was made under another rule may be impossible under this one. It then changes nothing. */
export function playThrough(game: Game, rule: Rule, moves: readonly Move[]): Playthrough {
  let position = game.start
  let ending: Ending | undefined
  const turns: Turn[] = []
  for (const move of moves) {
    if (game.movesAt(position).includes(move)) {
      const next = game.play(position, move)
      turns.push({ move, text: narrate(move, position, next, rule), isPossible: true })
      position = next
    } else {
      const { role } = position.nodes[move.node].view
      turns.push({
        move,
        text: `“${labelOf(game, position, move)}” is not possible now at the ${role} ${move.node}.`,
        isPossible: false,
      })
    }
    ending = game.endingAt(position)
    if (ending !== undefined) break
  }
  if (ending?.kind !== 'wrong-read' || ending.recovered === undefined) return { position, turns, ending }
  return {
    position: ending.recovered,
    turns,
    ending,
    recovery: narrateRecovery(position, ending.recovered, ending.read),
  }
}

/** Quotes the move at which an attack fails under another rule: the first new refusal, or else the last difference. */
export function describeChange(game: Game, replay: Playthrough, attack: Playthrough | undefined): string {
  if (attack === undefined) return ''
  const changed = replay.turns.filter(({ text, isPossible }, at) => isPossible && text !== attack.turns[at]?.text)
  const decisive = changed.find(({ text }) => /refuses|won’t|ignores/.test(text)) ?? changed.at(-1)
  if (decisive !== undefined) return `Look at move ${replay.turns.indexOf(decisive) + 1}. ${decisive.text}`
  const before = attack.ending?.kind === 'wrong-read' ? attack.ending.read : undefined
  const read = before?.command && game.tryGet(replay.position, before.node, before.command.key)?.read
  return read === undefined ? '' : `Once the network recovers, ${read.text} at ${read.node} returns ${read.reply}.`
}

/** The text of a move's button, which appears next to the node that acts. */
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
