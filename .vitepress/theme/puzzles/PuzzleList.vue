<script setup lang="ts">
/** The list at the top of the puzzles' page, with a mark for each one that the reader has solved. */
import { withBase } from 'vitepress'
import { CATALOG } from './catalog.ts'
import { useSolved } from './solved.ts'

const solved = useSolved()
</script>

<template>
  <ol class="puzzle-list">
    <li v-for="{ id, title } in CATALOG" :key="id">
      <a :href="withBase(`/puzzles.html#${id}`)">{{ title }}</a> <span v-if="solved.has(id)" class="puzzle-list-mark">✓ solved</span>
    </li>
  </ol>
</template>

<style>
.puzzle-list {
  columns: 17rem;
}
.puzzle-list li {
  margin-block: 0 0.3em;
  break-inside: avoid;
}
.puzzle-list-mark {
  color: var(--passed);
  font: 0.8em var(--sans);
  white-space: nowrap;
}
</style>
