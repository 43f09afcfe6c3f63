<script setup lang="ts">
/** The clock, and what has happened up to the time shown: the key events, the console and the journal. */
import { computed } from 'vue'
import Clock from '../figures/Clock.vue'
import ClusterTrack from '../figures/cluster/ClusterTrack.vue'
import Console from './Console.vue'
import { leaderTermsOf } from './cluster-scene.ts'
import Journal from './Journal.vue'
import KeyEvents from './KeyEvents.vue'
import { formatTime } from './timeline.ts'
import type { Controls } from './use-controls.ts'
import type { View } from './use-view.ts'
import Verdict from './Verdict.vue'

const props = defineProps<{
  view: View
  controls: Controls
  showsVerdict: boolean
  /** Whether the console takes commands. */
  live?: boolean
  /** Whether the reader can split a command into chunks. */
  canSplit?: boolean
}>()
const emit = defineEmits<{ restart: [] }>()

const { tag, run, mode, states, hasTerms, hasClock, keyEvents, verdict } = props.view
const { timeline, playback, followsStory } = props.view.session
const { terminal, receiver, goTo } = props.controls
const { nowMs } = playback

/** A check of elections sends no commands, and the reader can send none either. */
const hasConsole = computed(
  () => tag.check === undefined || mode.value !== 'cluster' || run.value?.lines.some(({ kind }) => kind === 'command'),
)
const leaderTerms = computed(() => (run.value?.mode === 'cluster' ? leaderTermsOf(run.value) : []))
const ticks = computed(() =>
  (run.value?.lines ?? [])
    .filter(({ kind }) => kind === 'fault' || (kind === 'command' && mode.value !== 'cluster'))
    .map(({ atMs, kind }) => ({ atMs, action: { kind } })),
)
</script>

<template>
  <Clock v-if="hasClock" :playback="playback" in-ms :position="formatTime(nowMs)" @click.capture="followsStory = false" @input="followsStory = false" @restart="emit('restart')">
    <ClusterTrack :leader-terms="leaderTerms" :inputs="ticks" :writes="undefined" :now-ms="nowMs" :broken-ms="run?.flags[0]?.atMs" :end-ms="run?.endMs || 1" />
  </Clock>
  <div class="playground-outcome">
    <KeyEvents :events="keyEvents" @go="goTo" />
    <Verdict v-if="verdict && showsVerdict" v-bind="verdict" @go="goTo" />
    <div class="playground-panes">
      <Console v-if="hasConsole" v-model:chosen="receiver" v-bind="terminal" :can-split="canSplit" :live="live" @go="goTo" @clear="emit('restart')" />
      <Journal v-if="mode === 'cluster'" :has-terms="hasTerms" :timeline="timeline" :now-ms="nowMs" :states="states" @go="goTo" />
    </div>
  </div>
</template>
