<script setup lang="ts">
/** The editor's rarer controls, as an ARIA menu button. The slot contains `MenuItem`s. */
import { nextTick, ref, useId, useTemplateRef } from 'vue'
import { useOutsideClick } from './use-outside-click.ts'

const id = useId()
const button = useTemplateRef<HTMLElement>('button')
const list = useTemplateRef<HTMLElement>('list')
const isOpen = ref(false)
useOutsideClick(useTemplateRef<HTMLElement>('root'), () => {
  isOpen.value = false
})

/** The style sheet hides the items that don't apply to the layout. */
function visibleItems(): readonly HTMLElement[] {
  return [...(list.value?.querySelectorAll('button') ?? [])].filter((item) => item.offsetParent !== null)
}

async function open(itemIndex: number): Promise<void> {
  isOpen.value = true
  await nextTick()
  visibleItems().at(itemIndex)?.focus()
}

/** Runs before an item's action, which may then move the focus elsewhere. */
function close(): void {
  isOpen.value = false
  button.value?.focus({ preventScroll: true })
}

/** Tab stays in the menu, because the next stop would be the code, where a further Tab edits the reader's file. */
function onKey(event: KeyboardEvent): void {
  if (event.key === 'Escape') close()
  const items = visibleItems()
  const at = items.findIndex((item) => item.matches(':focus'))
  const targets: Readonly<Record<string, number>> = {
    ArrowDown: at + 1,
    ArrowUp: at - 1,
    Tab: event.shiftKey ? at - 1 : at + 1,
    Home: 0,
    End: -1,
  }
  const target = targets[event.key]
  if (target === undefined) return
  event.preventDefault()
  items.at(target % items.length)?.focus()
}
</script>

<template>
  <div ref="root" class="editor-menu">
    <button ref="button" type="button" class="editor-action" aria-haspopup="menu" :aria-expanded="isOpen" :aria-controls="id" @click="isOpen ? close() : open(0)" @keydown.down.prevent="open(0)" @keydown.up.prevent="open(-1)">More</button>
    <div v-show="isOpen" :id="id" ref="list" role="menu" aria-label="More" @click.capture="close" @keydown="onKey"><slot></slot></div>
  </div>
</template>
