<script setup lang="ts">
/** A read-only diff from the reader's file to another version, shown in place of that file. */
import { standardKeymap } from '@codemirror/commands'
import { unifiedMergeView } from '@codemirror/merge'
import { EditorState } from '@codemirror/state'
import { EditorView, keymap } from '@codemirror/view'
import { onMounted, useTemplateRef, watchPostEffect } from 'vue'
import { display } from './code-editor.ts'
import type { Comparison } from './comparison.ts'

const { mine, other } = defineProps<{ readonly mine: string; readonly other: Comparison }>()
const emit = defineEmits<(event: 'back') => void>()

const parent = useTemplateRef<HTMLElement>('parent')
const back = useTemplateRef<HTMLElement>('back')

watchPostEffect((onCleanup) => {
  if (parent.value === null) return
  const extensions = [
    display,
    keymap.of(standardKeymap),
    EditorState.readOnly.of(true),
    EditorView.contentAttributes.of({ 'aria-label': `Comparison with ${other.name}, read-only`, inputmode: 'none' }),
    unifiedMergeView({
      original: mine,
      mergeControls: false,
      highlightChanges: false,
      gutter: false,
      collapseUnchanged: { margin: 3, minSize: 6 },
    }),
  ]
  const view = new EditorView({ doc: other.text, extensions, parent: parent.value })
  onCleanup(() => view.destroy())
})
onMounted(() => back.value?.focus({ preventScroll: true }))
</script>

<template>
  <div class="editor-source editor-comparison" @keydown.esc="emit('back')">
    <header>
      <button ref="back" type="button" class="editor-action is-main" @click="emit('back')">Back</button>
      <span v-if="mine === other.text" role="status">Your file is the same as {{ other.name }}.</span>
      <template v-else>
        <span class="is-removed">− only in your file</span>
        <span class="is-added">+ only in {{ other.name }}</span>
        <span>Read-only</span>
      </template>
    </header>
    <div ref="parent" class="editor-field"></div>
  </div>
</template>
