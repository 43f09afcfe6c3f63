<script setup lang="ts">
/** Shows a broken promise from its moment on, points to one that is still to come, and confirms a save. */
import { withBase } from 'vitepress'
import { computed } from 'vue'
import type { Flag } from '#minikv-checks/playground/protocol'
import { usePoliteness } from '../figures/use-commentary.ts'
import type { KeyEvent } from './key-events/run-queries.ts'
import { formatTime } from './timeline.ts'
import type { Answer } from './use-result.ts'

const props = defineProps<{
  answer: Answer
  flag: Flag | undefined
  keyEvents: readonly KeyEvent[]
  nowMs: number
  /** The checkpoint whose checks the program has yet to pass. */
  awaited: string | undefined
  /** Whether the page asks the reader to predict the run, so that nothing may announce its outcome. */
  isPredicted: boolean
  /** Folds the report away, below a story whose sentence tells the failure. */
  isCompact?: boolean
}>()
const emit = defineEmits<{ go: [atMs: number] }>()

const politeness = usePoliteness()
const first = computed(() => props.answer.run?.flags[0])
const isAfterSave = computed(() => props.answer.isAfterSave && props.answer.program === 'mine' && !props.answer.failure)
/** A check's run uses the saved code, which may be newer than the report that opened it. So a good run needs a verdict. */
const isRerun = computed(
  () =>
    isAfterSave.value ||
    (props.answer.program === 'mine' && props.answer.run?.check !== undefined && !props.answer.failure),
)
const next = computed(() => props.answer.run?.flags.find(({ atMs }) => atMs > props.nowMs))
const wrongReply = computed(() => props.keyEvents.find(({ isWrong }) => isWrong))
/** What is wrong with a run, although the step doesn't promise otherwise. Such a run is never confirmed in green. */
const caveat = computed(() => props.answer.run?.caveat)
const hasSeenHarm = computed(() => props.flag !== undefined || (wrongReply.value?.atMs ?? Number.NaN) <= props.nowMs)
</script>

<template>
  <div v-if="flag" class="playground-flag" role="alert">
    <strong>Broken promise: {{ flag.promise }}.</strong>
    <button type="button" class="playground-time" title="Go to this moment" @click="emit('go', flag.atMs)">at {{ formatTime(flag.atMs) }}</button>
    <details v-if="isCompact"><summary>Report</summary><pre tabindex="0">{{ flag.seen }}</pre></details>
    <pre v-else tabindex="0">{{ flag.seen }}</pre>
    <a v-if="flag.lesson" :href="withBase(flag.lesson)">Read why this matters</a>
    <div v-if="first && first !== flag">
      The first rule to break was that {{ first.promise }},
      <button type="button" class="playground-time" title="Go to this moment" @click="emit('go', first.atMs)">at {{ formatTime(first.atMs) }}</button>.
      <a v-if="first.lesson && !flag.lesson" :href="withBase(first.lesson)">Read why this matters</a>
    </div>
  </div>
  <div role="status" :aria-live="isAfterSave ? 'polite' : politeness">
    <p v-if="first && !flag && (isAfterSave || !isPredicted)" class="playground-verdict is-broken">
      {{ isAfterSave ? 'Your saved code ran the same events again, and breaks a promise' : 'A promise breaks' }} later in this run.
      <button type="button" class="playground-time" @click="emit('go', first.atMs)">Go to {{ formatTime(first.atMs) }}</button>
    </p>
    <p v-else-if="flag && next" class="playground-verdict is-broken">
      The run continues, and breaks the promise that {{ next.promise }}.
      <button type="button" class="playground-time" data-next-step @click="emit('go', next.atMs)">Go to {{ formatTime(next.atMs) }}</button>
    </p>
    <template v-else-if="isRerun && !first && !caveat">
      <p v-if="wrongReply" class="playground-verdict is-broken">Your saved code ran the same events again, and the run goes wrong: {{ wrongReply.text }}</p>
      <p v-else class="playground-verdict" :class="{ 'is-unconfirmed': awaited }">
        Your saved code ran the same events again, and no broken promise was found.
        <template v-if="awaited">That is only one run: the checks of {{ awaited }} try more, and haven’t passed yet.</template>
      </p>
    </template>
    <p v-if="caveat && (hasSeenHarm || (isRerun && !first))" class="playground-verdict is-caveat">
      <template v-if="isRerun && !first">Your saved code ran the same events again. The run goes wrong in a way that this checkpoint doesn’t cover:</template>
      {{ caveat }}
    </p>
    <p v-for="notice in answer.run?.notices" :key="notice" class="playground-verdict is-notice">{{ notice }}</p>
  </div>
</template>
