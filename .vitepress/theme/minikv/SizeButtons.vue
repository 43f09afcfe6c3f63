<script setup lang="ts">
/** Gives most of the pinned workspace to the code or to the report. A second press restores the usual split. */
const enlarged = defineModel<'code' | 'report' | undefined>()

const ICONS = { report: 'M3 2.5h10M8 14V6M4.5 9.5 8 6l3.5 3.5', code: 'M3 13.5h10M8 2v8M4.5 6.5 8 10l3.5-3.5' } as const
</script>

<template>
  <span class="minikv-sizes">
    <button v-for="(icon, part) in ICONS" :key="part" type="button" class="editor-action" :aria-label="`Enlarge the ${part}`" :title="`Enlarge the ${part}`" :aria-pressed="enlarged === part" @click="enlarged = enlarged === part ? undefined : part">
      <svg viewBox="0 0 16 16" aria-hidden="true"><path :d="icon" /></svg>
    </button>
  </span>
</template>
