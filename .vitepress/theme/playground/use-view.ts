/** What every playground shows, with or without a story. All of it is a function of the run and the time. */
import { type ComponentPublicInstance, computed, inject, type Ref, ref, watch } from 'vue'
import { modeOf, type RunRequest } from '#minikv-checks/playground/protocol'
import { isSituation, SITUATIONS } from '#minikv-checks/playground/situations'
import { stageOf } from '#minikv-checks/step-order'
import { useScreen } from '../figures/screen.ts'
import { countUpTo, lastUpTo } from '../sorted.ts'
import { statesAfter } from './cluster-scene.ts'
import { defaultsOf } from './instructions.ts'
import { onOutcomeKey } from './outcome.ts'
import { awaitedCheckpoint, progressNoteOf } from './progress-note.ts'
import { isStory } from './story/is-story.ts'
import { usePlayground } from './use-playground.ts'
import { IS_LIVE } from './use-result.ts'

/** The attributes of `MinikvPlayground.vue`, and the key under which the address stores the run. */
export interface PlaygroundProps {
  readonly step: string
  readonly situation?: string | undefined
  readonly program?: 'ours' | 'before' | undefined
  readonly compare?: boolean
  readonly check?: string | undefined
  readonly storageKey: string
}

export type View = ReturnType<typeof useView>

export const WIDE_FROM_PX = 700

/** Opens the run that the tag describes. `frame` is the figure, which requests runs only while it is on the screen. */
export function useView(tag: PlaygroundProps, frame: Readonly<Ref<ComponentPublicInstance | null>>) {
  const { step, situation, program, check } = tag
  const prepared = situation !== undefined && isSituation(situation) ? SITUATIONS[situation] : undefined
  const opening: RunRequest = {
    step,
    ...(situation && { situation }),
    ...(program && { program }),
    ...(check && { check }),
    ...(isStory(tag) && { actions: prepared?.demo ?? [] }),
  }
  const screen = useScreen(computed(() => frame.value?.$el ?? null))
  /** Stage 1 has only a console, and no use for a clock. */
  const hasClock = stageOf(step) > 1 || check !== undefined
  const onOutcome = inject(onOutcomeKey, undefined)
  /** Whether the page asks for a prediction, and the reader has yet to see the outcome. */
  const keepsSecret = ref(onOutcome !== undefined)
  const session = usePlayground(opening, tag.storageKey, screen, { isInstant: !hasClock, keepsSecret })
  const { answer, timeline } = session
  const moment = useMoment(session, hasClock)
  const { shownMs, flag, allKeyEvents } = moment

  const progressNote = computed(() =>
    answer.value && check === undefined ? progressNoteOf(step, answer.value) : undefined,
  )
  watch(
    () => shownMs.value >= (timeline.value?.outcomeMs ?? Number.NaN) && progressNote.value === undefined,
    (isShown) => {
      if (!isShown) return
      keepsSecret.value = false
      onOutcome?.()
    },
    { flush: 'post' },
  )
  const verdict = computed(() => {
    const shown = answer.value
    if (shown === undefined) return undefined
    const awaited = awaitedCheckpoint(step, shown)
    const isPredicted = onOutcome !== undefined
    return {
      answer: shown,
      flag: flag.value,
      keyEvents: allKeyEvents.value,
      nowMs: shownMs.value,
      awaited,
      isPredicted,
    }
  })
  return {
    ...moment,
    tag,
    prepared,
    defaults: defaultsOf(step, prepared),
    mode: computed(() => moment.run.value?.mode ?? modeOf(step)),
    canAct: IS_LIVE && check === undefined,
    hasClock,
    screen,
    session,
    keepsSecret,
    progressNote,
    verdict,
  }
}

/** The run at the time shown. Without a clock, that is its end. */
function useMoment({ timeline, playback, isLoading }: ReturnType<typeof usePlayground>, hasClock: boolean) {
  const run = computed(() => timeline.value?.run)
  const shownMs = computed(() => (hasClock ? playback.nowMs.value : Infinity))
  const stateCount = computed(() => countUpTo(run.value?.states ?? [], shownMs.value))
  const cuts = computed(() => lastUpTo(run.value?.cuts ?? [], playback.nowMs.value))
  const allKeyEvents = computed(() => timeline.value?.keyEvents ?? [])
  const keyEventCount = computed(() => countUpTo(allKeyEvents.value, shownMs.value))
  return {
    run,
    shownMs,
    states: computed(() => (run.value === undefined ? [] : statesAfter(run.value, stateCount.value))),
    links: computed(() => cuts.value?.links ?? []),
    flag: computed(() => lastUpTo(run.value?.flags ?? [], shownMs.value)),
    /** Before its nodes have terms, a cluster has only messages to show. */
    hasTerms: computed(() => run.value?.states.some(({ term }) => term) ?? true),
    allKeyEvents,
    keyEvents: computed(() => allKeyEvents.value.slice(0, keyEventCount.value)),
    /** The caption while there is no run. */
    placeholder: computed(() => (isLoading.value ? (IS_LIVE ? 'Starting the program…' : 'Loading…') : '')),
  }
}
