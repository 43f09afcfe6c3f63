/** Builds and matches the full names of checks, which consist of their groups and their own name. */

interface Named {
  readonly name: string
  readonly suite?: Named | undefined
}

/** Returns a name such as `'backpressure: a send into a full channel waits'`. */
export function nameOf(task: Named): string {
  const names: string[] = []
  for (let part: Named | undefined = task; part !== undefined; part = part.suite) {
    if (part.name !== '') names.unshift(part.name)
  }
  return names.join(': ')
}

/**
 * Returns a pattern for the names that contain `text`, ignoring case. A space, with or without a colon, matches any
 * separator of groups: reports use `: `, Vitest uses ` > `, and the page's runner uses a space.
 */
export function namePattern(text: string): RegExp {
  return new RegExp(text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&').replaceAll(/:(?: |$)| /g, '(?::| >)? '), 'i')
}
