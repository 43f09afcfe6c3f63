/** Compiles the files that the reader has written or edited. All other modules come compiled in their packs. */
import type { Pack } from '../checks/check-assets.ts'
import type { Texts } from '../checks/messages.ts'
import { transpile } from '../checks/transpile.ts'
import { hasUsing, rewriteUsing } from '../checks/using-declarations.ts'
import { withoutMain } from './example-assets.ts'

/** Rejects with the line of a syntax error. In the `edited` files, even an unused import must exist, as in Node. */
export async function compile(texts: Texts, edited: readonly string[]): Promise<Pack> {
  const pack: Record<string, string> = {}
  for (const [path, text] of texts) {
    const code = transpile(path, withoutMain(text), { keepUnusedImports: edited.includes(path) })
    pack[path] = hasUsing(code) ? await withoutUsing(code) : code
  }
  return pack
}

async function withoutUsing(code: string): Promise<string> {
  const { parse } = await import('@babel/parser')
  try {
    return rewriteUsing(code, parse(code, { sourceType: 'module', attachComment: false }).program)
  } catch (error) {
    if (error instanceof SyntaxError) return code // the linker reports it with its line
    throw error
  }
}
