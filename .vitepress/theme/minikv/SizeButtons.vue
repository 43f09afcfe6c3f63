<script setup lang="ts">
/** Gives most of the pinned workspace to the code or to the report. A second press restores the usual split. */
const enlarged = defineModel<'code' | 'report' | undefined>()

const ICONS = { report: 'm4 7.5 4-4 4 4m-8 5 4-4 4 4', code: 'm4 3.5 4 4 4-4m-8 5 4 4 4-4' } as const
</script>

<template>
  <span class="minikv-sizes">
    <button v-for="(icon, part) in ICONS" :key="part" type="button" class="editor-action" :aria-label="`Enlarge the ${part}`" :title="`Enlarge the ${part}`" :aria-pressed="enlarged === part" @click="enlarged = enlarged === part ? undefined : part">
      <svg viewBox="0 0 16 16" aria-hidden="true"><path :d="icon" /></svg>
    </button>
  </span>
</template>
