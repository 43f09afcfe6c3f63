/**
 * A Vite plugin that makes the reference code run faster in Vitest.
 *
 * Vitest turns each use of an import into a call of a getter on a hash table, which V8 can't inline. A lint rule
 * ensures that the exports of the solutions never change, so plain properties behave the same. It leaves
 * out minikv, which is exempt from that rule.
 */
import type { Plugin } from 'vite'

/** Runs at the end of a module. Enumerating an object that inherits from `exports` gives `exports` a fixed layout. */
const EPILOGUE = `
;((exports) => {
  for (const name of Object.keys(exports))
    Object.defineProperty(exports, name, { value: exports[name], writable: true })
  for (const _ in Object.create(exports));
})(__vite_ssr_exports__)
`

export const constantExports: Plugin = {
  name: 'constant-exports',
  enforce: 'post',
  transform: (code, id) =>
    /\/solutions\/(?!minikv).*\.ts$/.test(id) ? { code: code + EPILOGUE, map: null } : undefined,
}
