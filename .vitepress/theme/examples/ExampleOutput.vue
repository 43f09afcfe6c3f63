<script setup lang="ts">
/** The output of an example's latest run, with the lines that differ marked. Before a run, it is the page's transcript. */

import { computed, ref } from 'vue'
import { outputBlock } from '../../markdown/program-output.ts'
import { listOf } from '../list-of.ts'
import { compareLines, excerptsOf, hasLostFewLines, summarize } from './compare-output.ts'
import type { ExampleEntry } from './example-assets.ts'
import type { Placement } from './placement.ts'
import type { RunResult } from './use-example-run.ts'

const { placement, entry, result, isRunning, isStale } = defineProps<{
  readonly placement: Placement
  readonly entry: ExampleEntry
  readonly result: RunResult | undefined
  readonly isRunning: boolean
  /** Whether the code has changed since this output. */
  readonly isStale: boolean
}>()
const emit = defineEmits<{ goTo: [file: string, line: number]; runOurs: [] }>()

const showsWhole = ref(false)
const wantsOriginal = ref<boolean>()

const nameOf = (path: string) => path.slice(path.lastIndexOf('/') + 1)
const output = computed(() => result?.output ?? (placement.replaces && entry.output) ?? '')
const original = computed(() => entry.output ?? output.value)
const excerpts = computed(() => excerptsOf(original.value, output.value, placement))
const rows = computed(() => {
  if (excerpts.value === undefined || showsWhole.value) return compareLines(original.value, output.value)
  return compareLines(...excerpts.value)
})
const problem = computed(() => (isRunning || (isStale && result?.problem?.isUnwritten) ? undefined : result?.problem))
const showsOriginal = computed({
  get: () => wantsOriginal.value ?? (result?.problem === undefined && hasLostFewLines(rows.value)),
  set(isWanted) {
    wantsOriginal.value = isWanted
  },
})
const canCompare = computed(() => output.value !== '' && rows.value.some(({ mark }) => mark === 'del'))

/** `outputBlock` escapes the output. */
const html = computed(() => {
  const shown = rows.value.filter(({ mark }) => mark !== 'del' || showsOriginal.value)
  const marks = shown.map(({ mark }) => mark)
  const ofRun = isStale ? 'output from before your edit' : 'output of your run'
  const caption = result === undefined ? 'original output' : ofRun
  return outputBlock(shown.map(({ text }) => text).join('\n'), caption, marks)
})

const status = computed(() => {
  if (isRunning) return 'Running…'
  if (isStale) return 'Press Run to see what your edit does.'
  if (result === undefined) return 'Change the code, and press Run.'
  const summary = entry.output === undefined && output.value !== '' ? '' : summarize(rows.value)
  return `${whoseCode(result)} ${result.problem === undefined ? summary : ''}`.trim()
})

function whoseCode({ solutions, problem }: RunResult): string {
  if (placement.exercises === undefined) return ''
  if (solutions === undefined) return 'Ran with our solution.'
  if (solutions.length > 0) return `Ran with your ${listOf(solutions.map(nameOf))}.`
  return problem === undefined ? 'The program imports none of your files yet.' : ''
}
</script>

<template>
  <div class="example-output" :class="{ 'is-running': isRunning }">
    <div role="status">
      <p v-if="status" class="example-status">{{ status }}</p>
      <div v-if="problem" class="example-problem" :class="{ 'is-unwritten': problem.isUnwritten }">
        <template v-if="problem.place">
          <button v-if="entry.files.includes(problem.place.file)" type="button" @click="emit('goTo', problem.place.file, problem.place.line)">{{ nameOf(problem.place.file) }}, line {{ problem.place.line }}</button>
          <strong v-else>{{ nameOf(problem.place.file) }}, line {{ problem.place.line }}</strong>
        </template>
        <p>{{ problem.message }}</p>
        <button v-if="problem.isUnwritten" type="button" @click="emit('runOurs')">Run with our solution</button>
      </div>
    </div>
    <div v-if="output" v-html="html"></div>
    <div class="example-views">
      <label v-if="canCompare"><input v-model="showsOriginal" type="checkbox"> Show the original lines</label>
      <label v-if="excerpts"><input v-model="showsWhole" type="checkbox"> Show the whole output</label>
    </div>
  </div>
</template>
