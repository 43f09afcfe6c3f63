<script setup lang="ts">
/**
 * Plays the stranger's connection to node a, message by message. The reader enables encryption and the identity check,
 * and sees which of them keeps the stranger out.
 */
import { computed, useTemplateRef, watch } from 'vue'
import type { TlsScenarioOptions } from '#production/simulated/tls-scenario'
import Clock from '../Clock.vue'
import { usePlayback } from '../playback.ts'
import { useRun } from '../reader-code/use-run.ts'
import Stage, { type Key } from '../Stage.vue'
import { useScreen } from '../screen.ts'
import type { Token } from '../traffic/requests.ts'
import Traffic from '../traffic/Traffic.vue'
import { captionOf } from './caption.ts'
import opening from './golden/opening.json'
import type { Message } from './handshake.ts'
import { runStranger, type StrangerRun } from './run.ts'

/** The playing time of one message. It travels for the first part of that time, and then its verdict appears. */
const MESSAGE_MS = 2_000
const TRAVEL_MS = 1_200

const still = { setup: opening.setup, run: opening.run as StrangerRun } // `npm run fix` generates the JSON from this type
const { setup, shown, trouble, show } = useRun('stranger', still, runStranger)
const run = computed(() => shown.value.run)

const { onScreen, reducedMotion } = useScreen(useTemplateRef<HTMLElement>('place'))
const endMs = computed(() => run.value.messages.length * MESSAGE_MS)
const playback = usePlayback({
  startMs: endMs.value,
  get endMs() {
    return endMs.value
  },
  reachedMs: () => endMs.value,
  marksMs: () => run.value.messages.map((_, at) => at * MESSAGE_MS + TRAVEL_MS),
  onScreen,
  reducedMotion,
})
const { nowMs, playing } = playback

/** The index of the message that is being played, and how far it has travelled, from 0 to 1. */
const index = computed(() => Math.min(Math.floor(nowMs.value / MESSAGE_MS), run.value.messages.length - 1))
const travelled = computed(() =>
  reducedMotion.value ? 1 : Math.min(1, (nowMs.value - index.value * MESSAGE_MS) / TRAVEL_MS),
)
const current = computed(() => (nowMs.value < endMs.value ? run.value.messages[index.value] : undefined))
const tokens = computed((): readonly Token[] => {
  if (current.value === undefined) return []
  const { name, sender } = current.value
  const at = sender === 'a' ? 1 - travelled.value : travelled.value
  return [{ id: index.value, lane: name, at, stopsAt: at, kind: 'request', label: '' }]
})
const isSent = (message: Message) => run.value.messages.indexOf(message) <= index.value
const hasArrived = (message: Message) => isSent(message) && (message !== current.value || travelled.value === 1)

function replay(): void {
  playback.scrub(0)
  playback.play()
}
watch(
  () => shown.value.setup,
  () => (reducedMotion.value ? playback.scrub(endMs.value) : replay()),
)

/** The identity check requires encryption, because without it no peer presents a certificate. */
function change(changed: Partial<TlsScenarioOptions>): void {
  const { isEncrypted, asksNames } = { ...setup.value, ...changed }
  show({
    isEncrypted: isEncrypted || changed.asksNames === true,
    asksNames: asksNames && changed.isEncrypted !== false,
  })
}

const keys: readonly Key[] = [
  { key: ' ', name: 'Space', does: 'play or pause', press: playback.toggle },
  { key: 'ArrowLeft', name: '←', does: 'previous message', press: () => playback.step(-1) },
  { key: 'ArrowRight', name: '→', does: 'next message', press: () => playback.step(1) },
  { key: 'e', name: 'E', does: 'toggle encryption', press: () => change({ isEncrypted: !setup.value.isEncrypted }) },
  {
    key: 'n',
    name: 'N',
    does: 'toggle the identity check',
    press: () => change({ asksNames: !setup.value.asksNames }),
  },
]
</script>

<template>
  <Stage class="stranger" title="A stranger impersonates c" :sentence="current?.sentence ?? captionOf(run)" :moving="playing" :keys="keys" :trouble="trouble">
    <div ref="place">
      <Traffic from="stranger" to="node a" :lanes="run.messages" :tokens="tokens">
        <template #track="{ lane }">
          <span class="stranger-message" :class="[`is-from-${lane.sender}`, { 'is-pending': !isSent(lane) }]">
            <span class="visually-hidden">{{ lane.sender }} sends: </span>{{ lane.text }}
          </span>
        </template>
        <template #default="{ lane }">
          <span class="stranger-verdict" :class="hasArrived(lane) && lane.outcome && `is-${lane.outcome}`">{{ hasArrived(lane) ? lane.verdict : '' }}</span>
        </template>
      </Traffic>
    </div>
    <p class="stranger-heard">Sniffed on the network: {{ run.heard ?? 'nothing readable' }}</p>
    <template #controls>
      <Clock :playback="playback" :position="`${index + 1} of ${run.messages.length}`" @restart="replay" />
      <div class="figure-actions">
        <label>
          <input type="checkbox" :checked="setup.isEncrypted" @change="change({ isEncrypted: !setup.isEncrypted })" />
          encrypt, with certificates
        </label>
        <label>
          <input type="checkbox" :checked="setup.asksNames" @change="change({ asksNames: !setup.asksNames })" />
          check the peer’s identity
        </label>
      </div>
      <p class="figure-hint">Heartbeats and repeated messages are omitted.</p>
    </template>
  </Stage>
</template>

<style src="./stranger.css"></style>
