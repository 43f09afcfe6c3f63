<script setup lang="ts">
/** Buttons for the edits that are hard to make with a phone's keyboard. They leave the focus in the text. */
import { deleteLine, moveLineDown, moveLineUp, undo } from '@codemirror/commands'
import type { EditorView } from '@codemirror/view'

const { view } = defineProps<{ readonly view: () => EditorView | undefined }>()

const COMMANDS = { 'Line up': moveLineUp, 'Line down': moveLineDown, 'Delete line': deleteLine, Undo: undo }

function apply(command: (view: EditorView) => boolean): void {
  const shown = view()
  if (shown !== undefined) command(shown)
}
</script>

<template>
  <div class="example-keys">
    <button v-for="(command, label) in COMMANDS" :key="label" type="button" class="editor-action" @mousedown.prevent @click="apply(command)">{{ label }}</button>
  </div>
</template>
