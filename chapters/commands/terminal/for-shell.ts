/**
 * Adapts the commands in printed text to the platform's shells. PowerShell can consume a bare `--` before npm
 * receives it. It passes on a quoted `"--"`, as does every other Windows shell.
 */

/** On Windows, turns `npm run learn -- --all` into `npm run learn "--" --all`. Elsewhere, returns `text` unchanged. */
export function forShell(text: string, platform: string = process.platform): string {
  if (platform !== 'win32') return text
  return text.replaceAll(/(\bnpm (?:run [\w-]+|start|test)\b[^\n]*? )-- /g, '$1"--" ')
}

/** Returns a path or another argument in a form that the platform's shell reads as one word. */
export function quoteForShell(word: string, platform: string = process.platform): string {
  if (/^[\w./,-]+$/.test(word)) return word
  return platform === 'win32' ? `"${word.replaceAll('"', '\\"')}"` : `'${word.replaceAll("'", "'\\''")}'`
}
