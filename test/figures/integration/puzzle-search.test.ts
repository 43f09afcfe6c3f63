/** The numbers of moves that the puzzles state, verified by trying every sequence. */
import { expect } from 'vitest'
import { CATALOG } from '../../../.vitepress/theme/puzzles/catalog.ts'
import { formatMoves, parseMoves } from '../../../.vitepress/theme/puzzles/engine/moves.ts'
import { finish, search } from '../../../.vitepress/theme/puzzles/engine/search.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { gamesOf } from '../puzzle-games.ts'

gateRuns().each(CATALOG.map(({ id }) => id))(
  '%s: no attack is shorter than its solution, and the right rule stops every attack of that length',
  async (id) => {
    const { wrong, right } = await gamesOf(id)
    for (const { rule, game } of wrong) {
      const { length } = parseMoves(rule.solution)
      const shortest = finish(search(game, game.start, length)).attack
      expect(shortest?.length, `the rule ${rule.id} is broken by ${formatMoves(shortest ?? [])}`).toBe(length)
      // So no shortest attack on this rule can rely on a flaw that the right rule has too.
      expect(right.rule.searchedMoves).toBeGreaterThanOrEqual(length)
    }
    const { attack, safeMoves } = finish(search(right.game, right.game.start, right.rule.searchedMoves))
    expect(attack && formatMoves(attack), 'an attack on the right rule').toBeUndefined()
    expect(safeMoves).toBe(right.rule.searchedMoves)
  },
  120_000,
)
