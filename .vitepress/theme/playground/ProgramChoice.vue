<script setup lang="ts">
/** Says whose program runs, and offers ours while the reader's hasn't reached the checkpoint. */
import ProgramSwitch from './ProgramSwitch.vue'
import type { View } from './use-view.ts'

const props = defineProps<{ view: View }>()

const { tag, progressNote } = props.view
const { answer, request, change } = props.view.session
</script>

<template>
  <ProgramSwitch :answer="answer" :asked="request.program" :offers-before="tag.compare || tag.program === 'before' || request.program === 'before'" @choose="change({ program: $event })" />
  <p v-if="progressNote" class="playground-verdict is-notice playground-progress" role="status">
    {{ progressNote }}
    <button type="button" @click="change({ program: 'ours' })">Run our program</button>
  </p>
</template>
