/** What several puzzles have in common. */
import type { ClientCommand } from '../engine/puzzle.ts'

/** Node a wins term 1, and both followers receive its appends. */
export const A_LEADS = 'ta-sab-sab-sac-sab'
/** Then it commits one write, and both followers know that. */
export const A_HAS_WRITTEN = `${A_LEADS}-wa-sab-sac-sab`

export const LOSE_A_WRITE = 'Lose a write: it got an OK, but the latest leader’s log lacks it.'

/** Each write has a key of its own, so a GET shows whether that write has survived. */
export function writes(count: number): readonly ClientCommand[] {
  return ['x', 'y', 'z', 'v'].slice(0, count).map((key, at) => ({ name: 'SET', key, value: String(at + 1) }))
}
