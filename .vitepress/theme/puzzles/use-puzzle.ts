/** The state of a puzzle on a page: the rule in force, and the reader's moves. */
import { computed, onMounted, ref, shallowRef } from 'vue'
import { readUrlParam } from '../figures/address.ts'
import { type Attempt, MOVES_MAX, parseAttempt } from './address.ts'
import type { PuzzleId } from './catalog.ts'
import { PUZZLES } from './definitions/index.ts'
import { Game } from './engine/game.ts'
import { parseMoves } from './engine/moves.ts'
import { isWrong, type Move } from './engine/puzzle.ts'
import { type Playthrough, playThrough } from './playthrough.ts'
import { markSolved } from './solved.ts'
import type { CompiledVersion, CompiledVersions } from './version.ts'

export function usePuzzle(id: PuzzleId, versions: CompiledVersions) {
  const puzzle = PUZZLES[id]
  const attempt = shallowRef<Attempt>({ rule: puzzle.flawed, moves: [] })
  const rule = computed(() => attempt.value.rule)
  const version = computed(() => versionOf(versions, rule.value.id))
  const game = computed(() => new Game(puzzle, version.value))
  const play = computed(() => playThrough(game.value, rule.value, attempt.value.moves))
  /** Whether the moves on the board are an earlier attack, replayed under a newly chosen rule. */
  const isReplay = ref(false)
  /** The last attempt that reached the goal. */
  const attack = shallowRef<Playthrough>()
  /** The IDs of the rules that the reader has broken. */
  const broken = ref(new Set<string>())
  const problem = ref<string>()

  function show(next: Attempt, asReplay = false): void {
    attempt.value = next
    isReplay.value = asReplay
    problem.value = undefined
    if (play.value.ending === undefined) return
    if (isWrong(next.rule)) attack.value = play.value
    attempt.value = { rule: next.rule, moves: next.moves.slice(0, play.value.turns.length) }
    broken.value.add(next.rule.id)
  }
  const showMoves = (moves: readonly Move[]) => show({ rule: rule.value, moves })

  function makeMove(move: Move): void {
    if (attempt.value.moves.length < MOVES_MAX) showMoves([...attempt.value.moves, move])
    else problem.value = `An attempt can have ${MOVES_MAX} moves. Undo some, or start over.`
  }

  function choose(fix: Attempt['rule']): void {
    const moves = attack.value?.turns.map(({ move }) => move) ?? parseMoves(puzzle.flawed.solution)
    show({ rule: fix, moves }, true)
    if (!isWrong(fix)) markSolved(id)
  }

  onMounted(() => {
    const text = readUrlParam(id)
    if (text === null) return
    try {
      show(parseAttempt(text, puzzle, (move) => game.value.allows(move)))
    } catch (error) {
      problem.value = `The position in this page’s address can’t be opened: ${(error as Error).message}. The puzzle starts from its beginning.` // it throws only Errors
    }
  })

  return {
    puzzle,
    attempt,
    rule,
    version,
    game,
    play,
    isReplay,
    attack,
    broken,
    problem,
    showMoves,
    makeMove,
    choose,
  }
}

function versionOf(versions: CompiledVersions, rule: string): CompiledVersion {
  const version = versions[rule]
  if (version === undefined) throw new Error(`The rule "${rule}" has no code in .vitepress/puzzles/versions.ts.`)
  return version
}
