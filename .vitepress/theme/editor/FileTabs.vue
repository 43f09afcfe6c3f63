<script setup lang="ts">
/** The tabs that select one of an exercise's files. A single file has a plain button, which returns to it. */
import { ref } from 'vue'

const { paths, shown } = defineProps<{
  readonly paths: readonly string[]
  readonly shown: number
  /** The id of the element that shows the chosen file. */
  readonly panel: string
}>()
const emit = defineEmits<(event: 'show', index: number) => void>()
const list = ref<HTMLElement | null>(null)

const nameOf = (path: string) => path.slice(path.lastIndexOf('/') + 1)

/** Selects the next or previous tab with the arrow keys, as the ARIA tabs pattern specifies. */
function onArrowKey(event: KeyboardEvent): void {
  const steps: Readonly<Record<string, number>> = { ArrowRight: 1, ArrowLeft: -1 }
  const step = steps[event.key]
  if (step === undefined) return
  event.preventDefault()
  const next = (shown + step + paths.length) % paths.length
  emit('show', next)
  list.value?.querySelectorAll('button')[next]?.focus()
}
</script>

<template>
  <div v-if="paths.length === 1" class="editor-tabs"><button type="button" @click="emit('show', 0)">{{ nameOf(paths[0] ?? '') }}</button></div>
  <div v-else ref="list" class="editor-tabs" role="tablist" aria-label="Your files" @keydown="onArrowKey">
    <button
      v-for="(path, index) in paths"
      :key="path"
      type="button"
      role="tab"
      :aria-selected="index === shown"
      :aria-controls="panel"
      :tabindex="index === shown ? 0 : -1"
      @click="emit('show', index)"
    >{{ nameOf(path) }}</button>
  </div>
</template>
