<script setup lang="ts">
/** The key events up to the time shown. They stay on the screen, so the reader can't miss one. */
import type { KeyEvent } from './key-events/run-queries.ts'
import { formatTime } from './timeline.ts'

defineProps<{
  events: readonly KeyEvent[]
  /** Whether playback has stopped midway, before a further key event. */
  hasMore: boolean
}>()
const emit = defineEmits<{ go: [atMs: number] }>()
</script>

<template>
  <div class="playground-key-events" role="log" aria-label="Key events">
    <p v-for="({ atMs, text, isWrong }, at) in events" :key="at" :class="{ 'is-wrong': isWrong }">
      <button type="button" class="playground-time" title="Go to this moment" @click="emit('go', atMs)">{{ formatTime(atMs) }}</button>
      <span>{{ text }}</span>
    </p>
  </div>
  <p v-if="hasMore" class="playground-more">Press Play to see what follows.</p>
</template>
