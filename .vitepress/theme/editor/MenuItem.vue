<script setup lang="ts">
/** An item of `EditorMenu`. With `isChecked`, it is a switch. */
const { isChecked = undefined } = defineProps<{ readonly isChecked?: boolean }>()
const emit = defineEmits<(event: 'choose') => void>()
</script>

<template>
  <button type="button" class="editor-action" :role="isChecked === undefined ? 'menuitem' : 'menuitemcheckbox'" :aria-checked="isChecked" tabindex="-1" @click="emit('choose')"><slot></slot></button>
</template>
