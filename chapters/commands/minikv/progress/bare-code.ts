/** Compares code regardless of how it is formatted. */

/** Returns the lines that have code, without comments and without the characters that formatters disagree on. */
export function bareLines(text: string): readonly string[] {
  const lines = text.split('\n').map((line) => line.replace(/^\s*\/?\*.*|\/\/.*/, '').replace(/[\s;,'"\\(){}|]/g, ''))
  return lines.filter((line) => line !== '')
}

/** It ignores brackets too, so never use it to decide that a file needs no backup. */
export function isSameCode(left: string, right: string): boolean {
  return bareLines(left).join('') === bareLines(right).join('')
}
