<script setup lang="ts">
/** The debugger for one run: the diagram with its filters, the faults and cited events, and the hosts' state. */
import { computed, defineAsyncComponent, toRef, useTemplateRef } from 'vue'
import { isRaftTrace } from '../figures/cluster/state-summaries.ts'
import Stage, { type Key } from '../figures/Stage.vue'
import { countUpToEvent, lastUpToEvent } from '../sorted.ts'
import { cut, formatTime } from './describe-event.ts'
import { NO_FILTER } from './filter.ts'
import { useNavigation } from './navigation.ts'
import ReplayChoice from './ReplayChoice.vue'
import ReplayDiagram from './ReplayDiagram.vue'
import ReplayHosts from './ReplayHosts.vue'
import ReplayTrack from './ReplayTrack.vue'
import { grouped, type Run, summarizeRun } from './run.ts'

/** Loaded only for Raft runs. */
const ReplayedCluster = defineAsyncComponent(() => import('../figures/cluster/ReplayedCluster.vue'))

const { run } = defineProps<{ run: Run; title: string }>()

const LEAP = 20
/** How many landmarks around the selected event are listed. */
const LANDMARKS_MAX = 7
const TYPES_MAX = 100

const { filter, rows, position, row, change, go, step, seek, previous, next, counterpart, togglePast } = useNavigation(
  toRef(() => run),
)
const search = useTemplateRef<HTMLInputElement>('search')
const diagram = useTemplateRef<{ focus(): void }>('diagram')

