/** Records which processes use the data in `.data/`. A node whose directory moved away would restart with an empty log. */
import fs from 'node:fs'
import { join } from 'node:path'

/** The folders of `minikv run` and `minikv cluster`. */
export const DATA_FOLDERS = ['minikv', 'minikv-cluster'] as const
export type DataFolder = (typeof DATA_FOLDERS)[number]

/** It has an empty file for each user, named by its process ID. */
function registryOf(root: string, folder: DataFolder): string {
  return join(root, '.data', 'minikv-users', folder)
}

/** Counts this process as a user of the folder until it ends. */
export function useData(root: string, folder: DataFolder): void {
  try {
    usersOf(root, folder)
    fs.mkdirSync(registryOf(root, folder), { recursive: true })
    fs.writeFileSync(join(registryOf(root, folder), String(process.pid)), '')
  } catch {
    // The program itself reports a directory that it needs and can't write.
  }
}

/** Returns the IDs of the running users, and forgets the others, because IDs get reused. */
export function usersOf(root: string, folder: DataFolder): readonly string[] {
  const registry = registryOf(root, folder)
  const pids = fs.existsSync(registry) ? fs.readdirSync(registry) : []
  const running = pids.filter(isRunning)
  for (const pid of pids) if (!running.includes(pid)) fs.rmSync(join(registry, pid), { force: true })
  return running
}

function isRunning(pid: string): boolean {
  try {
    return process.kill(Number(pid), 0) // signal 0 only tests whether the process exists
  } catch {
    return false
  }
}
