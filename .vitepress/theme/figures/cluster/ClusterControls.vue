<script setup lang="ts">
/** Controls for the selected server, for the whole cluster, and for the seed and message loss. */
import { computed } from 'vue'
import Count from '../Count.vue'
import { MISTAKES } from './mistakes.ts'
import type { ServerSnapshot } from './scene.ts'
import { LOSS_PERCENT_MAX, SERVERS_MAX, SERVERS_MIN, type Setup } from './setups.ts'

const props = defineProps<{
  servers: readonly ServerSnapshot[]
  setup: Setup
  chosen: string
  /** The servers that the "Cut off" button partitions from the others. */
  cutOff: readonly string[]
  isCut: boolean
  /** Whether the run has ended, which disables the actions. */
  over: boolean
  /** The status message of the "Copy link" button. */
  copied: string
}>()
const emit = defineEmits<{
  choose: [id: string]
  toggle: []
  campaign: []
  command: []
  cut: []
  repair: []
  setup: [setup: Setup]
  mistake: [id: string | undefined]
  copy: []
}>()

const SEED_MAX = 9_999

const server = computed(() => props.servers.find(({ id }) => id === props.chosen))
const isDown = computed(() => server.value?.condition === 'down')

function onLoss(event: Event): void {
  if (!(event.target instanceof HTMLInputElement)) return
  emit('setup', { ...props.setup, lossPercent: event.target.valueAsNumber })
}
function onMistake(event: Event): void {
  if (event.target instanceof HTMLSelectElement) emit('mistake', event.target.value || undefined)
}
</script>

<template>
  <div class="cluster-controls">
    <div role="group" :aria-label="`Server ${chosen}`">
      <div class="cluster-choices" role="group" aria-label="Selected server">
        <span>server</span>
        <button
          v-for="{ id } in servers" :key="id" type="button" :aria-pressed="id === chosen" :aria-label="`Select ${id}`" @click="emit('choose', id)"
        >{{ id }}</button>
      </div>
      <div class="cluster-actions">
        <button type="button" :disabled="over" :aria-label="`${isDown ? 'Restart' : 'Crash'} ${chosen}`" @click="emit('toggle')">{{ isDown ? 'Restart' : 'Crash' }}</button>
        <button type="button" :disabled="over || isDown" :aria-label="`Make ${chosen} time out`" @click="emit('campaign')">Time out</button>
        <button type="button" :disabled="over || cutOff.length === 0" data-next-step @click="emit('cut')">Cut off {{ cutOff.join('+') }}</button>
      </div>
    </div>
    <div role="group" aria-label="Cluster">
      <Count
        title="servers" name="Number of servers" :value="setup.servers" :min="SERVERS_MIN" :max="SERVERS_MAX"
        less="Remove a server" more="Add a server" @change="(servers) => emit('setup', { ...setup, servers })"
      />
      <div class="cluster-actions">
        <button type="button" :disabled="over" @click="emit('command')">Send a command</button>
        <button type="button" :disabled="over || !isCut" @click="emit('repair')">Heal the partition</button>
      </div>
    </div>
    <div role="group" aria-label="Randomness">
      <Count
        title="seed" name="Seed" :value="setup.seed" :min="0" :max="SEED_MAX" less="Previous seed" more="Next seed"
        @change="(seed) => emit('setup', { ...setup, seed })"
      />
      <label class="figure-slider">
        <span>{{ setup.lossPercent }} % of messages are lost</span>
        <input type="range" min="0" :max="LOSS_PERCENT_MAX" step="5" aria-label="Loss" :aria-valuetext="`${setup.lossPercent} percent`" :value="setup.lossPercent" @input="onLoss" />
      </label>
    </div>
    <div class="cluster-more">
      <label>
        <span>planted mistake</span>
        <select :value="setup.mistake ?? ''" @change="onMistake">
          <option value="">none</option>
          <option v-for="mistake in MISTAKES" :key="mistake.id" :value="mistake.id">{{ mistake.label }}</option>
        </select>
      </label>
      <button type="button" @click="emit('copy')">Copy link</button>
      <span class="cluster-copied" role="status">{{ copied }}</span>
    </div>
  </div>
</template>
