/** Shows a value from the reader's program on one short line. */
import { oneLine } from '#sim/report/message'

const STRING_LENGTH_MAX = 24
const LIST_ITEMS_MAX = 3
const FIELDS_MAX = 12
const DEPTH_MAX = 5

/** Like JSON without the quotes: `{type:append entries:[{term:1} +7]}`. Its cost doesn't grow with an array's length. */
export function showValue(value: unknown, depth = 0): string {
  if (typeof value === 'function') return 'a function'
  if (Number.isSafeInteger(value)) return String(value)
  if (typeof value !== 'object' || value === null) {
    const text = String(value)
    if (text === '') return '""'
    return oneLine(text.length > STRING_LENGTH_MAX ? `${[...text.slice(0, 16)].slice(0, 8).join('')}…` : text)
  }
  if (depth >= DEPTH_MAX) return '…'
  const showItem = (item: unknown) => showValue(item, depth + 1)
  const showField = ([name, item]: [unknown, unknown]) => `${showItem(name)}:${showItem(item)}`
  if (Array.isArray(value)) return `[${firstOf(value, value.length, LIST_ITEMS_MAX, showItem)}]`
  if (value instanceof Uint8Array) return `<${value.length} bytes>`
  if (value instanceof Set) return `[${firstOf(value, value.size, FIELDS_MAX, showItem)}]`
  if (value instanceof Map) return `{${firstOf(value, value.size, FIELDS_MAX, showField)}}`
  const fields = Object.entries(value)
  return `{${firstOf(fields, fields.length, FIELDS_MAX, showField)}}`
}

function firstOf<T>(items: Iterable<T>, count: number, countMax: number, show: (item: T) => string): string {
  const shown: string[] = []
  for (const item of items) {
    if (shown.length === countMax) return `${shown.join(' ')} +${count - countMax}`
    shown.push(show(item))
  }
  return shown.join(' ')
}
