<script setup lang="ts">
/** The button that shows a failure's run, with a note if that run is not the report's example. */
import { computed } from 'vue'
import type { Failure } from '#minikv-checks/report'
import { useReplayLink } from '../replay/link.ts'
import { bestViewOf } from './best-view.ts'

const { failure } = defineProps<{ readonly failure: Failure }>()
const emit = defineEmits<{ watch: [replayFile: string] }>()

const linkTo = useReplayLink()
const view = computed(() => bestViewOf(failure))
</script>

<template>
  <p v-if="view" class="minikv-watch">
    <button v-if="view.kind === 'playground'" type="button" class="minikv-button" @click="emit('watch', `${view.run}.jsonl`)">Watch it fail</button>
    <a v-else class="minikv-button" v-bind="linkTo(view.run)">Watch it fail</a>
    <span v-if="view.note">{{ view.note }}</span>
  </p>
</template>

<style>
.checks .minikv-watch {
  display: flex;
  align-items: center;
  gap: 0.6rem;
  color: var(--ink-soft);
}
.checks .minikv-watch .minikv-button {
  flex: none;
  padding-block: 0.2rem;
  color: var(--ink);
  text-decoration: none;
}
</style>
