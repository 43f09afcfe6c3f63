<script setup lang="ts">
/** The links to the previous page, the next page, the short path's next step, a stage's exercises, and side paths. */
import { withBase } from 'vitepress'
import { computed } from 'vue'
import { type PageContext, pageUrl } from '../book.ts'
import { isStage, nextOnShortPath } from '../page-links.ts'

const { place } = defineProps<{ readonly place: PageContext }>()
const short = computed(() => nextOnShortPath(place.order, place.page))
const opening = computed(() => (isStage(place.page) ? place.chapter?.pages[0] : undefined))
</script>

<template>
  <nav class="page-footer" aria-label="Next and previous page">
    <a v-if="place.previous" class="previous" rel="prev" :href="withBase(pageUrl(place.previous.link))">
      <span class="label">Previous</span>
      <span>{{ place.previous.exercise }} {{ place.previous.title }}</span>
    </a>
    <div class="onward">
      <a v-if="place.next" class="next" rel="next" :href="withBase(pageUrl(place.next.link))">
        <span class="label">Next</span>
        <span>{{ place.next.exercise }} {{ place.next.title }}</span>
      </a>
      <a v-if="short" class="short" :href="withBase(pageUrl(short.link))">
        <span class="label">Next on the short path</span>
        <span>{{ short.exercise }} {{ short.title }}</span>
      </a>
      <a v-if="opening && opening !== place.next" class="deeper" :href="withBase(pageUrl(opening.link))">
        <span class="label">Optional</span>
        <span>The exercises of chapter {{ place.chapter?.number }}</span>
      </a>
      <a v-for="entry in place.aside" :key="entry.link" class="aside" :href="withBase(pageUrl(entry.link))">
        <span class="label">Optional side path</span>
        <span>{{ entry.exercise }} {{ entry.title }}</span>
      </a>
    </div>
  </nav>
</template>
