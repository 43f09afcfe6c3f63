/**
 * Evaluates compiled modules so that stack traces show their paths and lines. Chromium and Firefox do that for `eval`
 * with a `sourceURL` comment. WebKit gives no position for code from `eval`, so there each module is imported from a
 * blob URL, and `withModulePaths` translates those URLs back.
 */

export class Evaluator {
  /** The path of each module that was imported from a blob URL. */
  readonly #pathsByUrl = new Map<string, string>()
  readonly #evalHasPositions = String(evaluateAs('probe.ts', 'new Error().stack')).includes('probe.ts')

  /** Returns the value of a JavaScript expression that has no side effects. Rejects if it has a syntax error. */
  async evaluate(path: string, expression: string): Promise<unknown> {
    if (this.#evalHasPositions) return evaluateAs(path, expression)
    const url = URL.createObjectURL(new Blob([`export default ${expression}`], { type: 'text/javascript' }))
    this.#pathsByUrl.set(url, path)
    try {
      // Without the template, the dev server adds its client to the worker, whose timer and logs count as the reader's.
      return (await import(/* @vite-ignore */ `${url}`)).default
    } catch (error) {
      evaluateAs(path, expression) // throws a syntax error in the same way as in other browsers
      throw error
    } finally {
      URL.revokeObjectURL(url)
    }
  }

  /** Replaces the blob URLs in a stack trace with the paths of their modules. */
  withModulePaths(stack: string): string {
    return stack.replace(/blob:\S+?(?=:\d+:\d+$)/gm, (url) => this.#pathsByUrl.get(url) ?? url)
  }
}

function evaluateAs(path: string, expression: string): unknown {
  // biome-ignore lint/security/noGlobalEval: running the reader's code is the purpose of this module
  return globalThis.eval(`${expression}\n//# sourceURL=${path}`)
}
