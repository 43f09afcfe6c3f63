/** The hints of a puzzle on a page. The first request gives the rule's idea, and later ones search for a move. */
import { onBeforeUnmount, type Ref, ref, shallowRef, watch } from 'vue'
import type { Attempt } from './address.ts'
import { isWrong, type Puzzle } from './engine/puzzle.ts'
import type { Program } from './engine/replica-adapter.ts'
import { findHint, type Hint } from './hint.ts'

type Help = { readonly kind: 'idea' | 'searching' } | Hint

export function useHelp(puzzle: Puzzle, attempt: Readonly<Ref<Attempt>>, program: Readonly<Ref<Program>>) {
  const help = shallowRef<Help>()
  const hasSeenIdea = ref(false)

  // An idea holds for as long as the rule does, but a move only for one position.
  watch(attempt, (next, previous) => {
    if (next.rule !== previous.rule) hasSeenIdea.value = false
    if (help.value?.kind !== 'idea' || !hasSeenIdea.value) help.value = undefined
  })
  onBeforeUnmount(() => {
    help.value = undefined // ends a search
  })

  async function askForHelp(): Promise<void> {
    const { rule, moves } = attempt.value
    if (!isWrong(rule)) return
    const request: Help = { kind: hasSeenIdea.value ? 'searching' : 'idea' }
    help.value = request
    hasSeenIdea.value = true
    if (request.kind === 'idea') return
    const pause = () => new Promise<boolean>((resolve) => setTimeout(() => resolve(help.value === request)))
    const hint = await findHint(puzzle, program.value, rule, moves, { now: () => performance.now(), pause })
    if (help.value === request) help.value = hint
  }

  return { help, hasSeenIdea, askForHelp }
}
