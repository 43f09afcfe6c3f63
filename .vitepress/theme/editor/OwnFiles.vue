<script setup lang="ts">
/**
 * A dialog with the earlier versions of the current file. On a published site it also exports and imports the reader's
 * files.
 */
import { useData } from 'vitepress'
import { defineAsyncComponent, ref } from 'vue'
import type { BookTheme } from '../../navigation.ts'
import { BrowserFiles } from './browser-files.ts'
import type { Comparison } from './comparison.ts'
import type { Draft } from './draft.ts'
import EditorDialog from './EditorDialog.vue'
import type { ReaderFiles } from './files.ts'

const { files, draft } = defineProps<{
  readonly files: ReaderFiles
  /** The file that is shown. */
  readonly draft: Draft
  readonly label: string
}>()
const isOpen = defineModel<boolean>({ required: true })
const emit = defineEmits<{ compare: [other: Comparison] }>()

const EarlierVersions = defineAsyncComponent(() => import('./EarlierVersions.vue'))

const { theme } = useData<BookTheme>()
const input = ref<HTMLInputElement | null>(null)
const status = ref('')

function compare(other: Comparison): void {
  isOpen.value = false
  emit('compare', other)
}

async function perform(work: () => Promise<string>): Promise<void> {
  try {
    status.value = await work()
  } catch (error) {
    status.value = `The action failed: ${error instanceof Error ? error.message : error}.`
  }
}

const save = (storage: BrowserFiles) => perform(async () => (await import('./import-export.ts')).download(storage))

const importChosen = (storage: BrowserFiles) =>
  perform(async () => {
    const chosen = [...(input.value?.files ?? [])]
    if (input.value !== null) input.value.value = ''
    return (await import('./import-export.ts')).importFiles(storage, theme.value, chosen)
  })
</script>

<template>
  <input v-if="files instanceof BrowserFiles" ref="input" type="file" accept=".zip,.ts" multiple hidden aria-label="Files to import" @change="importChosen(files)" />
  <EditorDialog v-if="isOpen" class="editor-own" :label="label" @close="isOpen = false">
    <div v-if="files instanceof BrowserFiles" class="editor-exchange">
      <p>Your code is stored only in this browser.</p>
      <button type="button" class="editor-action is-main" @click="save(files)">Download all</button>
      <button type="button" class="editor-action" @click="input?.click()">Import files</button>
    </div>
    <EarlierVersions v-if="draft.isOpen" :files="files" :draft="draft" @compare="compare" @status="(sentence) => (status = sentence)" />
    <p role="status">{{ status }}</p>
  </EditorDialog>
</template>
