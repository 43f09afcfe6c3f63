<script setup lang="ts">
/** A drop-down list of checkboxes. If none is checked, everything is shown. */
import { useTemplateRef } from 'vue'

defineProps<{ name: string; options: readonly string[] }>()
const chosen = defineModel<readonly string[]>({ required: true })
const details = useTemplateRef<HTMLDetailsElement>('details')

function onLeave({ relatedTarget }: FocusEvent): void {
  if (relatedTarget instanceof Node && details.value?.contains(relatedTarget) === false) details.value.open = false
}

function onEscape(event: KeyboardEvent): void {
  if (!details.value?.open) return
  event.preventDefault() // keeps the replay's dialog open
  details.value.open = false
  details.value.querySelector('summary')?.focus()
}
</script>

<template>
  <details ref="details" class="replay-choice" @focusout="onLeave" @keydown.esc="onEscape">
    <summary class="figure-input">{{ name }}: {{ chosen.length > 1 ? chosen.length : (chosen[0] ?? 'all') }}</summary>
    <div role="group" :aria-label="name" tabindex="-1">
      <b>Show only</b>
      <label v-for="option in options" :key="option"><input v-model="chosen" type="checkbox" :value="option"> {{ option }}</label>
    </div>
  </details>
</template>
