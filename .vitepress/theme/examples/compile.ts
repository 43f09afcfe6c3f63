/** Compiles the files that the reader has written or edited. All other modules come compiled in their packs. */
import type { Pack } from '../checks/check-assets.ts'
import { findSyntaxErrors } from '../checks/diagnose.ts'
import type { Texts } from '../checks/messages.ts'
import { syntaxErrorAt } from '../checks/syntax.ts'
import { transpile } from '../checks/transpile.ts'
import { hasUsing, rewriteUsing } from '../checks/using-declarations.ts'
import { withoutMain } from './example-assets.ts'

/** Rejects with the line of a syntax error. In the `edited` files, even an unused import must exist, as in Node. */
export async function compile(texts: Texts, edited: readonly string[]): Promise<Pack> {
  const [error] = (await findSyntaxErrors(texts, edited)).values()
  if (error !== undefined) throw error
  const pack: Record<string, string> = {}
  for (const [path, text] of texts) {
    const code = transpile(path, withoutMain(text), { keepUnusedImports: edited.includes(path) })
    pack[path] = hasUsing(code) ? await withoutUsing(path, code) : code
  }
  return pack
}

/** Not every browser parses `using`. */
async function withoutUsing(path: string, code: string): Promise<string> {
  const { parse } = await import('@babel/parser')
  try {
    return rewriteUsing(code, parse(code, { sourceType: 'module', attachComment: false }).program)
  } catch (error) {
    // A browser without `using` would blame that declaration instead.
    const [, reason, line, column] = /^SyntaxError: (.*) \((\d+):(\d+)\)$/s.exec(String(error)) ?? []
    if (reason === undefined) throw error
    throw syntaxErrorAt(path, code, { line: Number(line), column: Number(column), reason })
  }
}
