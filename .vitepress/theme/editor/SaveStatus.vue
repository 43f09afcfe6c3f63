<script setup lang="ts">
/** The editor's footer: the save state, any error, and the actions that resolve it. */
import { computed, ref, watch } from 'vue'
import type { Draft, SaveState } from './draft.ts'

const { draft, saveState, stub, saved } = defineProps<{
  readonly draft: Draft
  readonly saveState: SaveState
  /** The text of the unedited stub. It is empty if the file has nothing to start again from. */
  readonly stub: string
  /** The label for a saved file, such as "Saved on your disk". */
  readonly saved: string
  readonly isCompared: boolean
}>()
const emit = defineEmits<(event: 'compare') => void>()

/** Says where the most recently replaced text was backed up, or why replacing it failed. */
const note = ref('')
watch(
  () => saveState.kind,
  (kind) => {
    if (kind === 'typing') note.value = ''
  },
)

const asSentence = (text: string) => (text.endsWith('.') ? text : `${text}.`)

const sentence = computed(() => {
  if (saveState.kind === 'conflict') return 'This file was changed elsewhere while you were editing it.'
  if (saveState.kind === 'unsaved' || saveState.kind === 'closed') return asSentence(saveState.why)
  if (saveState.kind === 'saved' && saveState.warning !== undefined) return asSentence(saveState.warning)
  return note.value
})

async function perform(change: Promise<string | undefined>): Promise<void> {
  try {
    const kept = await change
    if (kept !== undefined) note.value = `The other version was backed up as ${kept.slice(kept.lastIndexOf('/') + 1)}.`
  } catch (error) {
    note.value = asSentence(`Nothing was replaced: ${error instanceof Error ? error.message : error}`)
  }
}

defineExpose({ startAgain: () => perform(draft.replace(stub)) })
</script>

<template>
  <footer>
    <slot name="start"></slot>
    <p class="editor-note" :class="{ 'is-trouble': !draft.isStored }" role="status">{{ sentence }}</p>
    <template v-if="saveState.kind === 'conflict'">
      <button type="button" class="editor-action" :aria-pressed="isCompared" @click="emit('compare')">Compare</button>
      <button type="button" class="editor-action is-main" @click="perform(draft.choose('mine'))">Keep mine</button>
      <button type="button" class="editor-action" @click="perform(draft.choose('theirs'))">Use the other version</button>
    </template>
    <button v-else-if="saveState.kind === 'closed' && saveState.isMissing" type="button" class="editor-action is-main" @click="perform(draft.restore(stub))">Recreate the file</button>
    <span v-else-if="draft.isOpen && sentence === ''">{{ saveState.kind === 'saved' ? saved : 'Not saved yet' }}</span>
  </footer>
</template>
