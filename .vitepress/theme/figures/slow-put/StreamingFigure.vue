<script setup lang="ts">
/**
 * Writes slow down as more services subscribe to them. The reader can blame the machines, or ask the nodes what the
 * last write waited for. Nothing mentions the subscribers until the nodes have explained a slow write. Each button
 * advances time by a few seconds.
 */
import { computed, shallowRef } from 'vue'
import { useRun } from '../reader-code/use-run.ts'
import Stage, { type Key } from '../Stage.vue'
import { formatDuration } from './caption.ts'
import opening from './golden/streaming.json'
import PutParts from './PutParts.vue'
import { captionOf, isSlow } from './streaming-caption.ts'
import {
  CLIENTS,
  FOLLOWERS,
  STEP_SECONDS,
  type Streaming,
  type StreamingSetup,
  type UserAction,
} from './streaming-setup.ts'

// `npm run fix` generates the JSON from this type.
const still = opening as { readonly setup: StreamingSetup; readonly run: Streaming }
/** The Raft code is loaded on the reader's first action. */
const play = async (wanted: StreamingSetup) => (await import('./streaming.ts')).runStreaming(wanted)
const { setup, shown, trouble, show } = useRun('streaming', still, play)

const SHOWN_SECONDS = 6 * STEP_SECONDS
const TOP_MS = 2_000
const ACTIONS_MAX = 12
const DOTS = 30

const isAsked = shallowRef(false)
const last = computed(() => shown.value.setup.actions.at(-1))
const sentence = computed(() => captionOf(last.value, shown.value.run, isAsked.value))
const isDiagnosed = computed(
  () => shown.value.setup.actions.includes('unfollow') || (isAsked.value && isSlow(shown.value.run)),
)
const tookMs = computed(() => shown.value.run.parts.at(-1)?.untilMs ?? 0)
/** The newest second is on the right. Seconds before the start repeat the first value. */
const seconds = computed(() => {
  const { tookMs } = shown.value.run
  const newest = tookMs.length - SHOWN_SECONDS
  return Array.from({ length: SHOWN_SECONDS }, (_, index) => Math.min(tookMs[Math.max(0, newest + index)] ?? 0, TOP_MS))
})
const isOver = computed(() => setup.value.actions.length === ACTIONS_MAX)
const hasNew = computed(() => setup.value.actions.includes('machines'))

function act(action: UserAction): void {
  if (!isOver.value) show({ actions: [...setup.value.actions, action] })
}
function ask(): void {
  isAsked.value = true
}
function removeCause(): void {
  if (isDiagnosed.value && shown.value.run.followers > 0) act('unfollow')
}
function startOver(): void {
  isAsked.value = false
  show({ actions: [] })
}

const keys: readonly Key[] = [
  { key: 'f', name: 'F', does: 'deploy a day’s changes', press: () => act('follow') },
  { key: 'm', name: 'M', does: 'move to faster machines', press: () => act('machines') },
  { key: 'a', name: 'A', does: 'ask the nodes what the last write waited for', press: ask },
  { key: 's', name: 'S', does: 'remove the cause, once you have found it', press: removeCause },
  { key: '0', name: '0', does: 'start over', press: startOver },
]
</script>

<template>
  <Stage class="streaming" title="What do the writes wait for?" :sentence="sentence" :moving="false" :keys="keys" :trouble="trouble">
    <p class="streaming-now"><span>a write takes <b>{{ formatDuration(tookMs) }}</b></span> <span v-if="isDiagnosed"><b>{{ shown.run.followers }}</b> subscribers</span></p>
    <svg class="streaming-chart" :viewBox="`0 0 ${SHOWN_SECONDS} ${TOP_MS}`" preserveAspectRatio="none" aria-hidden="true">
      <rect v-for="(ms, second) in seconds" :key="second" :x="second + 0.1" :y="TOP_MS - ms" width="0.8" :height="ms" />
    </svg>
    <div class="streaming-ticks" aria-hidden="true"><span>{{ SHOWN_SECONDS }} s ago</span><span>now</span></div>
    <div class="streaming-parts">
      <PutParts v-if="isAsked" :parts="shown.run.parts" />
      <template v-else>
        <svg viewBox="0 0 360 134" aria-hidden="true">
          <path d="M60 67H132M180 67H246M156 22V112" />
          <circle v-for="client in CLIENTS" :key="client" class="is-client" :cx="8 + 11 * (client % 5)" :cy="62 + 11 * (client % 2)" r="3.5" />
          <g v-for="[id, cy] in [['b', 20], ['a', 67], ['c', 114]] as const" :key="id">
            <circle :cx="156" :cy="cy" :r="id === 'a' ? 22 : 14" /><text x="156" :y="cy + 5">{{ id }}</text>
          </g>
          <circle
            v-for="dot in DOTS" :key="dot" class="is-service"
            :cx="255 + 11 * (dot % 10)" :cy="45 + 11 * Math.ceil(dot / 10)" r="3.5"
          />
          <text x="30" y="108">clients</text><text x="304" y="108">other services</text>
        </svg>
      </template>
    </div>
    <template #controls>
      <div class="figure-actions">
        <button type="button" class="is-cause" :disabled="isOver || shown.run.followers === FOLLOWERS.max" @click="act('follow')">Deploy a day’s changes</button>
        <button type="button" :disabled="isOver || hasNew" @click="act('machines')">Move to faster machines</button>
        <button type="button" :aria-disabled="isDiagnosed ? isOver || shown.run.followers === 0 : isAsked" @click="isDiagnosed ? removeCause() : ask()">{{ isDiagnosed ? 'Turn off streaming' : 'Ask the nodes' }}</button>
        <button type="button" :disabled="setup.actions.length === 0 && !isAsked" @click="startOver">Start over</button>
      </div>
    </template>
  </Stage>
</template>

<style src="./slow-put.css"></style>
<style src="./streaming.css"></style>
