<script setup lang="ts">
/** A whole puzzle: the reader breaks the code, chooses a rule that should repair it, and attacks that. */
import { withBase } from 'vitepress'
import { computed, nextTick, shallowRef, useTemplateRef } from 'vue'
import { announce } from '../announce.ts'
import CopyLink from '../figures/CopyLink.vue'
import { plural } from '../plural.ts'
import { type Attempt, formatAttempt } from './address.ts'
import { CATALOG, type CatalogEntry } from './catalog.ts'
import type { Game } from './engine/game.ts'
import { parseMoves } from './engine/moves.ts'
import { isWrong, type Move, type RightRule, type WrongRule } from './engine/puzzle.ts'
import { narrateEnding } from './narration.ts'
import PuzzleBoard from './PuzzleBoard.vue'
import PuzzleCode from './PuzzleCode.vue'
import PuzzleHistory from './PuzzleHistory.vue'
import { describeChange, labelOf } from './playthrough.ts'
import { useSolved } from './solved.ts'
import { useHelp } from './use-help.ts'
import { usePuzzle } from './use-puzzle.ts'
import type { CompiledVersions } from './version.ts'

const props = defineProps<{ entry: CatalogEntry; versions: CompiledVersions }>()
const { puzzle, attempt, rule, version, game, play, isReplay, attack, broken, problem, showMoves, makeMove, choose } =
  usePuzzle(props.entry.id, props.versions)
const { help, hasSeenIdea, askForHelp } = useHelp(puzzle, attempt, version)
const solved = useSolved()

/** A screen reader stops speaking when the focus moves, so an announcement comes a little later. */
const AFTER_FOCUS_MS = 150

const number = CATALOG.indexOf(props.entry) + 1
const solution = computed(() => (isWrong(rule.value) ? parseMoves(rule.value.solution) : undefined))
const hasMoves = computed(() => attempt.value.moves.length > 0)
const isOver = computed(() => play.value.ending !== undefined || isReplay.value)
const hasChoice = computed(() => attack.value !== undefined || rule.value !== puzzle.flawed)

const startOf = ({ start }: Game) => JSON.stringify(Object.values(start.nodes).map(({ view }) => view))
const firstStart = startOf(game.value)
const startsDifferently = computed(() => startOf(game.value) !== firstStart)

const replayText = computed(() => {
  const change = describeChange(game.value, play.value, attack.value)
  return `The same moves were replayed above, and now they fail. ${change}`
})

const helpText = computed(() => {
  const hint = help.value
  if (hint?.kind === 'move') {
    const rest = hint.movesLeft === 1 ? 'That reaches the goal.' : `The goal is ${hint.movesLeft} moves away.`
    return `At node ${hint.move.node}, press “${labelOf(game.value, play.value.position, hint.move)}”. ${rest}`
  }
  if (hint?.kind === 'undo')
    return `From here, no ${hint.safeMoves} moves reach the goal. Undo ${hint.count === 1 ? 'your last move' : `your last ${hint.count} moves`}, or start over.`
  if (hint?.kind === 'searching') return 'Searching…'
  return hint !== undefined && isWrong(rule.value) ? rule.value.idea : undefined
})

const figure = useTemplateRef<HTMLElement>('figure')
const verdict = useTemplateRef<HTMLElement>('verdict')
const lastTurn = () => play.value.turns.at(-1)?.text ?? ''

/** Runs an action, and announces `describe()` and the verdict. If the attempt is over, takes the reader to the verdict. */
async function act(action: () => void, describe: () => string = lastTurn): Promise<void> {
  action()
  await nextTick()
  const texts = [describe()]
  if (isOver.value && verdict.value) {
    verdict.value.focus({ preventScroll: true })
    verdict.value.scrollIntoView({ block: 'nearest' })
    const paragraphs = verdict.value.querySelectorAll('.puzzle-verdict p')
    texts.push(play.value.recovery ?? '', ...Array.from(paragraphs, ({ textContent }) => textContent ?? ''))
  }
  setTimeout(() => announce(texts.filter(Boolean).join(' ')), AFTER_FOCUS_MS)
}
const move = (next: Move) => act(() => makeMove(next))
const pick = (fix: WrongRule | RightRule) =>
  act(
    () => choose(fix),
    () => (isOver.value ? '' : `Your rule: ${fix.text}`),
  )

function goBackTo(count: number): void {
  if (!hasMoves.value) return
  const position = count === 0 ? 'Back at the first position.' : `Back at the position after ${plural(count, 'move')}.`
  void act(
    () => showMoves(attempt.value.moves.slice(0, count)),
    () => position,
  )
}

