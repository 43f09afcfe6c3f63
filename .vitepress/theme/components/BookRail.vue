<script setup lang="ts">
/** The table of contents at the side. It shows the route, and folds every other part unless the reader is in it. */
import { useData } from 'vitepress'
import { computed, onMounted, useTemplateRef, watch } from 'vue'
import type { BookTheme, PageEntry } from '../../navigation.ts'
import { usePageContext } from '../book.ts'
import { isStage, ROUTE, SHORT_PATH, WEEKEND_PAGE } from '../page-links.ts'
import RailChapter from './RailChapter.vue'
import RailEntry from './RailEntry.vue'

defineProps<{ readonly open: boolean }>()
const emit = defineEmits<(event: 'close') => void>()

const { theme } = useData<BookTheme>()
const place = usePageContext()
const rail = useTemplateRef('rail')
const current = computed(() => place.value.page)

const route = computed(() => place.value.order.filter(({ link }) => ROUTE.includes(link)))
const isOnlyRaft = ({ link }: PageEntry) => link === WEEKEND_PAGE || link === '/puzzles'
const onlyRaft = computed(() => theme.value.appendix.filter(isOnlyRaft))

/** Each group lists `before`, then its chapters, and then `after`. */
const groups = computed(() => {
  const { before, chapters, after, challenges, handbook, appendix } = theme.value
  const isOnShortPath = ({ link }: PageEntry) => SHORT_PATH.includes(link)
  const all = [
    {
      title: 'Exercises, chapters 1 to 7',
      before: before.filter(({ link }) => !ROUTE.includes(link)),
      chapters: chapters.filter(({ pages }) => pages.some(isStage)),
      after: appendix.filter(isOnShortPath),
    },
    { title: 'Chapters 8 to 12, and outages', chapters: chapters.filter(({ pages }) => !pages.some(isStage)), after },
    { title: 'Challenges', after: challenges },
    { title: 'Handbook', after: handbook },
    { title: 'Reference', after: appendix.filter((entry) => !isOnShortPath(entry) && !isOnlyRaft(entry)) },
  ]
  return all.map(({ title, before = [], chapters = [], after }) => {
    const entries = [...before, ...chapters.flatMap(({ pages }) => pages), ...after]
    return { title, before, chapters, after, isOpen: entries.some((each) => each === current.value && !isStage(each)) }
  })
})

/** Shortens a title of the route: `Stage 2: A log on disk` loses its first part, and `Start here: …` its second. */
function titleOnRoute(entry: PageEntry): string | undefined {
  return entry.title.split(': ').at(isStage(entry) ? -1 : 0)
}

/** Only the first page of a stage has a number, which is that of its chapter. */
function numberOnRoute(entry: PageEntry): number | undefined {
  return theme.value.chapters.find(({ pages }) => pages.find(({ link }) => ROUTE.includes(link)) === entry)?.number
}

/** Scrolls only the rail. `scrollIntoView` could move the page too. */
function revealCurrent(): void {
  const link = rail.value?.querySelector<HTMLElement>('[aria-current]')
  if (!rail.value || !link) return
  const top = link.offsetTop - rail.value.scrollTop
  if (top < 0 || top + link.offsetHeight > rail.value.clientHeight)
    rail.value.scrollTop = link.offsetTop - rail.value.clientHeight / 3
}
onMounted(revealCurrent)
watch(current, revealCurrent, { flush: 'post' })

/** Closes the drawer after a click on a link, because on a small screen it would cover a section of the same page. */
function closeAfterLink({ target }: MouseEvent): void {
  if (target instanceof Element && target.closest('a') !== null) emit('close')
}
</script>

<template>
  <div v-if="open" class="rail-shade" @click="emit('close')"></div>
  <nav id="rail" ref="rail" class="rail" :class="{ open }" aria-label="Contents" @click="closeAfterLink" @keydown.esc="emit('close')">
    <p id="rail-route" class="rail-heading">Build a key-value service</p>
    <ol class="rail-route" aria-labelledby="rail-route">
      <RailEntry v-for="entry in route" :key="entry.link" :entry :current :number="numberOnRoute(entry)" :title="titleOnRoute(entry)" />
    </ol>
    <p id="rail-weekend" class="rail-heading">Or only Raft</p>
    <ol class="rail-route" aria-labelledby="rail-weekend">
      <RailEntry v-for="entry in onlyRaft" :key="entry.link" :entry :current />
    </ol>
    <details v-for="group in groups" :key="group.title" class="rail-group fold" :open="group.isOpen">
      <summary>{{ group.title }}</summary>
      <ol>
        <RailEntry v-for="entry in group.before" :key="entry.link" :entry :current />
        <RailChapter v-for="chapter in group.chapters" :key="chapter.number" :chapter :place />
        <RailEntry v-for="entry in group.after" :key="entry.link" :entry :current :title="entry.title === group.title ? 'Overview' : undefined" />
      </ol>
    </details>
  </nav>
</template>
