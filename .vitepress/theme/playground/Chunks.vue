<script setup lang="ts">
/** The chunks in which a server got the latest commands. */
import { computed, useTemplateRef, watch } from 'vue'
import type { Run } from '#minikv-checks/playground/protocol'
import { plural } from '../plural.ts'
import { countUpTo } from '../sorted.ts'
import Bytes from './Bytes.vue'

const props = defineProps<{ run: Run; nowMs: number }>()

const CHUNKS_MAX = 40

const count = computed(() => countUpTo(props.run.chunks, props.nowMs))
const first = computed(() => Math.max(0, count.value - CHUNKS_MAX))
const shown = computed(() => props.run.chunks.slice(first.value, count.value))
const box = useTemplateRef<HTMLElement>('box')
watch([shown, box], () => box.value?.scrollTo({ top: box.value.scrollHeight }), { flush: 'post' })
</script>

<template>
  <div ref="box" v-memo="[shown]" class="playground-files playground-chunks" role="group" aria-label="The chunks that the server has read" tabindex="0">
    <p v-if="shown.length === 0">The server has read nothing yet.</p>
    <div v-for="({ bytes, size }, at) in shown" :key="first + at">
      <p><b>{{ first + at + 1 }}</b> {{ plural(size, 'byte') }}</p>
      <Bytes :bytes="bytes" :name="`Chunk ${first + at + 1}`" />
    </div>
  </div>
  <p class="playground-key">Each box is one chunk: the bytes that the server got in one read from its socket.</p>
</template>
