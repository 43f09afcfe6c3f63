/**
 * The state of the formats figure: the typed value, the current bytes, and the selected byte. The state is immutable,
 * and each update function returns a new one.
 */
import { OutsideSchema } from '#serialization/validate'
import { type FieldName, type Form, OPENING_FORM, type TooLong, tooLongOf } from './command.ts'
import {
  type ByFormat,
  byFormat,
  FORMATS,
  type FormatName,
  fieldOf,
  type Reading,
  read,
  type Written,
  write,
} from './formats.ts'

/** One byte of one format. */
export interface Choice {
  readonly format: FormatName
  readonly at: number
}

export interface Experiment {
  readonly form: Form
  /** The last value that matched the schema, and its encodings. */
  readonly written: Written | undefined
  /** Why the form's current value wasn't encoded. */
  readonly outside: OutsideSchema | TooLong | undefined
  /** The encodings, including the reader's edits. */
  readonly bytes: ByFormat<Uint8Array>
  readonly chosen: Choice
  /** The offset last selected in each format. */
  readonly places: ByFormat<number>
  /** The message of an unexpected exception from the codec modules. */
  readonly trouble: string | undefined
}

/** Returns the initial state: a value, its encodings, and a selected byte. */
export function opening(): Experiment {
  const nothing = byFormat(() => new Uint8Array())
  const chosen: Choice = { format: 'compact', at: 4 }
  const places = { json: 0, compact: chosen.at, protobuf: 0 }
  const none = { written: undefined, outside: undefined, trouble: undefined }
  return rewritten({ form: OPENING_FORM, bytes: nothing, chosen, places, ...none })
}

/** Updates a form field and encodes the value again, which discards all byte edits. */
export function typed(before: Experiment, field: FieldName, text: string): Experiment {
  return rewritten({ ...before, form: { ...before.form, [field]: text } })
}

function rewritten(before: Experiment): Experiment {
  try {
    const clean = { ...before, outside: undefined, trouble: undefined }
    const tooLong = tooLongOf(before.form)
    if (tooLong !== undefined) return restored({ ...clean, outside: tooLong })
    const written = write(before.form)
    if (written instanceof OutsideSchema) return restored({ ...clean, outside: written })
    return choose({ ...clean, written, bytes: written.bytes }, before.chosen)
  } catch (error) {
    return { ...before, trouble: error instanceof Error ? error.message : String(error) }
  }
}

/** Discards all byte edits. */
export function restored(before: Experiment): Experiment {
  return { ...before, bytes: before.written?.bytes ?? before.bytes }
}

/** Whether the bytes can be edited, which requires that they encode the form's current value. */
export function isEditable(experiment: Experiment): boolean {
  return experiment.outside === undefined && experiment.trouble === undefined && experiment.written !== undefined
}

/** Replaces the selected byte. */
export function replaced(before: Experiment, byte: number): Experiment {
  if (!isEditable(before)) return before
  const { format, at } = before.chosen
  const bytes = before.bytes[format].with(at, byte)
  return { ...before, bytes: { ...before.bytes, [format]: bytes } }
}

/** Flips one bit of the selected byte. Bit 0 is the least significant. */
export function flipped(before: Experiment, bit: number): Experiment {
  return replaced(before, chosenByte(before) ^ (1 << bit))
}

/** Returns the value of the selected byte. */
export function chosenByte({ bytes, chosen }: Experiment): number {
  return bytes[chosen.format][chosen.at] ?? 0
}

/** Selects a byte, clamping the offset to the valid range. */
export function choose(before: Experiment, { format, at }: Choice): Experiment {
  const last = Math.max(0, before.bytes[format].length - 1)
  const chosen = { format, at: Math.min(Math.max(at, 0), last) }
  return { ...before, chosen, places: { ...before.places, [format]: chosen.at } }
}

/** Moves the selection by `by` bytes within its format. */
export function moved(before: Experiment, by: number): Experiment {
  return choose(before, { ...before.chosen, at: before.chosen.at + by })
}

/** Moves the selection to the next or previous format, to the first byte of the same field if it is encoded there. */
export function movedAcross(before: Experiment, by: 1 | -1, readings: ByFormat<Reading> | undefined): Experiment {
  const { format, at } = before.chosen
  const next = FORMATS[FORMATS.findIndex(({ name }) => name === format) + by]
  if (next === undefined) return before
  const field = fieldOf(readings?.[format].parts[at] ?? '')
  const start =
    field === undefined ? -1 : (readings?.[next.name].parts.findIndex((part) => fieldOf(part) === field) ?? -1)
  return choose(before, { format: next.name, at: start < 0 ? at : start })
}

/** Whether a format's bytes are unedited. */
export function isIntact({ bytes, written }: Experiment, format: FormatName): boolean {
  const original = written?.bytes[format]
  return original === undefined || bytes[format].every((byte, at) => byte === original[at])
}

/** Decodes all formats. Returns the error if a codec module throws. */
export function readingsOf({ bytes, written }: Experiment): ByFormat<Reading> | Error {
  if (written === undefined) return new Error('no value has been encoded')
  try {
    return byFormat((format) => read(format, bytes[format], written.value))
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error))
  }
}
