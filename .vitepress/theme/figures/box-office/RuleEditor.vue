<script setup lang="ts">
/** The book's editor, for the rule. Until it has loaded, and without scripts, a listing of the starter takes its place. */
import { EditorView } from '@codemirror/view'
import { onBeforeUnmount, onMounted, useId, useTemplateRef, watch } from 'vue'
import { adoptText, codeState } from '../../editor/code-editor.ts'
import KeyboardHint from '../../editor/KeyboardHint.vue'
import { runKeys } from '../../editor/run-keys.ts'
import { STARTER } from './rule.ts'

const text = defineModel<string>({ required: true })
const emit = defineEmits<{ run: [] }>()

const help = useId()
const parent = useTemplateRef<HTMLElement>('parent')
let view: EditorView | undefined

function run(): void {
  emit('run')
}
function typed(written: string): void {
  text.value = written
}

onMounted(() => {
  if (parent.value === null) return
  const state = codeState({ text: text.value, label: 'Your rule', describedBy: help, typed, save: run }, runKeys(run))
  view = new EditorView({ state, parent: parent.value })
})
watch(text, (written) => view && adoptText(view, written, 'reader'))
onBeforeUnmount(() => view?.destroy())
</script>

<template>
  <div ref="parent" class="office-editor" @keydown.stop>
    <pre class="office-listing">{{ STARTER }}</pre>
    <KeyboardHint :id="help">Enter with Control or Command runs your code.</KeyboardHint>
  </div>
</template>
