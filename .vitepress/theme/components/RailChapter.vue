<script setup lang="ts">
/** A chapter in the table of contents. The current chapter lists its pages, except for its stage, which is in the route. */
import { withBase } from 'vitepress'
import { computed } from 'vue'
import type { ChapterEntry } from '../../navigation.ts'
import { type PageContext, pageUrl } from '../book.ts'
import { isStage } from '../page-links.ts'
import RailEntry from './RailEntry.vue'

const { chapter, place } = defineProps<{ readonly chapter: ChapterEntry; readonly place: PageContext }>()

const isHere = computed(() => chapter === place.chapter && !isStage(place.page))
const pages = computed(() => chapter.pages.filter((entry) => !isStage(entry)))
</script>

<template>
  <li :class="{ here: isHere }">
    <a v-if="pages[0]" class="rail-entry" :href="withBase(pageUrl(pages[0].link))">
      <span class="rail-number">{{ chapter.number }}</span>{{ chapter.title }}
    </a>
    <ol v-if="isHere" class="rail-pages">
      <RailEntry v-for="(entry, index) in pages" :key="entry.link" :entry :current="place.page" :title="index === 0 ? 'Overview' : undefined" />
      <li v-if="chapter.designNote">
        <a class="rail-entry" :href="withBase(chapter.designNote.url)">
          <span class="rail-number"></span>
          <span>{{ chapter.designNote.title }} <small>design note</small></span>
        </a>
      </li>
    </ol>
  </li>
</template>
