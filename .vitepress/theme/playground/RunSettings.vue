<script setup lang="ts">
/** The rarer faults, the seed, the length of the run, and its link. */
import { ref } from 'vue'
import { LIMITS } from '#minikv-checks/playground/protocol'
import Count from '../figures/Count.vue'
import Faults from './Faults.vue'
import type { Controls } from './use-controls.ts'
import type { View } from './use-view.ts'

const props = defineProps<{ view: View; controls: Controls }>()

const LONGER_MS = 5_000
const SEED_MAX = 9_999

const { run, session } = props.view
const { request } = session
const { moreFaults, act } = props.controls

function runLonger(): void {
  if (run.value === undefined) return
  session.change({ untilMs: Math.min(LIMITS.durationMs, Math.ceil(run.value.endMs - run.value.readyMs) + LONGER_MS) })
}

const copied = ref('')
async function copyLink(): Promise<void> {
  session.flush()
  copied.value = await navigator.clipboard.writeText(location.href).then(
    () => 'Copied',
    () => 'The link is in the address bar',
  )
}
</script>

<template>
  <Faults v-if="moreFaults.length > 0" :faults="moreFaults" :aims="[]" @act="act" />
  <div class="figure-actions playground-settings">
    <Count title="seed" name="Seed" :value="request.seed ?? 1" :min="1" :max="SEED_MAX" less="Previous seed" more="Next seed" @change="session.change({ seed: $event })" />
    <button type="button" @click="runLonger">Run {{ LONGER_MS / 1_000 }} s longer</button>
    <button type="button" @click="copyLink" @blur="copied = ''">Copy link</button>
    <span role="status">{{ copied }}</span>
  </div>
  <p class="figure-hint">An action takes effect at the time shown, and replaces your later actions. The seed decides the random delays and timeouts.</p>
</template>
