<script setup lang="ts">
/** Links to the chapters' design notes, by title. */
import { useData, withBase } from 'vitepress'
import type { BookTheme } from '../../navigation.ts'

const { theme } = useData<BookTheme>()
</script>

<template>
  <ol class="design-notes">
    <template v-for="{ number, designNote } in theme.chapters" :key="number">
      <li v-if="designNote" :value="number"><a :href="withBase(designNote.url)">{{ designNote.title }}</a></li>
    </template>
  </ol>
</template>
