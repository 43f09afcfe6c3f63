<script setup lang="ts">
/** The verdict on one level. It unfolds to the failure, with links to its replay and lesson, and to the budget's plot. */
import { withBase } from 'vitepress'
import { computed } from 'vue'
import type { LevelSummary } from '../../challenges.ts'
import { pageUrl, usePageContext } from '../book.ts'
import FailureText from '../components/FailureText.vue'
import StateDot from '../components/StateDot.vue'
import { useLive } from '../live.ts'
import { plural } from '../plural.ts'
import { useReplayLink } from '../replay/link.ts'
import type { DesignResult } from './attempt.ts'
import BudgetPlot from './BudgetPlot.vue'
import type { LevelOutcome } from './messages.ts'

const { level, outcome } = defineProps<{
  readonly level: LevelSummary
  readonly outcome: LevelOutcome
  readonly designs: readonly DesignResult[] | string | undefined
  readonly open: boolean
}>()

const { served } = useLive()
const linkTo = useReplayLink()
const place = usePageContext()

const lesson = computed(() => {
  const [link, anchor] = outcome.failure?.lesson?.split('#') ?? []
  if (link === undefined) return undefined
  const page = place.value.order.find((each) => each.link === link)
  const title = [page?.exercise, page?.title ?? 'the lesson'].filter((part) => part !== undefined).join(' ')
  return { title, address: withBase(pageUrl(link)) + (anchor === undefined ? '' : `#${anchor}`) }
})
const seconds = (ms: number): string => `${(ms / 1_000).toFixed(ms < 10_000 ? 1 : 0)} s`
const isPlotted = computed(() => level.budget.length > 0 && outcome.figures !== undefined)
</script>

<template>
  <details class="fold" :open="open">
    <summary>
      <span class="level-title">Level {{ level.number }}: {{ level.title }}</span>
      <StateDot :state="outcome.failure ? 'failed' : 'passed'" />
    </summary>
    <template v-if="outcome.failure">
      <pre class="checks-problem" tabindex="0"><FailureText :message="isPlotted ? `${outcome.failure.rule}\n  but ${outcome.failure.seen}` : outcome.failure.text" /></pre>
      <p class="checks-actions">
        <a v-if="outcome.failure.replay" v-bind="linkTo(outcome.failure.replay)">Step through this run</a>
        <a v-if="lesson" :href="lesson.address">Read {{ lesson.title }}</a>
        <code v-if="served">{{ outcome.failure.command }}</code>
      </p>
    </template>
    <BudgetPlot v-if="isPlotted && outcome.figures" :budget="level.budget" :figures="outcome.figures" :designs="designs" />
    <p class="level-cost">{{ outcome.tried?.join('; ') ?? plural(outcome.runs, 'run') }}; {{ seconds(outcome.simulatedMs) }} of simulated time in {{ seconds(outcome.durationMs) }}</p>
  </details>
</template>
