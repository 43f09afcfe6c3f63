<script setup lang="ts">
/** Shows a replay over the page. It stays mounted when it is closed, and reopens where the reader left it. */
import { nextTick, onMounted, useTemplateRef, watch } from 'vue'
import type { ReplayRequest } from './link.ts'
import { useLoader } from './loader.ts'
import ReplayViewer from './ReplayViewer.vue'
import { fetchRun } from './source.ts'
import { useHistoryEntry } from './use-history-entry.ts'

const { request } = defineProps<{ request: ReplayRequest }>()

const { run, trouble, reading, load } = useLoader()
const dialog = useTemplateRef<HTMLDialogElement>('dialog')
const viewer = useTemplateRef<{ focus(): void }>('viewer')
const historyEntry = useHistoryEntry(() => dialog.value?.close())

async function open(): Promise<void> {
  dialog.value?.showModal()
  historyEntry.add()
  await load(request.run, fetchRun(`${request.run}.jsonl`))
  await nextTick()
  viewer.value?.focus()
}

onMounted(open)
watch(() => request, open)
</script>

<template>
  <dialog ref="dialog" class="replay replay-dialog" aria-label="Replay" @close="dialog?.open || historyEntry.remove()">
    <button type="button" class="replay-close" title="Close (Esc)" @click="dialog?.close()">Back to the code</button>
    <p v-if="trouble" role="alert">{{ trouble }}</p>
    <p v-else-if="reading !== undefined" role="status">Reading, {{ Math.round(reading * 100) }} %</p>
    <ReplayViewer v-if="run" v-show="!trouble && reading === undefined" ref="viewer" :run="run" :title="run.check ?? run.name" />
  </dialog>
</template>
