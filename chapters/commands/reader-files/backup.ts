/** Names the backup that is made before a reader's file is replaced. Git ignores these backups. */
import { existsSync, lstatSync, readdirSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

/** Returns the path of the newest backup of `file`, if there is one. A new backup may have the number of a deleted one. */
export function latestBackupOf(root: string, file: string): string | undefined {
  const [folder, name] = [join(root, dirname(file)), basename(file)]
  const modifiedMs = (backup: string) => lstatSync(join(root, backup)).mtimeMs
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter((entry) => entry.replace(/-\d+$/, '') === `${name}.mine-backup`)
    .map((entry) => file + entry.slice(name.length))
    .sort((one, other) => modifiedMs(one) - modifiedMs(other) || one.localeCompare(other, 'en', { numeric: true }))
    .at(-1)
}

/** Returns an unused backup path next to `file`: `channel.ts.mine-backup`, `channel.ts.mine-backup-2`, … */
export function backupFor(root: string, file: string): string {
  const isTaken = (path: string) => lstatSync(join(root, path), { throwIfNoEntry: false }) !== undefined
  let backup = `${file}.mine-backup`
  for (let n = 2; isTaken(backup); n++) backup = `${file}.mine-backup-${n}`
  return backup
}
