<script setup lang="ts">
/** The page layout: the header, the table of contents at the side, and the text. */
import { Content, useData, useRoute } from 'vitepress'
import { defineAsyncComponent, onMounted, provide, ref, watch } from 'vue'
import { ANNOUNCER_ID } from './announce.ts'
import { usePageContext } from './book.ts'
import BookRail from './components/BookRail.vue'
import PageFooter from './components/PageFooter.vue'
import PageHead from './components/PageHead.vue'
import SiteHeader from './components/SiteHeader.vue'
import { copyEdit } from './copy-edit.ts'
import { guardStash } from './editor/stash.ts'
import { guardInput } from './input-guards.ts'
import { useLive } from './live.ts'
import NotFound from './NotFound.vue'
import { registerServiceWorker } from './offline.ts'
import { useNavigation } from './place/use-navigation.ts'
import { type ReplayRequest, replayRequestKey } from './replay/link.ts'
import { useDrawer } from './use-drawer.ts'

const ReplayDialog = defineAsyncComponent(() => import('./replay/ReplayDialog.vue'))

const { page, frontmatter, site } = useData()
const route = useRoute()
const place = usePageContext()
const { isOpen: railOpen, close: closeRail } = useDrawer()
const live = useLive()
const replay = ref<ReplayRequest>()
provide(replayRequestKey, replay)
useNavigation(() => {
  railOpen.value = false
})

onMounted(() => {
  live.recall()
  guardStash()
  guardInput()
  addEventListener('click', copyEdit)
  registerServiceWorker(site.value.base)
})

watch(
  () => route.path,
  () => {
    replay.value = undefined
  },
)
</script>

<template>
  <a class="skip" href="#text" :inert="railOpen">Skip to content</a>
  <SiteHeader :rail-open="railOpen" :has-rail="frontmatter.layout !== 'home' && !page.isNotFound" @toggle-rail="railOpen = !railOpen" />
  <main v-if="page.isNotFound" id="text" class="alone" tabindex="-1"><NotFound /></main>
  <main v-else-if="frontmatter.layout === 'home'" id="text" class="home" tabindex="-1">
    <Content class="prose" />
  </main>
  <div v-else class="spread">
    <BookRail :open="railOpen" @close="closeRail" />
    <main id="text" class="page" tabindex="-1" :inert="railOpen">
      <PageHead v-if="place.chapter || place.isInHandbook || place.isInChallenges || (frontmatter.estimate && !frontmatter.outage)" :place="place" />
      <Content class="prose" :class="frontmatter.pageClass" />
      <PageFooter :place="place" />
    </main>
  </div>
  <ReplayDialog v-if="replay" :request="replay" />
  <div :id="ANNOUNCER_ID" class="visually-hidden announcer" aria-live="polite"></div>
</template>
