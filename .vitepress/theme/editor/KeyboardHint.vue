<script setup lang="ts">
/**
 * Describes the keys of the editor whose `aria-describedby` is `id`. Tab indents there, so a reader who presses it also
 * sees the way out. The slot names further keys, for screen readers.
 */
import { onBeforeUnmount, onMounted, ref } from 'vue'

const { id } = defineProps<{ readonly id: string }>()

const isShown = ref(false)

function update(event: Event): void {
  const key = event instanceof KeyboardEvent ? event.key : undefined
  if (key === 'Shift' || key === 'Escape') return
  isShown.value = key === 'Tab' && document.activeElement?.getAttribute('aria-describedby') === id
}

const listening = new AbortController()
onMounted(() => {
  for (const type of ['keyup', 'focusout', 'pointerdown'])
    document.addEventListener(type, update, { capture: true, signal: listening.signal })
})
onBeforeUnmount(() => listening.abort())
</script>

<template>
  <div :id="id" :class="isShown ? 'editor-hint' : 'visually-hidden'">Tab indents. To leave the editor, press Escape and then Tab. <span class="visually-hidden"><slot></slot></span></div>
</template>

<style>
/* Fixed, because an editor's edges may be outside the window. */
.editor-hint {
  position: fixed;
  z-index: 15;
  inset: auto 0 0 auto;
  margin: 0.5rem;
  padding: 0.3rem 0.7rem;
  border-radius: 4px;
  background: var(--ink);
  color: var(--paper);
  font: 0.8125rem / 1.4 var(--sans);
  pointer-events: none;
}
</style>
