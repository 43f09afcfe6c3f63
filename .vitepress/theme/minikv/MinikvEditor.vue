<script setup lang="ts">
/** Opens the editor on the reader's files of minikv. The given files open read-only. */
import { computed, onBeforeUnmount, ref, useTemplateRef, watch } from 'vue'
import { inFormatOf } from '../../../chapters/commands/minikv/versions/reformat.ts'
import type { CoreState } from '../../dev-server/minikv-state.ts'
import type { StubFile } from '../../stub-files.ts'
import { diskFiles } from '../editor/disk-files.ts'
import type { Draft } from '../editor/draft.ts'
import Editor from '../editor/Editor.vue'
import EditorDialog from '../editor/EditorDialog.vue'
import style from '../editor/editor.css?inline'
import type { ReaderFiles } from '../editor/files.ts'
import MenuItem from '../editor/MenuItem.vue'
import { MINIKV, type SourcePosition } from '../editor/source-files.ts'
import { FOLDER, useMinikv } from './use-minikv.ts'

const { core } = defineProps<{ readonly core: CoreState; readonly requested: SourcePosition | undefined }>()
const emit = defineEmits<(event: 'open', target: SourcePosition) => void>()

const minikv = useMinikv()
const editor = useTemplateRef<InstanceType<typeof Editor>>('editor')
const given = computed(() => Object.keys(core.fingerprints).filter((name) => !core.own.includes(name)))
const groups = computed(() =>
  Object.entries({ 'Your files': core.own.toSorted(), 'Given, read-only': ['CONTRACTS.md', ...given.value] }),
)
/** TypeScript loads the given files once, so the editor opens again when one of them changes. */
const editorKey = computed(() => [...core.own, ...given.value.map((name) => core.fingerprints[name])].join())

const stubs = computed(() =>
  core.own.map((file): StubFile => {
    const current = core.tasks.find((each) => each.file === file)
    const task = current && { checkpoint: core.checkpoint, name: current.name }
    return { path: FOLDER + file, reference: '', text: current?.startText ?? '', parts: [], task }
  }),
)

const files: ReaderFiles = {
  ...diskFiles,
  onBackedUp(backup, text) {
    minikv.rescued.value = { step: core.checkpoint, backup, text }
  },
  watch: (_exercise, changed) =>
    watch(
      () => core.fingerprints,
      (now, before) => {
        for (const name of core.own) if (now[name] !== before[name]) changed(FOLDER + name)
      },
    ),
}

let drafts: readonly Draft[] = []
function settled(all: readonly Draft[]): void {
  drafts = all
  const { rescued } = minikv
  if (all.some(({ text, saveState }) => saveState.kind === 'saved' && text === rescued.value?.text))
    rescued.value = undefined
}
async function saveEdits(): Promise<string | undefined> {
  await Promise.all(drafts.map((draft) => draft.save()))
  return drafts.find(({ isOpen, isStored }) => isOpen && !isStored)?.path
}
minikv.saveEdits = saveEdits
onBeforeUnmount(() => {
  if (minikv.saveEdits === saveEdits) minikv.saveEdits = undefined
})

/** Compares the file that is shown with ours. Rejects with a message for the reader. */
async function compareWithOurs(): Promise<void> {
  const draft = editor.value?.draft()
  if (draft === undefined) return
  const text = await minikv.fetchOurs(core.checkpoint, draft.path.slice(FOLDER.length))
  if (editor.value?.draft() === draft) editor.value.compare({ name: 'ours', text: inFormatOf(draft.text, text) })
}

/** Shows a file, and runs a command that replaces it, as one step of the undo history. */
async function replaceBy(file: string, command: () => Promise<void>): Promise<void> {
  await editor.value?.focusFile(FOLDER + file)
  const draft = editor.value?.draft()
  await (draft === undefined ? command() : draft.replaceBy(command))
}

const shownFile = () => editor.value?.draft()?.path.slice(FOLDER.length)

defineExpose({ compareWithOurs, replaceBy, shownFile })

const isChoosingFile = ref(false)
function openFile(name: string): void {
  isChoosingFile.value = false
  emit('open', { path: FOLDER + name, line: 1 })
}
</script>

<template>
  <component :is="'style'">{{ style }}</component>
  <Editor ref="editor" :key="editorKey" :exercise="MINIKV" :files="files" :stubs="stubs" :requested="requested" :settled="settled" :tab-count="Math.max(1, core.tasks.length)">
    <template #menu>
      <MenuItem @choose="isChoosingFile = true">Open a file</MenuItem>
      <slot></slot>
    </template>
    <EditorDialog v-if="isChoosingFile" class="minikv-files" label="Open a file" @close="isChoosingFile = false">
      <div v-for="[title, names] in groups" :key="title" role="group" :aria-label="title">
        <strong>{{ title }}</strong>
        <button v-for="name in names" :key="name" type="button" class="editor-action" @click="openFile(name)">{{ name }}</button>
      </div>
    </EditorDialog>
  </Editor>
</template>
