/** Formats a host's state by field, and describes how it differs from an earlier state. */
import { OMITTED } from '#message-passing/simulation/replay'

/** Returns the fields of a state. A state that isn't an object is one field without a name. */
export function fieldsOf(state: unknown): ReadonlyMap<string, unknown> {
  if (state === undefined) return new Map()
  return new Map(isRecord(state) ? Object.entries(state) : [['', state]])
}

/** Formats a value as JSON, but leaves a word or a phrase unquoted. */
export function formatValue(value: unknown): string {
  return typeof value === 'string' && /^[a-z]/i.test(value) ? value : (JSON.stringify(value) ?? 'nothing')
}

/** Returns one line for each difference, such as *term: 1 → 2*, *seen: + 7* or *next.n2: 4 → 5*. */
export function changesOf(before: unknown, after: unknown, path = ''): readonly string[] {
  if (before === after) return []
  if (isRecord(after) && (isRecord(before) || (before === undefined && path === ''))) {
    const [old, now] = [fieldsOf(before), fieldsOf(after)]
    const names = new Set([...now.keys(), ...(now.has(OMITTED) ? [] : old.keys())])
    names.delete(OMITTED)
    return [...names].flatMap((name) => changesOf(old.get(name), now.get(name), path === '' ? name : `${path}.${name}`))
  }
  if (JSON.stringify(before) === JSON.stringify(after)) return []
  const items = Array.isArray(before) && Array.isArray(after) ? changedItems(before, after) : ''
  const change = items || (before === undefined ? formatValue(after) : `${formatValue(before)} → ${formatValue(after)}`)
  return [path === '' ? change : `${path}: ${change}`]
}

/** Describes a list that grew or shrank. In a short list of constant length, positions matter, so it is shown whole. */
function changedItems(before: readonly unknown[], after: readonly unknown[]): string {
  if (before.length === after.length && after.length <= 8 && !after.some(isRecord)) return ''
  const parts = [
    ['−', after[0] === OMITTED ? [] : without(before, after)],
    ['+', before[0] === OMITTED && after[0] !== OMITTED ? [] : without(after, before)],
  ] as const
  return parts.flatMap(([sign, items]) => (items.length === 0 ? [] : `${sign} ${items.join(', ')}`)).join(' ')
}

function without(items: readonly unknown[], others: readonly unknown[]): readonly string[] {
  const counts = new Map<string, number>()
  for (const text of [OMITTED, ...others].map(formatValue)) counts.set(text, (counts.get(text) ?? 0) + 1)
  return items.map(formatValue).filter((text) => {
    const count = counts.get(text) ?? 0
    counts.set(text, count - 1)
    return count <= 0
  })
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
