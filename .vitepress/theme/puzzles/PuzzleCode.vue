<script setup lang="ts">
/** Says which code the nodes run, and shows the edits that give it the rule in force. */
import type { CompiledVersion } from './version.ts'

defineProps<{ version: CompiledVersion }>()
</script>

<template>
  <details v-if="version.edits.length > 0" class="puzzle-code">
    <summary>The nodes run our minikv after step {{ version.checkpoint }}, with a small edit</summary>
    <div v-for="edit in version.edits" :key="edit.old" class="puzzle-edit">
      <span>{{ edit.file }}</span>
      <del>{{ edit.old }}</del>
      <ins v-if="edit.new !== ''">{{ edit.new }}</ins>
    </div>
  </details>
  <p v-else class="puzzle-code">The nodes run our minikv after step {{ version.checkpoint }}.</p>
</template>
