<script setup lang="ts">
/** A non-modal dialog that a menu item opens over the code. Escape, a click elsewhere or leaving it closes it. */
import { onMounted, useTemplateRef } from 'vue'
import { useKeptFocus } from '../use-kept-focus.ts'
import { useOutsideClick } from './use-outside-click.ts'

defineProps<{ readonly label: string }>()
const emit = defineEmits<(event: 'close') => void>()

const root = useTemplateRef<HTMLElement>('root')
const opener = document.activeElement
const keepFocus = useKeptFocus()
useOutsideClick(root, () => emit('close'))
onMounted(() => root.value?.focus({ preventScroll: true }))

function dismiss(): void {
  if (opener instanceof HTMLElement) opener.focus()
  emit('close')
}

function onFocusOut({ relatedTarget }: FocusEvent): void {
  if (relatedTarget instanceof Node && !root.value?.contains(relatedTarget)) emit('close')
}
</script>

<template>
  <div ref="root" class="editor-dialog" role="dialog" :aria-label="label" tabindex="-1" @keydown.esc="dismiss" @focusin="keepFocus" @focusout="onFocusOut"><slot></slot></div>
</template>
