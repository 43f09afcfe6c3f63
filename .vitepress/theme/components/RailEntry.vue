<script setup lang="ts">
/** A page in the table of contents, with the reader's result. The current page also lists its sections. */
import { useData, withBase } from 'vitepress'
import { computed } from 'vue'
import { recordOf } from '../../../chapters/commands/minikv/find-step.ts'
import type { PageEntry } from '../../navigation.ts'
import { pageUrl } from '../book.ts'
import { useLive } from '../live.ts'
import { stepsOn } from '../page-links.ts'
import StateDot from './StateDot.vue'

const { entry, current } = defineProps<{
  readonly entry: PageEntry
  readonly current: PageEntry | undefined
  /** Replace the page's own number and title. */
  readonly number?: number | undefined
  readonly title?: string | undefined
}>()

const { page } = useData()
const live = useLive()
const sections = computed(() => (entry === current ? page.value.headers.filter(({ level }) => level === 2) : []))

/** The results of the page's exercise, challenge or steps. */
const states = computed(() => {
  const key = entry.exercise ?? entry.challenge
  const { progress } = live.state.value
  return key === undefined ? stepsOn(entry).map((step) => recordOf(progress, step)?.state) : [progress[key]?.state]
})
const state = computed(() => {
  if (states.value.includes('failed')) return 'failed'
  return states.value.includes(undefined) ? undefined : states.value[0]
})
</script>

<template>
  <li>
    <a class="rail-entry" :href="withBase(pageUrl(entry.link))" :aria-current="entry === current ? 'page' : undefined">
      <span class="rail-number">{{ number ?? entry.exercise }}</span>
      <span>
        {{ title ?? entry.title }}
        <small v-if="entry.way === 'side'">side path</small>
        <small v-else-if="entry.way === 'read'">optional exercise</small>
      </span>
      <StateDot v-if="states.length > 0 && (live.served || state)" :state="state" />
    </a>
    <ol v-if="sections.length > 1" class="rail-sections">
      <li v-for="section in sections" :key="section.slug"><a :href="`#${section.slug}`">{{ section.title }}</a></li>
    </ol>
  </li>
</template>
