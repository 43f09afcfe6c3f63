<script setup lang="ts">
/** The console output of one check, with a note if it was cut. */
import type { CheckOutput } from '../../../chapters/commands/exercise-runner/report.ts'

defineProps<{ readonly output: CheckOutput; readonly title: string }>()
</script>

<template>
  <div class="checks-output">
    <p>{{ title }}</p>
    <pre tabindex="0">{{ output.lines.join('\n') }}</pre>
    <p v-if="output.isCut">The output was truncated after {{ output.lines.length }} lines.</p>
  </div>
</template>
