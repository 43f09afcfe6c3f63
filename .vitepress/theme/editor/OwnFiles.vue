<script setup lang="ts">
/**
 * A menu with the earlier versions of the current file. On a published site it also exports and imports the reader's
 * files.
 */
import { useData } from 'vitepress'
import { defineAsyncComponent, ref } from 'vue'
import type { BookTheme } from '../../navigation.ts'
import { BrowserFiles } from './browser-files.ts'
import type { Comparison } from './comparison.ts'
import type { Draft } from './draft.ts'
import type { ReaderFiles } from './files.ts'
import { useOutsideClick } from './use-outside-click.ts'

const { files, draft } = defineProps<{
  readonly files: ReaderFiles
  /** The file that is shown. */
  readonly draft: Draft
}>()
const emit = defineEmits<{ compare: [other: Comparison] }>()

const EarlierVersions = defineAsyncComponent(() => import('./EarlierVersions.vue'))

const { theme } = useData<BookTheme>()
const input = ref<HTMLInputElement | null>(null)
const menu = ref<HTMLDetailsElement | null>(null)
const status = ref('')
const isOpen = ref(false)
useOutsideClick(menu, () => menu.value?.removeAttribute('open'))

function close(): void {
  menu.value?.removeAttribute('open')
  menu.value?.querySelector('summary')?.focus()
}

function compare(other: Comparison): void {
  close()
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
  <details ref="menu" class="editor-own" @keydown.esc="close" @toggle="isOpen = menu?.open === true">
    <summary class="editor-action">{{ files instanceof BrowserFiles ? 'Your files' : 'Earlier versions' }}</summary>
    <div>
      <div v-if="files instanceof BrowserFiles" class="editor-exchange">
        <p>Your code is stored only in this browser.</p>
        <button type="button" class="editor-action is-main" @click="save(files)">Download all</button>
        <button type="button" class="editor-action" @click="input?.click()">Import files</button>
        <input ref="input" type="file" accept=".zip,.ts" multiple hidden aria-label="Files to import" @change="importChosen(files)" />
      </div>
      <EarlierVersions v-if="isOpen && draft.isOpen" :files="files" :draft="draft" @compare="compare" @status="(sentence) => (status = sentence)" />
      <p role="status">{{ status }}</p>
    </div>
  </details>
</template>
