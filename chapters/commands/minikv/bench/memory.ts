/** Asks the operating system how much memory other processes use. */
import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'

/** Returns the resident memory (RSS) of the largest of the processes, or `NaN` if the system doesn't tell. */
export async function largestMemoryMb(pids: readonly (number | undefined)[]): Promise<number> {
  const sizes = await Promise.all(pids.map((pid) => residentBytes(pid).catch(() => Number.NaN)))
  return Math.max(...sizes) / 1e6
}

async function residentBytes(pid: number | undefined): Promise<number> {
  const ask = async (file: string, ...args: string[]) =>
    Number.parseInt((await promisify(execFile)(file, args)).stdout, 10)
  if (process.platform === 'win32')
    return ask('powershell', '-NoProfile', '-Command', `(Get-Process -Id ${pid}).WorkingSet64`)
  if (process.platform !== 'linux') return 1024 * (await ask('ps', '-o', 'rss=', '-p', `${pid}`))
  return 1024 * Number(/^VmRSS:\s*(\d+)/m.exec(await readFile(`/proc/${pid}/status`, 'utf8'))?.[1])
}
