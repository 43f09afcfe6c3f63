<script setup lang="ts">
/**
 * A client increments a counter on a server ten times, over a lossy link in the book's simulation. The reader's actions
 * take effect at the time shown, and leave the earlier part of the run unchanged. Each seed gives a different run.
 */
import { computed, shallowRef, watch } from 'vue'
import type { TraceEvent } from '#message-passing/simulation/trace'
import Clock from '../Clock.vue'
import Fold from '../Fold.vue'
import { withAction } from '../inputs.ts'
import { usePlayback } from '../playback.ts'
import Stage, { type Key } from '../Stage.vue'
import { arrangementsAt, useScreen } from '../screen.ts'
import { FAULT_HOSTS, progressAt } from './count-to-ten.ts'
import { Diagram } from './diagram.ts'
import FaultsControls from './FaultsControls.vue'
import { captionOf } from './faults-caption.ts'
import { faultArrows, faultBars, faultDots, faultsFrame, faultsView, faultTicks, marksOf } from './faults-picture.ts'
import { faults as opening } from './golden/opening.json'
import { PRESETS, type Preset } from './presets.ts'
import { useRun } from './run.ts'
import SpaceTimePicture from './SpaceTimePicture.vue'
import { type Action, FAULTS_END_MS, type FaultsSetup } from './setups.ts'

/** An 800 ms run plays in 16 s. */
const PACE = 0.05

const [first] = PRESETS
const fallback: FaultsSetup = { show: 'faults', seed: 5, loss: 0.1 }
const chosen = shallowRef(first?.name)
const place = shallowRef<HTMLElement | null>(null)
const { onScreen, width, reducedMotion } = useScreen(place)
// `npm run fix` generates the JSON from trace events, but importing it widens their literal types to strings.
const run = useRun<FaultsSetup>(first?.setup ?? fallback, opening as readonly TraceEvent[], FAULTS_END_MS)

const diagram = computed(() => Diagram.of(run.events.value, FAULT_HOSTS))
const playback = usePlayback({
  startMs: FAULTS_END_MS,
  endMs: FAULTS_END_MS,
  pace: PACE,
  reachedMs: () => FAULTS_END_MS,
  marksMs: () => marksOf(diagram.value),
  onScreen,
  reducedMotion,
})
const { nowMs, playing } = playback
watch(onScreen, (isOn) => {
  if (!isOn) run.stopWorker()
})

const status = computed(() => progressAt(run.events.value, nowMs.value))
const sentence = computed(() => captionOf(status.value, run.events.value, nowMs.value))
const trouble = computed(() => {
  const problem = run.trouble.value
  return problem && `The run stopped at ${Math.round(problem.atMs)} ms. ${problem.sentence}`
})

const lanes = FAULT_HOSTS.map((title) => ({ title }))
const pictures = computed(() =>
  arrangementsAt(width.value).map((arrangement) => {
    const frame = faultsFrame(arrangement)
    const view = faultsView(diagram.value, frame, nowMs.value)
    const cursor = nowMs.value < FAULTS_END_MS ? view.nowAlong : undefined
    const shapes = { arrows: faultArrows(view), dots: faultDots(view), bars: faultBars(view), ticks: faultTicks(frame) }
    return { frame, cursor, ...shapes }
  }),
)
const counters = computed(() => [
  { name: 'replies at the client', value: status.value.told },
  { name: 'count on the server', value: status.value.counted },
])

function begin({ name, setup, inputs }: Preset): void {
  chosen.value = name
  run.run(setup, inputs)
  playback.scrub(0)
  playback.play()
}

function act(action: Action): void {
  chosen.value = undefined
  const { setup, inputs } = run.latest()
  const atMs = nowMs.value >= FAULTS_END_MS ? 0 : nowMs.value
  if (atMs === 0) playback.scrub(0)
  run.run(setup, withAction(inputs, atMs, action))
}

/** Reruns the same inputs with a different seed or loss rate. */
function change(setup: FaultsSetup): void {
  chosen.value = undefined
  run.run(setup, run.latest().inputs)
}

function restart(): void {
  run.run(run.latest().setup)
  playback.scrub(0)
}

const crash = () => act({ kind: status.value.serverUp ? 'crash' : 'restart', host: 'server' })
const hold = () => {
  const link = { from: 'server', to: 'client' } as const
  act({ kind: status.value.held.has('server client') ? 'release' : 'hold', ...link })
}

const keys: readonly Key[] = [
  { key: ' ', name: 'Space', does: 'play or pause', press: playback.toggle },
  { key: 'ArrowLeft', name: '←', does: 'step back', press: () => playback.step(-1) },
  { key: 'ArrowRight', name: '→', does: 'step forward', press: () => playback.step(1) },
  { key: 'r', name: 'R', does: 'start over and discard your actions', press: restart },
  { key: 'x', name: 'X', does: 'crash the server, or restart it', press: crash },
  { key: 'h', name: 'H', does: 'hold or release the replies', press: hold },
]
</script>

<template>
  <Stage title="A client counts to ten on a server" :sentence="sentence" :moving="playing" :keys="keys" :trouble="trouble">
    <template #situations>
      <div class="figure-situations" role="group" aria-label="Scenarios">
        <button
          v-for="situation in PRESETS" :key="situation.name" type="button"
          :aria-pressed="situation.name === chosen" @click="begin(situation)"
        >{{ situation.label }}</button>
      </div>
    </template>
    <div ref="place" class="st-place">
      <SpaceTimePicture v-for="picture in pictures" :key="picture.frame.arrangement" v-bind="picture" :lanes="lanes" :name="sentence" />
    </div>
    <template #controls>
      <Clock :playback="playback" @restart="restart"><div class="st-track" /></Clock>
      <Fold>
      <dl class="figure-counters">
        <div v-for="counter in counters" :key="counter.name"><dt>{{ counter.name }}</dt><dd>{{ counter.value }}</dd></div>
      </dl>
      <FaultsControls :status="status" :setup="run.shown.value.setup" @act="act" @setup="change" />
      <p class="figure-hint">Your actions take effect at the time shown. Go back and try another one, and the run continues from there.</p>
      </Fold>
    </template>
  </Stage>
</template>

<style src="./space-time.css"></style>
<style src="./faults.css"></style>
