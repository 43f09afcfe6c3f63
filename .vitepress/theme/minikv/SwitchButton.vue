<script setup lang="ts">
/** A button that replaces the reader's program. It asks first, unless they haven't begun one. */
import { computed, ref, watch } from 'vue'
import type { Outcome } from '../../dev-server/minikv-state.ts'
import { announce } from '../announce.ts'
import { useMinikv } from './use-minikv.ts'

const { command, target, label, onEnded } = defineProps<{
  readonly command: 'start' | 'resume'
  /** The checkpoint, or the backup's name. */
  readonly target: string
  readonly label: string
  readonly isMain?: boolean
  /** Not an event, because the switch may unmount the button before the command ends. */
  readonly onEnded: (outcome: Outcome) => void
}>()
const emit = defineEmits<(event: 'begin') => void>()

const CONFIRMATIONS = { start: 'Back up and replace my program', resume: 'Back up my program, and resume' }

const minikv = useMinikv()
const { state, isBusy } = minikv
const phase = ref<'idle' | 'asking' | 'switching'>('idle')
const text = computed(
  () => ({ idle: label, asking: CONFIRMATIONS[command], switching: 'Replacing your program…' })[phase.value],
)

// The question was about the program that another tab has just left.
watch(
  () => state.value?.core?.checkpoint,
  () => {
    if (phase.value === 'asking') phase.value = 'idle'
  },
)

async function press(): Promise<void> {
  if (isBusy.value) return
  phase.value = phase.value === 'idle' && state.value?.beginsAt === undefined ? 'asking' : 'switching'
  announce(text.value)
  if (phase.value === 'asking') return
  emit('begin')
  onEnded(await minikv.change(command, target))
  phase.value = 'idle'
}
</script>

<template>
  <span class="minikv-onward">
    <button type="button" class="minikv-button" :class="{ 'is-main': isMain || phase === 'asking' }" :aria-disabled="isBusy" @click="press">{{ text }}</button>
    <button v-if="phase === 'asking'" type="button" class="minikv-button" @click="phase = 'idle'">Cancel</button>
  </span>
</template>
