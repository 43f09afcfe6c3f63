<script setup lang="ts">
/** What a mistake did to a client in a demonstration, with the button that opens that run. */
import { computed } from 'vue'
import type { Harm } from '#minikv-checks/report'

const { harm } = defineProps<{ readonly harm: Harm }>()
const emit = defineEmits<{ watch: [replayFile: string] }>()

const replayName = computed(() => harm.replayFile?.split(/[\\/]/).at(-1))
</script>

<template>
  <p class="minikv-harm">
    <button v-if="replayName" type="button" class="checks-link" @click="emit('watch', replayName)">Watch a client get a wrong reply</button>
    {{ harm.text }}
  </p>
</template>

<style>
.checks .minikv-harm {
  padding: 4px 10px;
  border-left: 3px solid var(--failed);
  background: var(--failed-wash);
  overflow-wrap: anywhere;
}
.checks .minikv-harm button {
  display: block;
  margin: 0;
  padding: 0;
  font-weight: 600;
}
</style>
