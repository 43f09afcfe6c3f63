<script setup lang="ts">
/** The search dialog. The arrow keys move between results, Enter opens one, and Escape closes the dialog. */

import { useRouter, withBase } from 'vitepress'
import { computed, onMounted, ref, shallowRef, useTemplateRef } from 'vue'
import { DOWNLOAD_ADVICE } from '../download-advice.ts'
import { plural } from '../plural.ts'
import type { Search, SearchResult } from '../search-query.ts'

const emit = defineEmits<(event: 'close') => void>()

/** Besides the characters, these keys edit the query. `Dead` begins a letter with an accent. */
const EDITING_KEYS = ['Backspace', 'Delete', 'ArrowLeft', 'ArrowRight', 'Dead']

const router = useRouter()
const dialog = useTemplateRef<HTMLDialogElement>('dialog')
const field = useTemplateRef<HTMLInputElement>('field')
const search = shallowRef<Search>()
const query = ref('')
const notice = ref('Loading the search index…')
const results = computed(() => (query.value.trim() === '' ? [] : (search.value?.(query.value) ?? [])))
/** A drag from the field to the backdrop also ends with a click on the backdrop. */
const isPressedOnBackdrop = ref(false)
/** The query at the last Enter, which may have been pressed before the index arrived. */
let submitted: string | undefined

onMounted(async () => {
  dialog.value?.showModal()
  try {
    const { searchIndex } = await import('../search.ts') // the field is ready first, so that it misses no key
    search.value = await searchIndex.open()
    if (submitted === query.value && dialog.value?.open) goToFirst()
  } catch (error) {
    notice.value = `The search index could not be loaded (${error instanceof Error ? error.message : error}). ${DOWNLOAD_ADVICE}, and open the search again.`
  }
})

/** Returns the chapter and the enclosing headings. The title of an opening or an index would repeat the first. */
function placeOf({ link, part, above }: SearchResult): string {
  return [part, ...above.slice(link.includes('/#') ? 1 : 0)].join(' › ')
}

function go(link: string): void {
  emit('close')
  void router.go(withBase(link))
}

/** Moves the focus between the field and the results. */
function move(event: KeyboardEvent, by: 1 | -1): void {
  const stops = [...(dialog.value?.querySelectorAll<HTMLElement>('input, .search-results a') ?? [])]
  const index = stops.indexOf(document.activeElement as HTMLElement) // indexOf accepts any element
  stops[Math.max(0, Math.min(stops.length - 1, index + by))]?.focus()
  event.preventDefault()
}

/** Returns the focus from a result to the field, which then receives the key. */
function resumeTyping({ key, ctrlKey, metaKey, altKey }: KeyboardEvent): void {
  const isShortcut = metaKey || (ctrlKey && !altKey) // Windows reports AltGr as Ctrl and Alt
  if ((key.length === 1 && !isShortcut) || EDITING_KEYS.includes(key)) field.value?.focus()
}

function goToFirst(): void {
  submitted = query.value
  const first = results.value[0]
  if (first !== undefined) go(first.link)
}
</script>

<template>
  <Teleport to="body">
    <dialog
      ref="dialog"
      class="search"
      aria-label="Search the book"
      @close="emit('close')"
      @pointerdown="isPressedOnBackdrop = $event.target === dialog"
      @click.self="isPressedOnBackdrop && emit('close')"
      @keydown="resumeTyping"
      @keydown.down="move($event, 1)"
      @keydown.up="move($event, -1)"
    >
      <input
        ref="field"
        v-model="query"
        type="text"
        role="searchbox"
        placeholder="Search the book"
        aria-label="Search the book"
        autocomplete="off"
        spellcheck="false"
        autofocus
        @keydown.enter="goToFirst"
      />
      <p class="visually-hidden" role="status">{{ query.trim() && search ? plural(results.length, 'result') : '' }}</p>
      <ul v-if="results.length > 0" class="search-results">
        <li v-for="found in results" :key="found.link">
          <a :href="withBase(found.link)" @click="emit('close')">
            <span class="search-above">{{ placeOf(found) }}</span>
            <span class="search-title">{{ found.title }}</span>
            <span class="search-excerpt">{{ found.excerpt[0] }}<mark>{{ found.excerpt[1] }}</mark>{{ found.excerpt[2] }}</span>
          </a>
        </li>
      </ul>
      <p v-else-if="!search" class="search-none" role="status">{{ notice }}</p>
      <p v-else-if="query.trim()" class="search-none">Nothing in the book matches “{{ query }}”.</p>
    </dialog>
  </Teleport>
</template>
