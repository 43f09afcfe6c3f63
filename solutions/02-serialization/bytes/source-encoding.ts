/** Explains why a source file's encoding is wrong, for minikv's checks and for the book's commands. */

const remedy = 'save it as UTF-8 (in VS Code: Change File Encoding, Save with Encoding, UTF-8)'

/**
 * Returns an error message with a remedy if the file is UTF-16 or UTF-32, and otherwise `undefined`. `file` is the name
 * to show. Both encodings are detected even without a byte-order mark, because they put a zero byte in every ASCII
 * character.
 */
export function encodingError(file: string, bytes: Uint8Array): string | undefined {
  const encoding = wideEncoding(bytes)
  return encoding && `${file} is saved as ${encoding}, which TypeScript tools don't read: ${remedy}`
}

function wideEncoding(bytes: Uint8Array): string | undefined {
  const [first = 1, second = 1, third = 1, fourth = 1] = bytes
  if (first === 0xff && second === 0xfe) return third === 0 && fourth === 0 ? 'UTF-32' : 'UTF-16'
  if (first === 0xfe && second === 0xff) return 'UTF-16'
  const zeros = [first, second, third, fourth].filter((byte) => byte === 0).length
  if (zeros === 3) return 'UTF-32'
  return zeros === 2 ? 'UTF-16' : undefined
}

/**
 * Returns a warning with the line of the first character that is not valid UTF-8, or `undefined`. Such a file runs, but
 * the character is replaced, which is harmless in a comment and confusing in a string.
 */
export function invalidUtf8Warning(file: string, bytes: Uint8Array): string | undefined {
  const lines = new TextDecoder().decode(bytes).split('\n')
  const index = lines.findIndex((line) => line.includes('\uFFFD'))
  if (index < 0 || isUtf8(bytes)) return undefined
  return `${file}, line ${index + 1}, has a character that isn't UTF-8, and will be misread: ${remedy}`
}

function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes)
    return true
  } catch {
    return false
  }
}
