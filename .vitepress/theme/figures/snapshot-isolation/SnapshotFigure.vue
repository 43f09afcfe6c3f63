<script setup lang="ts">
/** The versions of two keys, and two transactions whose steps the reader interleaves. */
import { computed } from 'vue'
import { type DisplayedRun, useRun } from '../reader-code/use-run.ts'
import Stage, { type Key } from '../Stage.vue'
import { captionOf } from './caption.ts'
import openings from './golden/openings.json'
import { type Attempt, runSnapshot, type SnapshotRun, type SnapshotSetup } from './run.ts'
import { SITUATIONS, type SituationName } from './situations.ts'

const { situation = 'read-skew' } = defineProps<{ situation?: keyof typeof openings }>()
const recorded = openings[situation] as DisplayedRun<SnapshotSetup, SnapshotRun> // JSON has no literal types
const { setup, shown, trouble, show } = useRun('snapshot', recorded, runSnapshot)

/** The keys are created at 2. With a retry, the last commit is at 7, and its version needs room for a label. */
const TIMESTAMPS = [2, 3, 4, 5, 6, 7, 8]
const END_TS = 9
const percent = (timestamps: number) => `${(100 * timestamps) / TIMESTAMPS.length}%`
const leftOf = (timestamp: number) => percent(timestamp - END_TS + TIMESTAMPS.length)

const rows = computed(() =>
  shown.value.run.keys.map(({ key, versions }) => ({
    key,
    bars: versions.map(({ value, commitTs }, index) => ({
      text: `${value}@${commitTs}`,
      style: { left: leftOf(commitTs), width: percent((versions[index + 1]?.commitTs ?? END_TS) - commitTs) },
    })),
  })),
)
const description = computed(() =>
  rows.value
    .map(({ key, bars }) => `Key ${key} has the versions ${bars.map(({ text }) => text).join(', ')}.`)
    .join(' '),
)
const nextOf = ({ steps }: Attempt) => steps.findIndex(({ result }) => result === null)

function step(index: number): void {
  if (shown.value.run.attempts[index]?.state === 'committed') return
  show({ ...setup.value, order: [...setup.value.order, index] })
}
const back = () => show({ ...setup.value, order: setup.value.order.slice(0, -1) })
const startOver = (changes: Partial<SnapshotSetup> = {}) => show({ ...setup.value, ...changes, order: [] })
const choose = (name: SituationName) => startOver({ situation: name, forUpdate: false })

const keys: readonly Key[] = [
  { key: '1', name: '1', does: 'step the left transaction', press: () => step(0) },
  { key: '2', name: '2', does: 'step the right transaction', press: () => step(1) },
  { key: 'ArrowLeft', name: '←', does: 'go back', press: back },
  { key: 'r', name: 'R', does: 'start over', press: () => startOver() },
]
</script>

<template>
  <Stage
    class="snapshot" :title="situation === 'write-skew' ? 'Two ushers go home' : 'Two transactions, step by step'"
    :sentence="captionOf(shown.setup, shown.run)" :moving="false" :keys="keys" :trouble="trouble"
  >
    <template v-if="situation !== 'write-skew'" #situations>
      <div class="figure-situations" role="group" aria-label="Anomaly to attempt">
        <button v-for="({ label }, name) in SITUATIONS" :key="name" type="button" :aria-pressed="name === setup.situation" @click="choose(name)">{{ label }}</button>
      </div>
    </template>
    <div class="snapshot-versions" role="img" :aria-label="description">
      <div class="snapshot-axis"><b>ts</b><span v-for="timestamp in TIMESTAMPS" :key="timestamp" :style="{ left: leftOf(timestamp) }">{{ timestamp }}</span></div>
      <div v-for="{ key, bars } in rows" :key="key" class="snapshot-key">
        <b>{{ key }}</b>
        <div v-for="{ text, style } in bars" :key="text" class="snapshot-version" :style="style"><span>{{ text }}</span></div>
      </div>
      <template v-for="({ name, startTs }, index) in shown.run.attempts" :key="name">
        <div v-if="startTs !== null" class="snapshot-line" :class="`snapshot-of-${index}`" :style="{ left: leftOf(startTs) }"><span>{{ name }}</span></div>
      </template>
    </div>
    <div class="snapshot-transactions">
      <div v-for="(attempt, index) in shown.run.attempts" :key="index" class="snapshot-transaction" :class="`snapshot-of-${index}`">
        <b>{{ attempt.name }}{{ attempt.conflict !== null && attempt.state !== 'aborted' ? ', second attempt' : '' }}</b>
        <ol>
          <li v-for="({ label, result }, at) in attempt.steps" :key="at" :class="{ 'is-taken': result !== null, 'is-aborted': result === 'aborted' }" :aria-current="at === nextOf(attempt) ? 'step' : undefined">
            <span>{{ label }}</span> <b>{{ result }}</b>
          </li>
        </ol>
        <button type="button" class="is-primary" :aria-disabled="attempt.state === 'committed'" data-next-step @click="step(index)">
          {{ attempt.state === 'aborted' ? 'Retry' : 'Step' }} {{ attempt.name }}
        </button>
      </div>
    </div>
    <template #controls>
      <div class="figure-actions">
        <button type="button" :aria-disabled="setup.order.length === 0" @click="back">Back</button>
        <button type="button" @click="startOver()">Start over</button>
        <label v-if="setup.situation === 'write-skew'"><input type="checkbox" :checked="setup.forUpdate" @change="startOver({ forUpdate: !setup.forUpdate })" /> read for update</label>
      </div>
    </template>
  </Stage>
</template>

<style src="./snapshot.css"></style>