const sentence = computed(() =>
  row.value === undefined
    ? 'No event matches the filters.'
    : `${formatTime(row.value.event.atMs)}: ${row.value.sentence}`,
)
/** The selected event's full text, unless its sentence already has all of it. */
const detail = computed(() => (row.value?.sentence.includes(row.value.detail) ? undefined : row.value?.detail))
/** A message that is shown in full below is only named here. */
const heading = computed(() =>
  detail.value && row.value?.role === 'message'
    ? sentence.value.replace(/‘.*’/s, () => `‘${row.value?.type}’`)
    : sentence.value,
)
const isRaft = computed(() => isRaftTrace(run.events))
const types = computed(() =>
  [...new Set(run.rows.map(({ type }) => type))]
    .filter((type) => !/^\((?:gap|violation)/.test(type))
    .slice(0, TYPES_MAX)
    .sort(),
)
const violation = computed(() => lastUpToEvent(run.rows, run.broken ?? -1))
const firstLandmark = computed(() =>
  Math.max(0, Math.min(countUpToEvent(run.landmarks, row.value?.index ?? 0) - 3, run.landmarks.length - LANDMARKS_MAX)),
)
const landmarks = computed(() => run.landmarks.slice(firstLandmark.value, firstLandmark.value + LANDMARKS_MAX))
const text = computed({ get: () => filter.value.text, set: (text) => change({ text }) })

const focus = (): void => diagram.value?.focus()
defineExpose({ focus })

function clear(): void {
  change(NO_FILTER)
  focus()
}

const actions: readonly Key[] = [
  { key: 'ArrowUp', name: '↑', does: 'one event back', press: () => step(-1) },
  { key: 'ArrowDown', name: '↓', does: 'one event forward', press: () => step(1) },
  { key: 'ArrowLeft', name: '←', does: 'one event back', press: () => step(-1) },
  { key: 'ArrowRight', name: '→', does: 'one event forward', press: () => step(1) },
  { key: 'PageUp', name: 'Page up', does: `${LEAP} events back`, press: () => step(-LEAP) },
  { key: 'PageDown', name: 'Page down', does: `${LEAP} events forward`, press: () => step(LEAP) },
  { key: 'Home', name: 'Home', does: 'go to the start', press: () => step(-Infinity) },
  { key: 'End', name: 'End', does: 'go to the end', press: () => step(Infinity) },
  { key: 'p', name: 'P', does: 'previous fault or cited event', press: () => go(previous.value) },
  { key: 'n', name: 'N', does: 'next fault or cited event', press: () => go(next.value) },
  { key: 'b', name: 'B', does: 'go to the violation', press: () => go(violation.value) },
  { key: 'm', name: 'M', does: 'go to the other end of the message', press: () => go(counterpart.value) },
  { key: 'c', name: 'C', does: 'show only the causal past', press: togglePast },
  { key: 'f', name: 'F', does: 'filter by text', press: () => search.value?.focus() },
  { key: 'x', name: 'X', does: 'clear the filters', press: clear },
]
// A key first moves the focus to the diagram, because its action may remove the button that has the focus.
const keys = actions.map((action) => ({
  ...action,
  press() {
    focus()
    action.press()
  },
}))
</script>

<template>
  <Stage class="replay-viewer" :title="title" :sentence="sentence" :moving="false" :keys="keys">
    <template #situations>
      <slot />
      <div class="replay-story" :class="{ 'is-broken': run.rule !== undefined }" tabindex="0" @keydown.up.down.stop>
        <p v-if="run.rule" class="replay-rule">{{ run.rule }}</p>
        <p>{{ summarizeRun(run) }}</p>
        <p v-if="run.command" class="replay-again">Reproduce: <code>{{ run.command }}</code></p>
        <p v-else-if="run.seed" class="replay-again">Seed {{ run.seed }}</p>
      </div>
      <div class="replay-buttons">
        <input ref="search" v-model="text" class="figure-input" type="search" aria-label="Filter by text" placeholder="Filter, such as: key:3 -heartbeat" @keydown.stop @keydown.enter.esc.prevent="focus">
        <ReplayChoice name="Hosts" :options="run.names" :model-value="filter.hosts" @update:model-value="change({ hosts: $event })" />
        <ReplayChoice name="Types" :options="types" :model-value="filter.types" @update:model-value="change({ types: $event })" />
        <button type="button" title="Only what happened before the selected event (C)" :aria-pressed="filter.pastOf !== undefined" :aria-disabled="!filter.pastOf && !row?.host" @click="togglePast">
          Causal past{{ filter.pastOf ? ` of ${filter.pastOf.host} at ${formatTime(filter.pastOf.event.atMs)}` : '' }}
        </button>
        <button v-if="rows.length < run.rows.length" type="button" @click="clear">Show all {{ grouped(run.rows.length) }}</button>
      </div>
    </template>
    <div class="replay-main">
      <ReplayDiagram ref="diagram" :run="run" :rows="rows" :position="position" @go="go" />
      <ReplayTrack :run="run" :cursor="row?.index ?? 0" @go="seek" @step="step" />
      <div class="replay-buttons">
        <button type="button" :aria-disabled="position === 0" @click="step(-1)">Back</button>
        <button type="button" :aria-disabled="position >= rows.length - 1" @click="step(1)">Forward</button>
        <button type="button" class="is-cause" :aria-disabled="!violation || row === violation" @click="go(violation)">To the violation</button>
        <output aria-label="Event shown" aria-live="off">{{ grouped(row ? position + 1 : 0) }} of {{ grouped(rows.length) }}</output>
      </div>
    </div>
    <div class="replay-side" role="group" aria-label="Details" tabindex="0" @keydown.up.down.self.stop>
      <section v-if="landmarks.length > 0" class="replay-landmarks" aria-label="Faults and cited events">
        <p class="replay-heading">
          <span>Faults and cited events ({{ run.landmarks.length }})</span>
          <button type="button" title="Previous fault or cited event (P)" :aria-disabled="!previous" @click="go(previous)">Previous</button>
          <button type="button" title="Next fault or cited event (N)" :aria-disabled="!next" @click="go(next)">Next</button>
        </p>
        <button
          v-for="each in landmarks" :key="each.index" type="button" class="replay-landmark" :class="`is-${each.role}`"
          :title="each.event.cited ?? each.sentence" :aria-current="each === row ? 'step' : undefined" @click="go(each)"
        >
          <span class="replay-moment">{{ formatTime(each.event.atMs) }}</span> {{ each.event.cited ?? each.sentence }}
        </button>
      </section>
      <section class="replay-selected" aria-label="Selected event">
        <p class="replay-heading">
          <span>Selected event</span>
          <button v-if="counterpart" type="button" title="Go to the other end of the message (M)" @click="go(counterpart)">
            {{ row?.sent ? 'Sent' : counterpart.event.kind === 'lose' ? 'Lost' : 'Arrives' }} at {{ formatTime(counterpart.event.atMs) }}
          </button>
        </p>
        <p>{{ heading }}</p>
        <p v-if="detail" class="replay-detail">{{ cut(detail, 4_000) }}</p>
        <button v-if="row?.request" type="button" class="replay-landmark" @click="go(row.request)">In reply to <u>{{ row.request.label }}</u></button>
      </section>
      <ReplayHosts v-if="row" :run="run" :row="row" />
      <ReplayedCluster v-if="isRaft && row" :events="run.events" :at-ms="row.event.atMs" arrangement="narrow" />
    </div>
  </Stage>
</template>

<style src="./replay.css"></style>
