<script setup lang="ts">
/** The table of contents at the side: the chapters, the current chapter's pages, and the current page's sections. */
import { useData, withBase } from 'vitepress'
import { computed } from 'vue'
import type { BookTheme } from '../../navigation.ts'
import { pageUrl, usePageContext } from '../book.ts'
import { useLive } from '../live.ts'
import StateDot from './StateDot.vue'

defineProps<{ readonly open: boolean }>()
const emit = defineEmits<(event: 'close') => void>()

const { page, theme } = useData<BookTheme>()
const place = usePageContext()
const live = useLive()
const sections = computed(() => page.value.headers.filter((header) => header.level === 2))

/** Outside the handbook, only its index is listed. */
const handbookEntries = computed(() => {
  const { handbook, isInHandbook } = place.value
  return isInHandbook ? handbook : handbook.slice(0, 1)
})
const hasSidePaths = computed(() => place.value.chapter?.pages.some(({ way }) => way === 'side'))

const stateOf = (exercise: string | undefined) =>
  exercise === undefined ? undefined : live.state.value.progress[exercise]?.state

/** Closes the drawer after a click on a link, because on a small screen it would cover a section of the same page. */
function closeAfterLink({ target }: MouseEvent): void {
  if (target instanceof Element && target.closest('a') !== null) emit('close')
}
</script>

<template>
  <div v-if="open" class="rail-shade" @click="emit('close')"></div>
  <nav id="rail" class="rail" :class="{ open }" aria-label="Contents" @click="closeAfterLink" @keydown.esc="emit('close')">
    <ol class="rail-chapters">
      <li v-for="entry in theme.before" :key="entry.link">
        <a class="rail-chapter" :href="withBase(pageUrl(entry.link))" :aria-current="entry === place.page ? 'page' : undefined">
          <span class="rail-number"></span>{{ entry.title }}
        </a>
      </li>
      <li
        v-for="chapter in place.chapters"
        :key="chapter.number"
        :class="{ here: chapter === place.chapter }"
      >
        <a v-if="chapter.pages[0]" class="rail-chapter" :href="withBase(pageUrl(chapter.pages[0].link))">
          <span class="rail-number">{{ chapter.number }}</span>{{ chapter.title }}
        </a>
        <ol v-if="chapter === place.chapter" class="rail-pages">
          <li v-for="entry in chapter.pages" :key="entry.link">
            <a :href="withBase(pageUrl(entry.link))" :aria-current="entry === place.page ? 'page' : undefined">
              <span class="rail-number">{{ entry.exercise }}</span>
              <span>
                {{ entry === chapter.pages[0] && !entry.exercise ? 'Overview' : entry.title }}
                <small v-if="entry.way === 'side'">side path</small>
                <small v-else-if="entry.way === 'read'">optional exercise</small>
              </span>
              <StateDot v-if="entry.exercise && (live.served || stateOf(entry.exercise))" :state="stateOf(entry.exercise)" />
            </a>
            <ol v-if="entry === place.page && sections.length > 1" class="rail-sections">
              <li v-for="section in sections" :key="section.slug"><a :href="`#${section.slug}`">{{ section.title }}</a></li>
            </ol>
          </li>
          <li v-if="chapter.designNote">
            <a :href="withBase(chapter.designNote.url)">
              <span class="rail-number"></span>
              <span>{{ chapter.designNote.title }} <small>design note</small></span>
            </a>
          </li>
        </ol>
        <p v-if="chapter === place.chapter && hasSidePaths" class="rail-note">
          Side paths are optional: no later exercise needs your solutions to them.
        </p>
      </li>
      <li v-for="entry in theme.after" :key="entry.link">
        <a class="rail-chapter" :href="withBase(pageUrl(entry.link))" :aria-current="entry === place.page ? 'page' : undefined">
          <span class="rail-number"></span>{{ entry.title }}
        </a>
      </li>
      <li v-if="place.challenges[0]" :class="{ here: place.isInChallenges }">
        <a class="rail-chapter" :href="withBase(pageUrl(place.challenges[0].link))" :aria-current="place.challenges[0] === place.page ? 'page' : undefined">
          <span class="rail-number"></span>{{ place.challenges[0].title }}
        </a>
        <ol v-if="place.isInChallenges" class="rail-pages">
          <li v-for="entry in place.challenges.slice(1)" :key="entry.link">
            <a :href="withBase(pageUrl(entry.link))" :aria-current="entry === place.page ? 'page' : undefined">
              <span class="rail-number"></span>
              <span>{{ entry.title }}</span>
              <StateDot v-if="entry.challenge && (live.served || stateOf(entry.challenge))" :state="stateOf(entry.challenge)" />
            </a>
            <ol v-if="entry === place.page && sections.length > 1" class="rail-sections">
              <li v-for="section in sections" :key="section.slug"><a :href="`#${section.slug}`">{{ section.title }}</a></li>
            </ol>
          </li>
        </ol>
      </li>
    </ol>
    <ul class="rail-appendix rail-handbook" aria-label="Handbook">
      <li v-for="entry in handbookEntries" :key="entry.link">
        <a :href="withBase(pageUrl(entry.link))" :aria-current="entry === place.page ? 'page' : undefined">{{ entry.title }}</a>
        <ol v-if="entry === place.page && sections.length > 1" class="rail-sections">
          <li v-for="section in sections" :key="section.slug"><a :href="`#${section.slug}`">{{ section.title }}</a></li>
        </ol>
      </li>
    </ul>
    <ul class="rail-appendix">
      <li v-for="entry in place.appendix" :key="entry.link">
        <a :href="withBase(pageUrl(entry.link))" :aria-current="entry === place.page ? 'page' : undefined">{{ entry.title }}</a>
      </li>
    </ul>
  </nav>
</template>