/** The attempt that the solution's last step produced. Any other action ends the demonstration. */
const guided = shallowRef<Attempt>()
const isGuided = computed(() => guided.value === attempt.value)
function stepThroughSolution(): void {
  const shown = isGuided.value && !isOver.value ? attempt.value.moves.length : 0
  showMoves(solution.value?.slice(0, shown + 1) ?? [])
  guided.value = attempt.value
}

async function attackAgain(): Promise<void> {
  showMoves([])
  await nextTick()
  figure.value?.querySelector<HTMLElement>('[data-move]')?.focus({ preventScroll: true })
  if ((figure.value?.getBoundingClientRect().top ?? 0) < 0) figure.value?.scrollIntoView()
}
</script>

<template>
  <figure ref="figure" class="figure puzzle" tabindex="-1" :aria-label="`Puzzle: ${entry.title}`">
    <p class="figure-title">Puzzle {{ number }} of {{ CATALOG.length }}: {{ entry.title }} <span v-if="solved.has(entry.id)" class="puzzle-solved">✓ solved</span></p>
    <p class="puzzle-task"><b>{{ puzzle.task }}</b> <template v-if="solution">It can be done in {{ solution.length }} moves.</template></p>
    <p class="puzzle-scene">{{ puzzle.scene }}</p>
    <p class="puzzle-rule"><b>{{ rule === puzzle.flawed ? 'The rule so far:' : 'Your rule:' }}</b> {{ rule.text }} <span v-if="startsDifferently" class="puzzle-note">The nodes have always followed it, so the first position differs a little.</span></p>

    <PuzzleBoard :game="game" :play="play" :hinted="help?.kind === 'move' ? help.move : undefined" :is-frozen="isOver" @move="move" />
    <PuzzleHistory :play="play" :is-over="isOver" :has-clients="puzzle.goal !== 'two-leaders'" />

    <div class="figure-actions puzzle-tools">
      <button type="button" :aria-disabled="!hasMoves" @click="goBackTo(attempt.moves.length - 1)">Undo</button>
      <button type="button" :aria-disabled="!hasMoves" @click="goBackTo(0)">Start over</button>
      <template v-if="solution">
        <button type="button" :aria-disabled="isOver" data-next-step @click="isOver || askForHelp()">{{ hasSeenIdea ? 'Hint: next move' : 'Hint' }}</button>
        <button type="button" :data-next-step="!isOver || undefined" @click="act(stepThroughSolution)">{{ isGuided && !isOver ? 'Solution: next move' : 'Show the solution' }}</button>
      </template>
      <CopyLink :figure="entry.id" :text="formatAttempt(attempt)" />
    </div>
    <p v-if="problem" class="figure-trouble" role="alert">{{ problem }}</p>
    <div role="status"><p v-if="helpText && !isOver" class="puzzle-help">{{ helpText }}</p></div>

    <div v-if="hasChoice" ref="verdict" class="puzzle-outcome" tabindex="-1" role="group" aria-label="The result">
      <div v-if="play.ending" class="puzzle-verdict is-broken">
        <p><b>{{ isReplay && isWrong(rule) ? 'Not this rule: the same moves break it too.' : isGuided ? 'That breaks it.' : 'You broke it.' }}</b> {{ narrateEnding(play.ending, play.position) }}</p>
        <p>{{ isWrong(rule) ? rule.lesson : rule.laterFlaw }}</p>
      </div>
      <div v-else-if="!isWrong(rule)" class="puzzle-verdict is-safe">
        <p><b>That is the rule that minikv uses.</b> {{ rule.reason }} <a :href="withBase(entry.rule)">Step {{ entry.step }} explains it.</a></p>
        <p v-if="isReplay">{{ replayText }}</p>
        <p>A search of every sequence of up to {{ rule.searchedMoves }} moves from this start found no attack. That is no proof: {{ rule.laterFlaw ? 'this code still has a flaw that takes more moves, and a later puzzle shows it' : 'a longer attack may exist, and a real network has more moves' }}.</p>
        <button v-if="isReplay" type="button" @click="attackAgain">Try to break it anyway</button>
      </div>
      <div v-else-if="isReplay" class="puzzle-verdict is-partial">
        <p><b>Not this rule: it stops your attack, but there is another.</b> {{ replayText }}</p>
        <button type="button" class="is-primary" @click="attackAgain">Attack this rule</button>
      </div>
      <fieldset class="puzzle-fixes">
        <legend>Which rule stops every such attack?</legend>
        <button v-for="fix in puzzle.fixes" :key="fix.id" type="button" :data-rule="fix.id" :aria-pressed="fix === rule" @click="pick(fix)">
          {{ fix.text }} <b v-if="broken.has(fix.id) && isWrong(fix)">✗ broken</b>
        </button>
      </fieldset>
    </div>
    <PuzzleCode :version="version" />
  </figure>
</template>

<style src="../figures/figure.css"></style>
<style src="./puzzle.css"></style>
