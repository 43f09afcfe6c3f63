<script setup lang="ts">
/** The figure of the replay page: opens a saved run or a file. If no run is given, it shows an example. */
import { onMounted, ref, shallowRef, useTemplateRef } from 'vue'
import type { ReplayEntry } from '../../dev-server/replay-address.ts'
import { useLive } from '../live.ts'
import exampleText from './golden/example.jsonl?raw'
import { useLoader } from './loader.ts'
import { isFromPage } from './page-runs.ts'
import ReplayViewer from './ReplayViewer.vue'
import { openShortRun } from './run.ts'
import { fetchRun, listRuns, readFile } from './source.ts'

const { served } = useLive()
const example = openShortRun('An example', exampleText)
const { run, trouble, reading, load } = useLoader()
const runs = shallowRef<readonly ReplayEntry[]>([])
const isOver = ref(false)
const viewer = useTemplateRef<{ focus(): void }>('viewer')
const picker = useTemplateRef<HTMLInputElement>('picker')

function showRun(name: string): void {
  const file = name.endsWith('.jsonl') ? name : `${name}.jsonl`
  void load(file, fetchRun(file))
}

function showFile(file: File | undefined): void {
  if (file !== undefined) void load(file.name, readFile(file)).then(() => viewer.value?.focus())
}

function onFile(): void {
  if (picker.value === null) return
  showFile(picker.value.files?.[0])
  picker.value.value = '' // so that the same file can be opened again after it has changed
}

function onDrop({ dataTransfer }: DragEvent): void {
  isOver.value = false
  showFile(dataTransfer?.files[0])
}

function onChoose({ target }: Event): void {
  if (target instanceof HTMLSelectElement && target.value !== '') showRun(target.value)
}

async function lookForRuns(): Promise<void> {
  if (served) runs.value = await listRuns()
}

onMounted(() => {
  void lookForRuns()
  if (picker.value?.files?.length) return onFile() // chosen before the page's script had loaded
  const wanted = new URLSearchParams(location.search).get('run')
  if (wanted === null) return
  if (served || isFromPage(wanted)) showRun(wanted)
  else {
    trouble.value =
      `This site can’t read your saved runs. Open .data/replays/${wanted}.jsonl here, ` +
      'or read the book with npm start.'
  }
})
</script>

<template>
  <div
    class="replay" :class="{ 'is-over': isOver }" @dragover.prevent="isOver = true" @dragleave="isOver = false" @drop.prevent="onDrop"
  >
    <ReplayViewer ref="viewer" :run="run ?? example" :title="(run ?? example).name">
      <div class="replay-sources">
        <label v-if="served" class="replay-runs">
          <span class="visually-hidden">Runs of failed checks</span>
          <select :disabled="runs.length === 0" @change="onChoose" @focus="lookForRuns">
            <option value="">{{ runs.length === 0 ? 'no saved runs yet' : 'runs of failed checks' }}</option>
            <option v-for="entry in runs" :key="entry.name" :value="entry.name">{{ entry.name.replace(/\.jsonl$/, '') }}</option>
          </select>
        </label>
        <label class="replay-file"><input ref="picker" type="file" accept=".jsonl" aria-label="Open a file" @change="onFile"><span aria-hidden="true">Open a file</span></label>
        <span class="replay-drop">or drop one here</span>
        <span v-if="reading !== undefined" role="status" class="replay-reading">Reading, {{ Math.round(reading * 100) }} %</span>
      </div>
      <p v-if="trouble" class="figure-trouble" role="alert">{{ trouble }}</p>
    </ReplayViewer>
  </div>
</template>
