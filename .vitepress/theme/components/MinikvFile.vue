<script setup lang="ts">
/** In a listing's caption, the link to the whole file as it is after the checkpoint. */
import { withBase } from 'vitepress'

defineProps<{ readonly step: string; readonly file: string }>()
</script>

<template>
  <a :href="withBase(`/minikv-files/${step}/${file}.txt`)" target="_blank" rel="noopener">whole file after {{ step }}</a>
</template>
