/** The edits that undo a step of minikv. Each finds its place by a piece of text, and throws unless that text is unique. */

export type Edit = (text: string) => string

/** The step creates this file. */
export const NEW_FILE = 'new file'

/** For each file that a step changes, the edits that lead from the end of the step back to its start. */
export type Undo = Readonly<Record<string, readonly Edit[] | typeof NEW_FILE>>

/** Replaces a piece of text with its earlier version. */
export function text(now: string, before: string): Edit {
  return (source) => {
    const start = find(source, now)
    return source.slice(0, start) + before + source.slice(start + now.length)
  }
}

/** Removes the line that contains `part`, or replaces it with the lines `before`. */
export function line(part: string, ...before: string[]): Edit {
  return lines(part, part, ...before)
}

/** Like `line`, for the lines from the one that contains `first` to the next one that contains `last`. */
export function lines(first: string, last: string, ...before: string[]): Edit {
  return (source) => {
    const all = source.split('\n')
    const start = lineOf(source, first)
    const end = all.findIndex((each, index) => index >= start && each.includes(last))
    if (end < 0) throw new Error(`no line from ${JSON.stringify(first)} on contains ${JSON.stringify(last)}`)
    return all.toSpliced(start, end - start + 1, ...before).join('\n')
  }
}

/** Removes the declaration whose first line contains `part`, with its doc comment, or replaces both with `before`. */
export function declaration(part: string, ...before: string[]): Edit {
  return (source) => {
    const all = source.split('\n')
    let start = lineOf(source, part)
    let end = start + 1
    const indent = all[start]?.search(/\S/)
    const continuation = new RegExp(`^ {${indent}}[ )}]`)
    const isInside = (index: number): boolean =>
      continuation.test(all[index] ?? '') || (all[index] === '' && all[index + 1]?.search(/\S/) === (indent ?? 0) + 2)
    while (isInside(end)) end++
    while (/^\s*\/?\*/.test(all[start - 1] ?? '')) start--
    const isParagraph = all[start - 1] === '' && /^}?$/.test(all[end] ?? '')
    if (before.length === 0 && isParagraph) start--
    return all.toSpliced(start, end - start, ...before).join('\n')
  }
}

function lineOf(source: string, part: string): number {
  return source.slice(0, find(source, part)).split('\n').length - 1
}

function find(source: string, part: string): number {
  const count = source.split(part).length - 1
  if (count !== 1) throw new Error(`${JSON.stringify(part)} occurs ${count} times instead of once`)
  return source.indexOf(part)
}
