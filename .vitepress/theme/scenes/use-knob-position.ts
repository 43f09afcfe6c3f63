/** What a slider shows: the number in the example's source or, during a drag, the number that a release would choose. */
import { type ComputedRef, computed, ref, watch } from 'vue'
import type { Knob } from './script.ts'

export interface KnobPosition {
  /** The match of the knob's pattern in the source. */
  readonly parts: ComputedRef<RegExpExecArray | null>
  readonly literal: ComputedRef<string>
  /** The notch of the thumb, as an index into the knob's values. */
  readonly index: ComputedRef<number>
  dragTo(index: number): void
}

/** A typed number need not be one of the knob's values. The thumb is then at the next lower one, or at the first. */
export function useKnobPosition({ pattern, values }: Knob, source: () => string): KnobPosition {
  const parts = computed(() => pattern.exec(source()))
  const written = computed(() => parts.value?.[2] ?? '')
  const dragged = ref<string>()
  const literal = computed(() => dragged.value ?? written.value)
  watch(parts, () => {
    dragged.value = undefined
  })

  function indexOf(text: string): number {
    const lower = values.findLastIndex((each) => each <= Number(text.replaceAll('_', '')))
    return Math.max(lower, 0)
  }

  function dragTo(index: number): void {
    // A drag that ends where it began fires no `change`, so the source keeps its number.
    const isBack = index === indexOf(written.value)
    dragged.value = isBack ? undefined : values[index]?.toLocaleString('en').replaceAll(',', '_')
  }

  return { parts, literal, index: computed(() => indexOf(literal.value)), dragTo }
}
