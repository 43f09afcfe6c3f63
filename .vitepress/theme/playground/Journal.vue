<script setup lang="ts">
/** A cluster up to the time shown: its story, its messages as they were sent, its nodes' states, and their output. */
import { computed, ref } from 'vue'
import type { NodeState } from '#minikv-checks/playground/protocol'
import { countUpTo } from '../sorted.ts'
import { messageRowOf, outputRowsOf, stateRowOf } from './rows.ts'
import Transcript from './Transcript.vue'
import type { Timeline } from './timeline.ts'

const props = defineProps<{
  timeline: Timeline | undefined
  nowMs: number
  states: readonly NodeState[]
  hasTerms: boolean
}>()
const emit = defineEmits<{ go: [atMs: number] }>()

const VIEWS = ['What happened', 'Messages', 'State', 'Output'] as const
const choice = ref<(typeof VIEWS)[number]>()
const view = computed(() => choice.value ?? (props.hasTerms ? 'What happened' : 'Messages'))

const output = computed(() => outputRowsOf(props.timeline?.run.lines ?? []))
const outputCount = computed(() => countUpTo(output.value, props.nowMs))
const rows = computed(() => {
  if (view.value === 'State') return props.states.map(stateRowOf)
  if (view.value === 'Output') return output.value
  return view.value === 'Messages'
    ? (props.timeline?.flights.sent ?? []).map(messageRowOf)
    : (props.timeline?.happenings ?? [])
})
</script>

<template>
  <div class="playground-pane playground-journal" role="group" aria-label="The cluster’s history">
    <header>
      <button v-for="each in VIEWS" :key="each" type="button" :aria-pressed="each === view" @click="choice = each">{{ each }}{{ each === 'Output' && outputCount > 0 ? ` (${outputCount})` : '' }}</button>
    </header>
    <Transcript :key="view" :rows="rows" :now-ms="nowMs" :name="view" empty="Nothing yet." :has-clock="view !== 'State'" aria-live="off" @go="emit('go', $event)" />
  </div>
</template>
