<script setup lang="ts">
/** The space-time diagram, as a scrolling list in which only the visible rows exist. */
import { computed, onMounted, ref, useId, useTemplateRef, watch } from 'vue'
import { useScreen } from '../figures/screen.ts'
import { formatTime } from './describe-event.ts'
import { lanesOf, pictureOf, ROW_PX } from './picture.ts'
import type { Row } from './rows.ts'
import type { Run } from './run.ts'

const { run, rows, position } = defineProps<{ run: Run; rows: readonly Row[]; position: number }>()
const emit = defineEmits<{ go: [row: Row] }>()

/** The list scrolls when the selected row comes this close to its edge. */
const MARGIN_PX = 3 * ROW_PX

const id = useId()
const list = useTemplateRef<HTMLElement>('list')
const { width } = useScreen(list)
/** The observed width arrives after the first paint, which would move the labels. */
const mountedWidth = ref(0)
const first = ref(0)
const count = ref(24)
const lanes = computed(() => lanesOf(run, rows, width.value || mountedWidth.value || 340))
const picture = computed(() => pictureOf(run, rows, lanes.value, first.value, count.value))
const current = computed(() => rows[position])

function measure(): void {
  if (list.value === null) return
  first.value = Math.max(0, Math.floor(list.value.scrollTop / ROW_PX))
  count.value = Math.ceil(list.value.clientHeight / ROW_PX) + 1
}

function reveal(): void {
  if (list.value === null) return
  const { scrollTop, clientHeight } = list.value
  const top = position * ROW_PX
  const nearest = Math.min(Math.max(scrollTop, top + ROW_PX + MARGIN_PX - clientHeight), top - MARGIN_PX)
  list.value.scrollTop =
    Math.abs(nearest - scrollTop) > MARGIN_PX ? top - Math.floor(clientHeight / ROW_PX / 3) * ROW_PX : nearest
  measure()
}

onMounted(() => {
  mountedWidth.value = list.value?.clientWidth ?? 0
  reveal()
})
watch(() => [position, rows, width.value], reveal, { flush: 'post' })
defineExpose({ focus: () => list.value?.focus({ preventScroll: true }) })
</script>

<template>
  <div class="replay-diagram">
    <div class="replay-lanes" :class="{ 'is-crowded': lanes.isCrowded }" aria-hidden="true">
      <span v-for="{ title, x } in lanes.titles" :key="title" :title="title" :style="{ left: `${x}px` }">{{ title }}</span>
    </div>
    <div
      ref="list" :data-replay-measured="Boolean(width || mountedWidth)" class="replay-list" role="listbox" aria-label="Events" tabindex="0"
      :aria-activedescendant="picture.rows.some(({ row }) => row === current) ? `${id}-${position}` : undefined" @scroll.passive="measure"
    >
      <div :style="{ height: `${rows.length * ROW_PX}px` }">
        <svg :style="{ top: `${first * ROW_PX}px`, height: `${picture.rows.length * ROW_PX}px` }" aria-hidden="true">
          <marker :id="`${id}-head`" markerUnits="userSpaceOnUse" markerWidth="9" markerHeight="8" refX="12" refY="4" orient="auto"><path d="M0 0L9 4L0 8z" /></marker>
          <path v-for="{ title, x } in lanes.titles" :key="title" class="replay-lane" :d="`M${x} 0V${count * ROW_PX}`" />
          <path v-for="(span, nth) in picture.spans" :key="nth" :class="`replay-span is-${span.kind}`" :d="span.path" />
          <path
            v-for="{ from, to, path } in picture.arrows" :key="`${from?.index} ${to?.index}`" class="replay-arrow" :d="path"
            :class="{ 'is-lit': from === current || to === current, 'is-lost': to?.event.kind === 'lose', 'is-open': !to }"
            :marker-end="to?.event.kind === 'lose' ? undefined : `url(#${id}-head)`"
          />
        </svg>
        <div
          v-for="{ row, position: at, x, label, box } in picture.rows" :id="`${id}-${at}`" :key="row.index" role="option"
          class="replay-row" :class="[`is-${row.role}`, `is-${row.event.kind}`, { 'is-cited': row.event.cited }]" :style="{ top: `${at * ROW_PX}px` }"
          :title="row.sentence" :aria-selected="at === position" :aria-posinset="at + 1" :aria-setsize="rows.length" @click="emit('go', row)"
        >
          <span v-if="at === first || rows[at - 1]?.event.atMs !== row.event.atMs" class="replay-moment">{{ formatTime(row.event.atMs) }}</span>
          <span class="visually-hidden">{{ row.host }}</span>
          <i v-if="x !== undefined" :style="{ left: `${x}px` }" />
          <span class="replay-label" :style="{ left: `${box.left}px`, width: `${box.width}px`, textAlign: box.isBefore ? 'right' : 'left' }"><span>{{ label }}</span></span>
        </div>
      </div>
    </div>
  </div>
</template>

<style src="./diagram.css"></style>
