<script setup lang="ts">
/** The 404 page. The router also shows it if a page's download fails, so it asks whether the server answers. */
import { useRoute, withBase } from 'vitepress'
import { onMounted, ref, watch } from 'vue'
import { DOWNLOAD_ADVICE } from './download-advice.ts'

const route = useRoute()
const isUnreachable = ref(false)

async function probeServer(): Promise<void> {
  const response = await fetch(withBase('/'), { method: 'HEAD', cache: 'no-store' }).catch(() => undefined)
  isUnreachable.value = response === undefined
}

onMounted(probeServer)
watch(() => route.path, probeServer)
</script>

<template>
  <div class="prose not-found">
    <p v-if="!isUnreachable" class="label">404</p>
    <h1>{{ isUnreachable ? 'The page could not be loaded' : 'Page not found' }}</h1>
    <p v-if="isUnreachable" role="alert">The book’s server does not answer. {{ DOWNLOAD_ADVICE }}, and reload the page.</p>
    <template v-else>
      <p>The link may contain a typo. Try the search, which covers the whole book.</p>
      <p><a :href="withBase('/')">Go to the contents</a></p>
    </template>
  </div>
</template>
