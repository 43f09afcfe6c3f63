<script setup lang="ts">
/** Edits the selected byte, by flipping any of its eight bits or by typing two hexadecimal digits. */
import { computed, ref, watch } from 'vue'
import { usePoliteness } from '../use-commentary.ts'
import { hexOf } from './command.ts'

const props = defineProps<{ byte: number; name: string; isEditable: boolean; isDamaged: boolean }>()
const emit = defineEmits<{ flip: [bit: number]; replace: [byte: number]; move: [by: number]; restore: []; leave: [] }>()

const BITS = [7, 6, 5, 4, 3, 2, 1, 0]
/** The text in the input while it isn't yet two valid digits. */
const draft = ref<string>()
const input = ref<HTMLInputElement>()
const politeness = usePoliteness()
const isWrong = computed(() => /[^\da-f]/i.test(draft.value ?? ''))
const digits = computed(() => draft.value ?? hexOf(props.byte))

function onInput(): void {
  const text = input.value?.value.trim() ?? ''
  if (/^[\da-f]{2}$/i.test(text)) {
    draft.value = undefined
    emit('replace', Number.parseInt(text, 16))
  } else draft.value = text
}
watch(
  () => props.name,
  () => (draft.value = undefined),
)

defineExpose({ focus: () => input.value?.select() })
</script>

<template>
  <div class="formats-editor" role="group" aria-label="Selected byte">
    <div class="formats-chosen">
      <button type="button" aria-label="Previous byte" :disabled="!isEditable" @click="emit('move', -1)">‹</button>
      <button type="button" aria-label="Next byte" :disabled="!isEditable" @click="emit('move', 1)">›</button>
      <output :aria-live="politeness">{{ name }}</output>
      <span class="formats-digits" aria-live="polite">{{ isWrong ? '0 to 9, a to f' : '' }}</span>
    </div>
    <div class="formats-bits">
      <button
        v-for="bit in BITS" :key="bit" type="button" :data-bit="bit" data-next-step :disabled="!isEditable"
        :aria-label="`Flip bit ${bit}, which is ${(byte >> bit) & 1}`" @click="emit('flip', bit)"
      >{{ (byte >> bit) & 1 }}</button>
    </div>
    <label class="formats-hex" @keydown.stop @keydown.escape="emit('leave')" @keydown.enter="emit('leave')">
      hex
      <input
        ref="input" class="figure-input" type="text" maxlength="2" :value="digits" :disabled="!isEditable" :aria-invalid="isWrong" aria-label="The byte as two hexadecimal digits"
        autocomplete="off" autocapitalize="off" spellcheck="false" @input="onInput" @focus="input?.select()" @blur="draft = undefined"
      />
    </label>
    <button type="button" class="formats-restore" :disabled="!isDamaged" @click="emit('restore')">Restore the bytes</button>
  </div>
</template>
