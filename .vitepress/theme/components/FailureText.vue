<script setup lang="ts">
/** A message from the checks, in which each source position is a button that opens it in the editor. */
import { computed, inject } from 'vue'
import { openSourceKey, splitAtPositions } from './failure-links.ts'

const { message } = defineProps<{
  readonly message: string
  /** Whether the buttons leave out the folders. */
  readonly short?: boolean
}>()

const open = inject(openSourceKey, undefined)
const pieces = computed(() => splitAtPositions(message))
</script>

<template>
  <template v-for="({ text, position }, index) in pieces" :key="index"><button v-if="position && open" type="button" class="checks-link" @click="open(position)">{{ short ? text.slice(text.lastIndexOf('/') + 1) : text }}</button><template v-else>{{ text }}</template></template>
</template>
