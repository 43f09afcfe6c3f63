<script setup lang="ts">
/** Runs the reader's minikv, or ours, in the simulator. */
defineProps<{ readonly step: string; readonly situation?: string; readonly program?: 'ours' }>()
</script>

<template>
  <div class="playground" :data-step="step" />
</template>
