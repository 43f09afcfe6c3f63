/**
 * Reports syntax errors with their line. Sucrase accepts some errors that the engine finds later, such as a duplicate
 * `let`, or `await` outside an async function.
 */

const requestTimeoutMs = 1_000

/** Returns an error in the terminal's format, followed by the offending line. */
export function syntaxErrorAt(
  path: string,
  text: string,
  { line, column, reason }: { readonly line: number; readonly column: number; readonly reason: string },
): Error {
  const lines = text.split('\n')
  const shown = lines[line - 1]?.trim() ?? ''
  const place = line > lines.length || shown === '' ? ', at its end' : ''
  return new Error(`a syntax error in ${path}, line ${line}, column ${column}: ${reason}${place}\n  ${shown}`.trimEnd())
}

/**
 * Adds the position to a `SyntaxError`. Only Firefox reports one for `eval`, so in other browsers the text is loaded
 * as a worker script, which fails to parse and never runs.
 */
export async function placeOfSyntaxError(path: string, text: string, error: unknown): Promise<unknown> {
  if (!(error instanceof SyntaxError)) return error
  if ('lineNumber' in error && 'columnNumber' in error) {
    const place = { line: Number(error.lineNumber), column: Number(error.columnNumber) }
    return syntaxErrorAt(path, text, { ...place, reason: error.message })
  }
  const address = URL.createObjectURL(new Blob([text]))
  const worker = new Worker(address)
  try {
    const { lineno, colno } = await new Promise<ErrorEvent>((resolve, reject) => {
      worker.onerror = (event) => {
        event.preventDefault() // or it would also count as an uncaught error of this thread
        if (event.lineno > 0) resolve(event)
        else reject(error)
      }
      setTimeout(reject, requestTimeoutMs)
    })
    return syntaxErrorAt(path, text, { line: lineno, column: colno, reason: error.message })
  } catch {
    return new Error(`a syntax error in ${path}: ${error.message}`)
  } finally {
    worker.terminate()
    URL.revokeObjectURL(address)
  }
}
