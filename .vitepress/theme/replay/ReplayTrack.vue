<script setup lang="ts">
/** A timeline of the whole run, scaled by event index. It shows the faults, the cited events and the violation. */
import { computed } from 'vue'
import { OUTSIDE } from '../figures/space-time/diagram.ts'
import { formatTime } from './describe-event.ts'
import type { Run } from './run.ts'

const { run, cursor } = defineProps<{ run: Run; cursor: number }>()
const emit = defineEmits<{ go: [index: number]; step: [by: number] }>()

/** The maximum number of faults drawn. `UNITS` is the timeline's width in SVG units. */
const FAULTS_MAX = 400
const UNITS = 1_000

const last = computed(() => Math.max(1, run.events.length - 1))
const unitOf = (index: number) => (index / last.value) * UNITS
const faults = computed(() =>
  [...run.diagram.spans, ...run.diagram.bands].slice(0, FAULTS_MAX).map((fault, index) => {
    const from = unitOf(fault.begin)
    const to = fault.end === OUTSIDE ? UNITS : unitOf(fault.end)
    return { key: index, kind: fault.kind, x: from, width: Math.max(2, to - from), row: 'lane' in fault ? 0 : 1 }
  }),
)
const cited = computed(() => run.landmarks.filter(({ event }) => event.cited !== undefined).slice(0, FAULTS_MAX))
/** Faults such as a delay or a clock jump have no bar, so every fault also gets a tick. */
const ticks = computed(() => run.landmarks.filter(({ role }) => role === 'fault').slice(0, FAULTS_MAX))
const moment = computed(() => `at ${formatTime(run.events[cursor]?.atMs ?? 0)}`)

function onScrub({ target }: Event): void {
  if (target instanceof HTMLInputElement) emit('go', target.valueAsNumber)
}
</script>

<template>
  <div class="replay-track">
    <svg :viewBox="`0 0 ${UNITS} 20`" preserveAspectRatio="none" aria-hidden="true">
      <rect v-for="fault in faults" :key="fault.key" :class="`is-${fault.kind}`" :x="fault.x" :y="fault.row * 7 + 1" :width="fault.width" height="5" />
      <rect v-for="{ index } in ticks" :key="index" class="is-cut" :x="unitOf(index)" y="0" width="4" height="10" />
      <rect v-for="{ index } in cited" :key="index" class="is-cited" :x="unitOf(index)" y="8" width="3" height="12" />
      <rect v-if="run.broken !== undefined" class="is-broken" :x="Math.min(unitOf(run.broken), UNITS - 3)" y="0" width="3" height="20" />
    </svg>
    <input
      type="range" min="0" :max="last" step="1" aria-label="Event" :aria-valuetext="moment" :value="cursor" @input="onScrub"
      @keydown.left.down.prevent="emit('step', -1)" @keydown.right.up.prevent="emit('step', 1)"
    >
  </div>
</template>
