<script setup lang="ts">
/** The book's editor, for the rule. Until it has loaded, and without scripts, a listing of the starter takes its place. */
import { EditorView, keymap } from '@codemirror/view'
import { onBeforeUnmount, onMounted, useId, useTemplateRef, watch } from 'vue'
import { adoptText, codeState } from '../../editor/code-editor.ts'
import KeyboardHint from '../../editor/KeyboardHint.vue'
import { STARTER } from './rule.ts'

const text = defineModel<string>({ required: true })
const emit = defineEmits<{ run: [] }>()

const help = useId()
const parent = useTemplateRef<HTMLElement>('parent')
let view: EditorView | undefined

function run(): boolean {
  emit('run')
  return true
}
function typed(written: string): void {
  text.value = written
}

onMounted(() => {
  if (parent.value === null) return
  const keys = keymap.of([{ key: 'Mod-Enter', run }])
  const state = codeState({ text: text.value, label: 'Your rule', describedBy: help, typed, save: run }, keys)
  view = new EditorView({ state, parent: parent.value })
})
watch(text, (written) => view && adoptText(view, written, 'reader'))
onBeforeUnmount(() => view?.destroy())
</script>

<template>
  <div ref="parent" class="office-editor" @keydown.stop>
    <pre class="office-listing">{{ STARTER }}</pre>
    <KeyboardHint :id="help">Control and Enter runs your code.</KeyboardHint>
  </div>
</template>
