<script setup lang="ts">
/** A failure's text, reflowed for the panel. */
import { withBase } from 'vitepress'
import PlaceLinks from './PlaceLinks.vue'
import { blocksOf } from './report-blocks.ts'

defineProps<{ readonly report: string }>()
</script>

<template>
  <div class="minikv-report">
    <template v-for="({ kind, text }, index) in blocksOf(report)" :key="index">
      <pre v-if="kind === 'table'" tabindex="0"><PlaceLinks :text="text" /></pre>
      <p v-else-if="kind === 'lesson'"><a :href="withBase(text)">Read about this rule</a></p>
      <p v-else><PlaceLinks :text="text" /></p>
    </template>
  </div>
</template>
