/** Simulates a crash in the middle of a command. */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'

/** Kills this process in place of the rename that follows the first `count`. */
export function dieAfterRenames(count: number): void {
  const rename = fs.renameSync
  let left = count
  fs.renameSync = (from, to) => (left-- === 0 ? process.kill(process.pid, 'SIGKILL') : rename(from, to))
  syncBuiltinESMExports()
}
