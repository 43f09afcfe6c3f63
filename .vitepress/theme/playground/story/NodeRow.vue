<script setup lang="ts">
/** A node on the board: its role, its log, and the value that results. */
import { computed } from 'vue'
import type { BoardLayout } from './board-layout.ts'
import type { NodeRow } from './node-rows.ts'

const props = defineProps<{ row: NodeRow; layout: BoardLayout; left: number; watchedKey: string | undefined }>()

const NOTE_CHARACTER_WIDTH = 7

const xOf = (column: number) => props.layout.logX - props.left + column * props.layout.cellWidth
/** A note begins below its place. It moves left if it would leave the row, or if the next note needs the room. */
const notes = computed(() => {
  let limit = (props.layout.rows[0]?.x ?? 0) + (props.layout.rows[0]?.width ?? 0) - props.left
  return props.row.notes
    .toSorted((one, other) => other.column - one.column)
    .map((note) => {
      const x = Math.max(0, Math.min(xOf(note.column), limit - NOTE_CHARACTER_WIDTH * note.text.length - 12))
      limit = x - 4
      return { ...note, style: { left: `${x}px`, '--tip': `${xOf(note.column) - x + 12}px` } }
    })
})
const description = computed(() => {
  const { node, status, fault, cells, remark, value, notes } = props.row
  const stored = value === undefined ? '' : `${props.watchedKey} is ${value ?? 'not set'}`
  const parts = [status, fault, stored, remark, ...cells.map(({ title }) => title), ...notes.map(({ text }) => text)]
  return `Node ${node}: ${parts.filter(Boolean).join('; ')}.`
})
</script>

<template>
  <div class="board-node" :class="row.classes" :data-node="row.node" role="img" :aria-label="description">
    <b class="board-disc" :class="{ 'is-leader': row.isLeader }">
      <svg v-if="row.isLeader" viewBox="-8 -19 16 10"><path d="M-8 -9.5v-7.5l4 3.4l4 -5l4 5l4 -3.4v7.5z" /></svg>
      <svg v-if="row.isDown" class="board-cross" viewBox="-16 -16 32 32"><path d="M-14 -14l8 8m12 12l8 8M14 -14l-8 8m-12 12l-8 8" /></svg>
      {{ row.node }}
    </b>
    <div class="board-status" :style="{ left: `${xOf(0)}px` }">
      <span v-if="row.status" :class="{ 'is-leader': row.isLeader }">{{ row.status }}</span>
      <b v-if="row.fault" :key="row.fault">{{ row.fault }}</b>
    </div>
    <em v-if="row.remark" class="board-remark" :style="{ left: `${xOf(0)}px` }">{{ row.remark }}</em>
    <div
      v-for="{ column, span, heading, text, title, classes } in row.cells" :key="title.split(',', 1)[0]" class="board-entry" :class="classes" :title="title"
      :style="{ left: `${xOf(column)}px`, width: `${span * layout.cellWidth - 3}px` }"
    ><small>{{ heading }}</small><span v-if="text">{{ text }}</span></div>
    <div v-if="row.value !== undefined" class="board-value">
      <template v-if="row.value !== null"><span>{{ watchedKey }} =</span><b :key="row.value" :class="{ 'is-long': row.value.length > 2 }">{{ row.value }}</b></template>
      <em v-else>{{ watchedKey }} is not set</em>
    </div>
    <span v-for="{ text, index, isWrong, style } in notes" :key="text" class="board-note" :class="{ 'is-wrong': isWrong, 'has-tip': index !== undefined }" :style="style">{{ text }}</span>
  </div>
</template>

<style src="./node-row.css"></style>
