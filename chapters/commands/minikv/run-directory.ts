/** Chooses the data directory of `minikv run`. Our program has its own, because an earlier one can't read its log. */
import fs from 'node:fs'
import { join, resolve, sep } from 'node:path'
import { parseArgs } from 'node:util'
import { recoverRecords } from '#minikv/record'
import { copyFolder, DATA, DATA_FOLDERS } from './backups/data-folders.ts'
import { useData, usersOf } from './backups/data-users.ts'

/** The program's own default. Before 0.11.0, `run ours` used it too. */
const DEFAULT = `${DATA}/minikv`
const OURS = `${DATA}/minikv-ours`
/** Our program refuses a directory that has any other log. */
const OUR_LOG = /^(?:store|raft-.+)\.wal$/

/** Returns the program's flags, and keeps backups from touching its directory while this process runs. */
export function claimDirectory(
  root: string,
  cwd: string,
  flags: readonly string[],
  isOurs: boolean,
): readonly string[] {
  const { dir } = parseArgs({ args: [...flags], options: { dir: { type: 'string' } }, strict: false }).values
  if (isOurs && dir === undefined) {
    adoptEarlierData(cwd)
    return ['--dir', OURS, ...flags]
  }
  const directory = resolve(cwd, typeof dir === 'string' ? dir : DEFAULT)
  const folder = DATA_FOLDERS.find((name) => `${directory}${sep}`.startsWith(join(root, DATA, name, sep)))
  if (folder !== undefined) useData(root, folder)
  return flags
}

/** Starts our directory as a copy of the default one, which may have what our program stored there earlier. */
function adoptEarlierData(cwd: string): void {
  if (fs.existsSync(join(cwd, OURS)) || !hasReadableLog(join(cwd, DEFAULT))) return
  const [user] = usersOf(cwd, 'minikv')
  if (user === undefined) copyFolder(cwd, join(cwd, DEFAULT), join(cwd, OURS))
  const start = user === undefined ? `as a copy of ${DEFAULT}/` : `empty, because process ${user} is using ${DEFAULT}/`
  console.error(`Our program keeps its data in ${OURS}/, which starts ${start}.`)
}

function hasReadableLog(directory: string): boolean {
  try {
    const logs = fs.readdirSync(directory).filter((name) => name.endsWith('.wal'))
    if (logs.length > 1 || !logs.every((name) => OUR_LOG.test(name))) return false
    return logs.some((name) => recoverRecords(fs.readFileSync(join(directory, name))).length > 0)
  } catch {
    return false // the directory is missing, or its log has the reader's own format
  }
}
