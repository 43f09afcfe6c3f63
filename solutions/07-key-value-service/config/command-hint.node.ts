/**
 * Formats the commands that messages suggest, so that they work in the user's installation. The service is run as `npm
 * run kv` in the book's folder, and as `quorum kv` where the book is installed as a package.
 */

/** Matches the commands that `mine` applies to. The one without a name starts the service. */
const RUNS_READER_MODULES = /^(?:$|…|(?:add-node|remove-node|restart|renew|load)\b)/

/**
 * Formats a command for this installation: `commandHint('add-node', '--leases')`. npm needs `--` before flags. On
 * Windows the `--` is quoted, because PowerShell can remove an unquoted `--`. In a process that runs the reader's
 * modules, the command keeps `mine`.
 */
export function commandHint(words = '', flags = '', platform: string = process.platform): string {
  const dashes = platform === 'win32' ? '"--"' : '--'
  const isPackage = process.env.QUORUM_FOLDER !== undefined
  const isMine = RUNS_READER_MODULES.test(words) && process.execArgv.some((arg) => /^(?:--conditions=)?mine-/.test(arg))
  const script = isMine ? 'npm run kv mine' : 'npm run kv'
  const parts = isPackage ? ['quorum kv', words, flags] : [script, words, flags && `${dashes} ${flags}`]
  return parts.filter((part) => part !== '').join(' ')
}
