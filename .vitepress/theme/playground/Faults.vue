<script setup lang="ts">
/** A row of faults, and in a cluster the choice of the node that they address. */
import type { Action } from '#minikv-checks/playground/protocol'
import type { Fault } from './faults.ts'

defineProps<{ faults: readonly Fault[]; aims: readonly string[]; chosen?: string | undefined }>()
const emit = defineEmits<{ act: [action: Action]; choose: [aim: string] }>()
</script>

<template>
  <div class="figure-actions playground-faults">
    <button
      v-for="({ text, action, isCause }, at) in faults" :key="at" type="button" :class="{ 'is-cause': isCause }" :aria-disabled="action === undefined"
      @click="action && emit('act', action)"
    >{{ text }}</button>
    <div v-if="aims.length > 0" class="playground-choice playground-targets" role="group" aria-label="The node that gets your faults">
      <span>Aim at</span>
      <button v-for="aim in aims" :key="aim" type="button" :aria-pressed="aim === chosen" @click="emit('choose', aim)">{{ aim }}</button>
    </div>
  </div>
</template>
