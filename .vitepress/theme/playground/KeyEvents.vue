<script setup lang="ts">
/**
 * The key events up to the time shown. They stay in a list, so the reader can't miss one. Each line states its role for
 * the same reason as in `Transcript.vue`.
 */
import { useTemplateRef, watch } from 'vue'
import { usePoliteness } from '../figures/use-commentary.ts'
import type { KeyEvent } from './key-events/run-queries.ts'
import { formatTime } from './timeline.ts'

const props = defineProps<{
  events: readonly KeyEvent[]
}>()
const emit = defineEmits<{ go: [atMs: number] }>()

const politeness = usePoliteness()
const list = useTemplateRef<HTMLElement>('list')
watch(
  () => props.events.length,
  () => list.value?.scrollTo({ top: list.value.scrollHeight }),
  { flush: 'post' },
)
</script>

<template>
  <div ref="list" class="playground-key-events" role="log" :aria-live="politeness" aria-label="Key events">
    <p v-for="({ atMs, text, isWrong }, at) in events" :key="at" role="paragraph" :class="{ 'is-wrong': isWrong }">
      <button type="button" class="playground-time" title="Go to this moment" @click="emit('go', atMs)">{{ formatTime(atMs) }}</button>
      <span>{{ text }}</span>
    </p>
  </div>
</template>
