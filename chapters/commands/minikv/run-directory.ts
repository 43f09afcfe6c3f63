/** Chooses the data directory of `minikv run`. Our program has its own, because an earlier one can't read its log. */
import fs from 'node:fs'
import { join, resolve, sep } from 'node:path'
import { parseArgs } from 'node:util'
import { recoverRecords } from '#minikv/record'
import { forShell } from '../terminal/for-shell.ts'
import { copyFolder, DATA, DATA_FOLDERS, isFolder } from './backups/data-folders.ts'
import { useData, usersOf } from './backups/data-users.ts'

/** The program's own default. Before 0.11.0, `run ours` used it too. */
const DEFAULT = `${DATA}/minikv`
const OURS = `${DATA}/minikv-ours`
/** Our program refuses a directory that has any other log. */
const OUR_LOG = /^(?:store|raft-.+)\.wal$/

/** How to start the program. */
export interface Launch {
  /** The working directory, against which the program resolves its data directory. */
  readonly cwd: string
  readonly flags: readonly string[]
}

/**
 * Chooses the book's data, unless `--dir` names a directory, which is relative to `typedIn`. Keeps backups from touching
 * that data while this process runs.
 */
export function claimDirectory(root: string, typedIn: string, flags: readonly string[], isOurs: boolean): Launch {
  const { dir } = parseArgs({ args: [...flags], options: { dir: { type: 'string' } }, strict: false }).values
  if (typeof dir === 'string') {
    const directory = resolve(typedIn, dir)
    const folder = DATA_FOLDERS.find((name) => `${directory}${sep}`.startsWith(join(root, DATA, name, sep)))
    if (folder !== undefined) useData(root, folder)
    return { cwd: typedIn, flags }
  }
  mentionOtherData(root, typedIn, isOurs)
  if (isOurs) {
    adoptEarlierData(root)
    return { cwd: root, flags: ['--dir', OURS, ...flags] }
  }
  useData(root, 'minikv')
  return { cwd: root, flags } // the program of stage 1 has no --dir
}

/** Before 0.21.0, a run kept its data below the folder in which it was typed. */
function mentionOtherData(root: string, typedIn: string, isOurs: boolean): void {
  const directory = isOurs ? OURS : DEFAULT
  if (!isFolder(join(typedIn, directory)) || fs.realpathSync(typedIn) === fs.realpathSync(root)) return
  const command = `npm run minikv run${isOurs ? ' ours' : ''} -- --dir ${directory}`
  console.error(forShell(`This run uses the book's data. To open this folder's own, run ${command}`))
}

/** Starts our directory as a copy of the default one, which may have what our program stored there earlier. */
function adoptEarlierData(root: string): void {
  if (fs.existsSync(join(root, OURS)) || !hasReadableLog(join(root, DEFAULT))) return
  const [user] = usersOf(root, 'minikv')
  if (user === undefined) copyFolder(root, join(root, DEFAULT), join(root, OURS))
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
