<script setup lang="ts">
/** A chapter's progress as a fraction and a ring. The tooltip and screen readers get `label`, which has the units. */
import type { Count } from '../../../chapters/commands/progress/chapter-progress.ts'
import ProgressRing from './ProgressRing.vue'

defineProps<{ readonly count: Count; readonly isGiven: boolean; readonly label: string }>()
</script>

<template>
  <span class="rail-count" role="img" :aria-label="label" :title="label">
    {{ isGiven ? 'given' : `${count.done}/${count.total}` }}
    <ProgressRing :count />
  </span>
</template>
