<script setup lang="ts">
/** The panel of a checkpoint that the reader is not at. It takes their program there, or else offers ours. */

import { useRouter } from 'vitepress'
import { computed, nextTick, ref, watch } from 'vue'
import { describeWork, recommendBackup } from '../../../chapters/commands/minikv/backups/recommend.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import type { MinikvState, Outcome } from '../../dev-server/minikv-state.ts'
import Backups from './Backups.vue'
import { headlineOf } from './headline.ts'
import SwitchButton from './SwitchButton.vue'
import { data as sections } from './sections.data.ts'
import { FOLDER, linkToStep, useMinikv } from './use-minikv.ts'
import { beginLabel, wayTo } from './way-to.ts'

const { step, state } = defineProps<{ readonly step: string; readonly state: MinikvState }>()
const emit = defineEmits<(event: 'begin') => void>()

const minikv = useMinikv()
const way = computed(() => wayTo(step, state, sections.withTask))
const router = useRouter()
const backup = computed(() => {
  const { backups = [], backedUpTasks = [] } = state
  if (!backedUpTasks.includes(step)) return undefined
  return recommendBackup(backups.filter(({ written }) => written.includes(step)))
})
const isBeginning = ref(false)
const rejection = ref('')
const position = computed(() => state.core?.checkpoint ?? state.beginsAt)
const isPassing = computed(() => position.value !== undefined && headlineOf(position.value, state).tone === 'passed')
// "You stay at 1b.1 until its checks pass" is out of date once they pass, or once the reader is elsewhere.
watch([position, isPassing], ([now, passes], [before]) => {
  if (passes || now !== before) rejection.value = ''
})

function onBegin(): void {
  emit('begin')
  history.replaceState(history.state, '', linkToStep(step)) // so that a reload returns to this checkpoint
}

function onEnded({ isDone, text }: Outcome): void {
  isBeginning.value = false
  rejection.value = isDone ? '' : text
}

async function onResumed(outcome: Outcome): Promise<void> {
  onEnded(outcome)
  const checkpoint = minikv.state.value?.core?.checkpoint
  await nextTick()
  if (outcome.isDone && checkpoint !== undefined) await router.go(linkToStep(checkpoint))
}

async function begin(): Promise<void> {
  if (minikv.isBusy.value) return
  onBegin()
  isBeginning.value = true
  onEnded(await minikv.change('next', step))
}
</script>

<template>
  <div class="minikv-card">
    <template v-if="backup">
      <p>
        You wrote this task in a program that is now backed up.
        <small>{{ describeWork(backup) }}, {{ backup.name }}</small>
      </p>
      <SwitchButton command="resume" :target="backup.name" :label="`Return to your program at ${backup.checkpoint}`" is-main :on-ended="onResumed" />
    </template>
    <template v-if="way.kind === 'open'">
      <button type="button" class="minikv-button" :class="{ 'is-main': way.skipped.length === 0 && !backup }" :aria-disabled="minikv.isBusy.value" @click="begin">{{ isBeginning ? `Beginning ${step}…` : beginLabel(step, way.skipped) }}</button>
      <p>
        This brings <code>{{ FOLDER }}</code> to this checkpoint{{ sections.withTask.includes(step) ? ', and opens your task in the editor' : '' }}.
        <template v-if="way.skipped[0]">You get our solution for what you skip. To write it, go to <a :href="linkToStep(way.skipped[0])">{{ way.skipped[0] }}</a>.</template>
        In a terminal: <code>npm run minikv next {{ step }}</code>
      </p>
    </template>
    <template v-else>
      <p v-if="!backup">
        <template v-if="way.kind === 'behind'">Your program is past this checkpoint. You are at <a :href="linkToStep(way.position)">{{ way.position }} {{ findStep(way.position).title }}</a>.</template>
        <template v-else-if="way.kind === 'ahead'">You are reading ahead. Your next task is <a :href="linkToStep(way.nextTask)">{{ way.nextTask }} {{ findStep(way.nextTask).title }}</a>.</template>
        <template v-else>You can also write only the core, in this page.</template>
        <small>Starting here backs up your program, and supplies ours.</small>
      </p>
      <SwitchButton command="start" :target="step" :label="`Start ${way.kind === 'behind' || backup ? 'again ' : ''}at ${step}`" :on-ended="onEnded" @begin="onBegin" />
    </template>
    <p v-if="rejection" class="checks-warning" role="alert">{{ rejection }}</p>
    <Backups v-if="way.kind !== 'open' || !state.core" />
  </div>
</template>
