/** Reads and writes a slider's number in its example's edits. The slider keeps no number of its own. */
import type { Edits } from '../examples/scratch.ts'
import type { Knob, Recording } from './script.ts'

/** Returns the number as it is written in the example's file, or `undefined` if the file lacks the slider's line. */
export function numberIn(edits: Edits, knob: Knob, { file, source }: Recording): string | undefined {
  return knob.pattern.exec(edits[file] ?? source)?.[2]
}

/** Returns the edits with this number at the slider's place. */
export function withNumber(edits: Edits, knob: Knob, { file, source }: Recording, literal: string): Edits {
  const { [file]: latest = source, ...others } = edits
  const text = latest.replace(knob.pattern, (_, before, _old, after) => before + literal + after)
  return text === source ? others : { ...others, [file]: text }
}
