/**
 * Transpiles TypeScript for the page: removes types, and turns imports into `require` calls. Line numbers are
 * preserved, so a failure names the line that the reader sees.
 */
import { transform } from 'sucrase'
import { syntaxErrorAt } from './syntax.ts'

/** Returns the JavaScript. Throws an error with the line number if the text has a syntax error. */
export function transpile(path: string, text: string, { keepUnusedImports = false } = {}): string {
  if (path.endsWith('.json')) return `exports.__esModule = true; exports.default = ${text}`
  try {
    return transform(text, { transforms: ['typescript', 'imports'], disableESTransforms: true, keepUnusedImports }).code
  } catch (error) {
    const [, reason, line, column] =
      /^(?:Error transforming.*?: )?(.*) \((\d+):(\d+)\)$/s.exec(String(messageOf(error))) ?? []
    if (reason === undefined) throw error
    throw syntaxErrorAt(path, text, { line: Number(line), column: Number(column), reason })
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}

/** Returns the specifiers that transpiled code passes to `require`. */
export function requiredBy(code: string): readonly string[] {
  return [...new Set([...code.matchAll(/\brequire\((['"`])([^'"`\n]+)\1\)/g)].map(([, , name = '']) => name))]
}
