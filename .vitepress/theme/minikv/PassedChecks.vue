<script setup lang="ts">
/** How many of a step's checks passed. It unfolds to their names. */
import { computed } from 'vue'
import type { CheckReport } from '#minikv-checks/report'

const { checks } = defineProps<{ readonly checks: readonly CheckReport[] }>()

const others = computed(() => checks.filter((check) => check.state !== 'failed'))
const passedCount = computed(() => checks.filter((check) => check.state === 'passed').length)
</script>

<template>
  <details v-if="others.length > 0" class="checks-passed fold">
    <summary>{{ passedCount }} of {{ checks.length }} checks passed<template v-if="passedCount < others.length">, and {{ others.length - passedCount }} did not run</template></summary>
    <ul>
      <li v-for="check in others" :key="check.name" :class="check.state">{{ check.name }}</li>
    </ul>
  </details>
</template>
