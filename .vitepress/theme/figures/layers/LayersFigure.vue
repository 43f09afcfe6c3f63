<script setup lang="ts">
/**
 * Compares a retry around a circuit breaker with a breaker around a retry, under the same load. The reader changes the
 * failure rate and the number of attempts, and sees which calls reach the service.
 */

import { computed } from 'vue'
import { plural } from '../../plural.ts'
import { useRun } from '../reader-code/use-run.ts'
import Stage, { type Key } from '../Stage.vue'
import { callsOf, captionOf, stretchesOf } from './caption.ts'
import opening from './golden/opening.json'
import { DURATION_MS, type LayersSetup, type OrderRun, runBoth, SLICE_MS, TROUBLE, type TwoRuns } from './run.ts'

/** `npm run fix` generates the JSON from these types, but importing it widens their literal types to strings. */
const first = { setup: opening.setup, run: opening.runs as TwoRuns }
const { setup, shown, trouble, show } = useRun<LayersSetup, TwoRuns>('layers', first, runBoth)

const SLIDERS = [
  { name: 'failing', label: 'calls that fail', unit: ' %', min: 0, max: 100, step: 10 },
  { name: 'attemptsMax', label: 'maximum attempts', unit: '', min: 1, max: 5, step: 1 },
] as const

const ORDERS = [
  { order: 'retryFirst', name: 'retry around breaker' },
  { order: 'breakerFirst', name: 'breaker around retry' },
] as const

const sentence = computed(() => captionOf(shown.value.setup, shown.value.run))
/** Both charts use the same scale, so that they can be compared. */
const callsMax = computed(() => {
  const { retryFirst, breakerFirst } = shown.value.run
  return Math.max(10, ...[...retryFirst.slices, ...breakerFirst.slices].map(({ calls }) => calls))
})
const charts = computed(() =>
  ORDERS.map(({ order, name }) => {
    const run: OrderRun = shown.value.run[order]
    return { name, run, calls: callsOf(run), stretches: stretchesOf(run) }
  }),
)
const percent = (part: number) => `${100 * part}%`

function change(changed: Partial<LayersSetup>): void {
  show({ ...setup.value, ...changed })
}
function onSlide(name: (typeof SLIDERS)[number]['name'], event: Event): void {
  if (event.target instanceof HTMLInputElement) change({ [name]: event.target.valueAsNumber })
}
function step(name: keyof LayersSetup, by: number): void {
  const slider = SLIDERS.find((each) => each.name === name)
  if (slider === undefined) return
  change({ [name]: Math.min(Math.max(setup.value[name] + by, slider.min), slider.max) })
}

const keys: readonly Key[] = [
  { key: 'ArrowLeft', name: '←', does: 'fewer calls fail', press: () => step('failing', -10) },
  { key: 'ArrowRight', name: '→', does: 'more calls fail', press: () => step('failing', 10) },
  { key: '-', name: '-', does: 'one fewer attempt', press: () => step('attemptsMax', -1) },
  { key: '+', name: '+', does: 'one more attempt', press: () => step('attemptsMax', 1) },
]
</script>

<template>
  <Stage class="layers-orders" title="The same two layers in two orders" :sentence="sentence" :moving="false" :keys="keys" :trouble="trouble">
    <section v-for="{ name, run, calls, stretches } in charts" :key="name" class="layers-order">
      <p class="layers-name"><strong>{{ name }}</strong> <span>{{ run.answered }} of {{ plural(run.users, 'user') }} served, with {{ plural(calls, 'call') }}</span></p>
      <div class="layers-chart">
        <i class="layers-trouble" :style="{ left: percent(TROUBLE.fromMs / DURATION_MS), right: percent(1 - TROUBLE.untilMs / DURATION_MS) }" />
        <svg :viewBox="`0 0 ${run.slices.length} ${callsMax}`" preserveAspectRatio="none" aria-hidden="true">
          <template v-for="({ calls: all, failed }, index) in run.slices" :key="index">
            <rect class="is-failed" :x="index + 0.1" :y="callsMax - failed" width="0.8" :height="failed" />
            <rect :x="index + 0.1" :y="callsMax - all" width="0.8" :height="all - failed" />
          </template>
        </svg>
      </div>
      <div class="layers-circuit">
        <span v-for="{ state, from, to } in stretches" :key="from" :class="`is-${state}`" :style="{ left: percent(from), width: percent(to - from) }">{{ to - from > 0.1 ? state : '' }}</span>
      </div>
    </section>
    <div class="layers-ticks"><span>0</span><span>calls to the service, every {{ SLICE_MS }} ms</span><span>{{ DURATION_MS / 1_000 }} s</span></div>
    <template #controls>
      <div class="figure-sliders">
        <label v-for="{ name, label, unit, min, max, step: by } in SLIDERS" :key="name" class="figure-slider">
          <span>{{ label }}: {{ setup[name] }}{{ unit }}</span>
          <input type="range" :min="min" :max="max" :step="by" :value="setup[name]" :aria-label="label" :aria-valuetext="`${setup[name]}${unit}`" @input="onSlide(name, $event)" />
        </label>
      </div>
      <p class="figure-hint">The service is faulty in the shaded period. Failed calls are hollow. The line below each chart shows when the circuit is open.</p>
    </template>
  </Stage>
</template>

<style src="./layers.css"></style>
