/** Translates Vitest's `-t`, which is a regular expression, for the runners, which look for a text in a check's name. */

export interface NameFilter {
  /** A text that every selected check has in its name. Without one, all checks have to run. */
  readonly text: string | undefined
  /** Whether the pattern matches the title, whatever name follows it. */
  readonly selectsAll: boolean
  /** Whether Vitest selects the check with this name. */
  selects(name: string): boolean
}

/** Returns the filter for the checks that Vitest lists below `title`. */
export function nameFilter(pattern: string | undefined, title: string): NameFilter {
  const source = pattern ?? ''
  const expression = new RegExp(source)
  const prefix = `${title} > `
  const selectsAll = expression.test(prefix) && !/\$|\(\?/.test(source)
  const isText = !selectsAll && !/[\\^$.*+?()[\]{}|]/.test(source)
  // The runner takes a final colon for the end of a group's name.
  const text = isText ? withoutOverlap(prefix, source).replace(/:+$/, '') : ''
  return { text: text || undefined, selectsAll, selects: (name) => expression.test(prefix + name) }
}

/** Removes the longest start of `text` with which `prefix` ends, because a match may begin there. */
function withoutOverlap(prefix: string, text: string): string {
  let length = text.length
  while (!prefix.endsWith(text.slice(0, length))) length--
  return text.slice(length)
}
