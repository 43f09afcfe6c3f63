<script setup lang="ts">
/** What the reader's code printed during each of some checks. */
import type { CheckReport } from '#minikv-checks/report'

defineProps<{ readonly checks: readonly CheckReport[] }>()
</script>

<template>
  <div v-for="{ name, output, state } in checks.filter((check) => check.output)" :key="name" class="minikv-output">
    <p>Your program printed{{ state === 'passed' ? `, while it passed “${name}”` : '' }}:</p>
    <pre tabindex="0">{{ output }}</pre>
  </div>
</template>
