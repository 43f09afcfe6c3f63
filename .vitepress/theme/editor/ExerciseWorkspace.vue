<script setup lang="ts">
/** Loads an exercise's stubs, and opens the editor on the reader's files, on disk or in browser storage. */
import { stubs } from 'virtual:stubs'
import { useData } from 'vitepress'
import { onMounted, shallowRef } from 'vue'
import type { StubFile } from '../../stub-files.ts'
import { useLive } from '../live.ts'
import { BrowserFiles } from './browser-files.ts'
import { diskFiles } from './disk-files.ts'
import type { Draft } from './draft.ts'
import Editor from './Editor.vue'
import style from './editor.css?inline'
import { pageChecks } from './page-checks.ts'
import type { SourcePosition } from './source-files.ts'

const { exercise, check } = defineProps<{
  readonly exercise: string
  readonly requested: SourcePosition | undefined
  /** For a challenge: called whenever its file may have changed, instead of running an exercise's checks. */
  readonly check?: ((drafts: readonly Draft[], starter: string) => void) | undefined
}>()

const { site } = useData()
const live = useLive()
const found = shallowRef<readonly StubFile[]>()

const stubOf = (path: string) => found.value?.find((stub) => stub.path === path)?.text ?? ''
// unlike `live.served`, this condition is known at build time, so a published copy omits `diskFiles`
const files = import.meta.hot ? diskFiles : new BrowserFiles(site.value.base, stubOf)

/** For an exercise, does nothing under `npm start`, where the dev server runs the checks. */
let settled: (drafts: readonly Draft[]) => void = () => {}

onMounted(async () => {
  const loaded = (await stubs[exercise]?.())?.default ?? []
  if (check !== undefined) settled = (drafts) => check(drafts, loaded[0]?.text ?? '')
  else if (files instanceof BrowserFiles) settled = pageChecks(live, files, exercise, loaded)
  found.value = loaded
})
</script>

<template>
  <component :is="'style'">{{ style }}</component>
  <Editor
    v-if="found"
    :exercise="exercise"
    :files="files"
    :stubs="found"
    :requested="requested"
    :settled="settled"
  />
</template>
