/**
 * Finds an export that the reader's file lacks. Neither Vitest nor the page rejects the import of such a name. Its value
 * is `undefined`, so a check fails later, with an error that points elsewhere. This module searches text, because the
 * page loads no parser for a run.
 */

/** A declaration at the start of a line. The groups are its `export` keywords and its name. */
const DECLARATION =
  /^([ \t]*export +(?:default +)?)?(?:async +|abstract +)?(?:function[ *]+|(?:class|const|let|var) +)([\w$]+)/gm
const EXPORT_LIST = /^[ \t]*export *(?:const +)?\{([^}]*)\}/gm
/** The error of a check's helper that was given the class as a value, and so doesn't know its name. */
const UNNAMED_CLASS = 'undefined is not a constructor'

export interface MissingExport {
  readonly name: string
  /** The line that declares the name, if the file has one. */
  readonly line?: number
  /** Whether the error says that this name could not be called. Otherwise, the error may have another cause. */
  readonly wasCalled: boolean
}

/** Returns the names of the values that a module's source exports. */
export function exportsIn(text: string): readonly string[] {
  const declared = text.matchAll(DECLARATION).filter(([, keywords]) => keywords?.trim() === 'export')
  const listed = text.matchAll(EXPORT_LIST).flatMap(([, list = '']) => list.split(','))
  const values = listed.filter((entry) => !/^\s*type\s/.test(entry))
  return [...declared.map(([, , name = '']) => name), ...values.flatMap((entry) => /[\w$]+(?=\s*$)/.exec(entry) ?? [])]
}

/**
 * Returns those of the `expected` exports that `text` declares without exporting them, or that it lacks and a check tried
 * to call. A reader may have deleted other exports, which no check needs.
 */
export function findMissingExports(text: string, expected: readonly string[], error: string): readonly MissingExport[] {
  if (/^[ \t]*export *\*/m.test(text)) return []
  const exported = exportsIn(text)
  const [, called] = /(?<![\w$])([\w$]+)\)? is not a (?:function|constructor)/.exec(error) ?? []
  return expected
    .filter((name) => !exported.includes(name))
    .flatMap((name): readonly MissingExport[] => {
      const declaration = text.matchAll(DECLARATION).find(([, , declared]) => declared === name)
      const isClass = /\bclass /.test(declaration?.[0] ?? '')
      const wasCalled = name === called || (isClass && error.includes(UNNAMED_CLASS))
      if (declaration === undefined) return wasCalled ? [{ name, wasCalled }] : []
      return [{ name, wasCalled, line: text.slice(0, declaration.index).split('\n').length }]
    })
}
