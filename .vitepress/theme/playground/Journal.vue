<script setup lang="ts">
/** Three views of a cluster up to the time shown: its story, its messages as they were sent, and its nodes' states. */
import { computed, ref } from 'vue'
import type { NodeState } from '#minikv-checks/playground/protocol'
import Transcript, { type Row } from './Transcript.vue'
import type { Timeline } from './timeline.ts'

const props = defineProps<{ timeline: Timeline | undefined; nowMs: number; states: readonly NodeState[] }>()
const emit = defineEmits<{ go: [atMs: number] }>()

const VIEWS = ['What happened', 'Messages', 'State'] as const
const choice = ref<(typeof VIEWS)[number]>()
/** Nodes that have no roles yet have only messages to show. */
const view = computed(() => {
  const hasRoles = props.timeline?.run.states.some(({ role }) => role !== undefined) ?? true
  return choice.value ?? (hasRoles ? 'What happened' : 'Messages')
})
const hidesRoutine = ref(false)

const messages = computed(() =>
  (props.timeline?.flights.sent ?? [])
    .filter(({ isNews }) => isNews || !hidesRoutine.value)
    .map(({ atMs, isNews, message: { from, to, text, isLost, endMs } }): Row => {
      const fate = isLost ? ' (lost)' : endMs === undefined ? ' (held up)' : ''
      return { atMs, text, lead: `${from}→${to}${fate}`, tone: isNews ? 'message' : 'routine' }
    }),
)

function stateRowOf({ node, atMs: _atMs, disk: _disk, firstIndex = 1, terms, rest, ...fields }: NodeState): Row {
  const log = terms && `log:${firstIndex > 1 ? '… ' : ''}[${terms.join(' ')}]`
  const words = [...Object.entries(fields).map(([name, value]) => `${name}:${value}`), log, rest]
  return { atMs: 0, lead: node, text: words.filter(Boolean).join(' '), tone: 'message' }
}

const rows = computed(() => {
  if (view.value === 'State') return props.states.map(stateRowOf)
  return view.value === 'Messages' ? messages.value : (props.timeline?.happenings ?? [])
})
</script>

<template>
  <section class="playground-pane playground-journal" aria-label="The cluster’s history">
    <header>
      <button v-for="each in VIEWS" :key="each" type="button" :aria-pressed="each === view" @click="choice = each">{{ each }}</button>
      <label v-if="view === 'Messages'"><input v-model="hidesRoutine" type="checkbox" /> no repeats</label>
    </header>
    <Transcript :key="view" :rows="rows" :now-ms="nowMs" :name="view" empty="Nothing yet." :has-clock="view !== 'State'" aria-live="off" @go="emit('go', $event)" />
  </section>
</template>
