<script setup lang="ts">
/** A row of faults, and in a cluster the choice of the node that they address. */
import type { Action } from '#minikv-checks/playground/protocol'
import type { Fault } from './faults.ts'

defineProps<{ faults: readonly Fault[]; nodes: readonly string[] }>()
const emit = defineEmits<{ act: [action: Action] }>()
const choice = defineModel<string>()
</script>

<template>
  <div class="figure-actions playground-faults">
    <button
      v-for="({ text, action, isCause }, at) in faults" :key="at" type="button" :class="{ 'is-cause': isCause }" :aria-disabled="action === undefined"
      @click="action && emit('act', action)"
    >{{ text }}</button>
    <div v-if="nodes.length > 0" class="playground-choice playground-targets" role="group" aria-label="The node that gets your faults and commands">
      <span>Aim at</span>
      <button v-for="node in ['leader', ...nodes]" :key="node" type="button" :aria-pressed="node === choice" @click="choice = node">{{ node }}</button>
    </div>
  </div>
</template>
