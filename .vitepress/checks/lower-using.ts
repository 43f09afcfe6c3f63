/** Compiles the `using` declarations of the book's modules, with Vite's parser. */
import { parseSync } from 'vite'
import { hasUsing, rewriteUsing } from '../theme/checks/using-declarations.ts'

/** Returns the JavaScript `code` with its `using` declarations compiled. */
export function lowerUsing(path: string, code: string): string {
  return hasUsing(code) ? rewriteUsing(code, parseSync(`${path}.js`, code).program) : code
}
