/** Describes and ranks backups by the reader's work in them. This module does no I/O, so that the site can use it too. */
import type { Backup } from './backups.ts'

/** Returns the first of the backups with the most written tasks, and never one whose program is ours. */
export function recommendBackup(backups: readonly Backup[]): Backup | undefined {
  return backups.filter(({ hasOwnCode }) => hasOwnCode).sort((a, b) => b.written.length - a.written.length)[0]
}

export function describeWork(backup: Backup): string {
  return `${describeCode(backup)}${backup.hasData ? ', with data' : ''}`
}

function describeCode({ hasOwnCode, isAllOurs, written }: Backup): string {
  if (written.length > 0) return `${written.length} ${written.length === 1 ? 'task' : 'tasks'} written`
  if (hasOwnCode) return 'your edits'
  return isAllOurs ? 'only our code' : 'our code, and perhaps yours'
}
