<script setup lang="ts">
/** Shows a broken promise from its moment on, points to one that is still to come, and confirms a save. */
import { withBase } from 'vitepress'
import { computed } from 'vue'
import type { Flag } from '#minikv-checks/playground/protocol'
import { formatTime } from './timeline.ts'
import type { Answer } from './use-result.ts'

const props = defineProps<{ answer: Answer; flag: Flag | undefined }>()
const emit = defineEmits<{ go: [atMs: number] }>()

const first = computed(() => props.answer.run?.flags[0])
const isAfterSave = computed(() => props.answer.isAfterSave && props.answer.program === 'mine' && !props.answer.failure)
</script>

<template>
  <div v-if="flag" class="playground-flag" role="alert">
    <strong>Broken promise: {{ flag.promise }}.</strong>
    <button type="button" class="playground-time" title="Go to this moment" @click="emit('go', flag.atMs)">at {{ formatTime(flag.atMs) }}</button>
    <pre tabindex="0">{{ flag.seen }}</pre>
    <a v-if="flag.lesson" :href="withBase(flag.lesson)">Read why this matters</a>
  </div>
  <div role="status">
    <p v-if="first && !flag" class="playground-verdict is-broken">
      {{ isAfterSave ? 'Your saved code ran the same events again, and breaks a promise' : 'A promise breaks' }} later in this run.
      <button type="button" class="playground-time" @click="emit('go', first.atMs)">Go to {{ formatTime(first.atMs) }}</button>
    </p>
    <p v-else-if="isAfterSave && !first" class="playground-verdict">Your saved code ran the same events again, and no broken promise was found.</p>
    <p v-for="notice in answer.run?.notices" :key="notice" class="playground-verdict is-notice">{{ notice }}</p>
  </div>
</template>
