/** The edit that a scene's slider makes in its example's file, beside the edits that the reader has typed. */
import { type Edits, loadEdits, saveEdits } from '../examples/scratch.ts'
import type { Knob, Recording } from './script.ts'

export class KnobEdits {
  readonly #knob: Knob
  readonly #recording: Recording
  readonly #storageKey: string
  /** The number that the slider last wrote. Any other number at its place was typed. */
  #written: string | undefined

  constructor(knob: Knob, recording: Recording, storageKey: string) {
    this.#knob = knob
    this.#recording = recording
    this.#storageKey = storageKey
  }

  /** Stores the example's edits with this number at the slider's place, and returns them. */
  write(literal: string): Edits {
    const { file, source } = this.#recording
    const { [file]: latest = source, ...others } = loadEdits(this.#storageKey)
    const text = latest.replace(this.#knob.pattern, (_, before, _old, after) => before + literal + after)
    const edits = text === source ? others : { ...others, [file]: text }
    saveEdits(this.#storageKey, edits)
    this.#written = literal
    return edits
  }

  /** Restores the original number, unless the current one was typed. */
  undo(): void {
    const { file, source } = this.#recording
    const literalIn = (text = '') => this.#knob.pattern.exec(text)?.[2]
    const original = literalIn(source)
    const isFromKnob = literalIn(loadEdits(this.#storageKey)[file]) === this.#written
    if (original !== undefined && isFromKnob) this.write(original)
    this.#written = undefined
  }
}
