<script setup lang="ts">
/** Tells the visitor of a published site, who has no terminal, how to read a section with commands. */
import { useLive } from '../live.ts'

const { served } = useLive()
</script>

<template>
  <p v-if="!served" class="run-it-note">The commands in this section are for readers with a local copy of the book. You can follow it without one: the checks run in your browser, and so does each program that has a button.</p>
</template>
