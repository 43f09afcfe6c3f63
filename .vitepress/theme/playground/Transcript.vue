<script setup lang="ts">
/**
 * A list of what has happened so far. It follows its end, and a click on a line's time goes to that moment. Each line
 * states its role, because Chromium otherwise leaves a flex paragraph out of the accessibility tree, and joins the lines.
 */
import { computed, useTemplateRef, watch } from 'vue'
import { usePoliteness } from '../figures/use-commentary.ts'
import { countUpTo } from '../sorted.ts'
import type { Row } from './rows.ts'
import { formatTime } from './timeline.ts'

const props = defineProps<{ rows: readonly Row[]; nowMs: number; name: string; empty: string; hasClock: boolean }>()
const emit = defineEmits<{ go: [atMs: number] }>()

const ROWS_MAX = 200

const politeness = usePoliteness()
const box = useTemplateRef<HTMLElement>('box')
const count = computed(() => countUpTo(props.rows, props.nowMs))
const first = computed(() => Math.max(0, count.value - ROWS_MAX))
const shown = computed(() => props.rows.slice(first.value, count.value))
watch([shown, box], () => box.value?.scrollTo({ top: box.value.scrollHeight }), { flush: 'post' })
</script>

<template>
  <div ref="box" v-memo="[shown, empty, politeness]" class="playground-transcript" role="log" :aria-live="politeness" :aria-label="name" tabindex="0">
    <p v-if="shown.length === 0" role="paragraph" class="is-event">{{ empty }}</p>
    <p v-if="first > 0" role="paragraph" class="is-event">Go back in time to see the {{ first }} earlier lines.</p>
    <p v-for="({ atMs, text, tone, lead, highlight, answeredMs = 0 }, at) in shown" :key="first + at" role="paragraph" :class="[`is-${tone}`, highlight && `is-${highlight}`]">
      <button v-if="hasClock" type="button" class="playground-time" tabindex="-1" title="Go to this moment" @click="emit('go', atMs)">{{ formatTime(atMs) }}</button>
      <span><b v-if="lead">{{ `${lead} ` }}</b>{{ text }}<em v-if="answeredMs > nowMs"> no reply yet</em></span>
    </p>
  </div>
</template>
