/** `killed-next.ts ROOT COUNT` runs `next`, and kills itself in place of the rename that follows the first COUNT. */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { next } from '../../../chapters/commands/minikv/core/next.ts'

function dieAfterRenames(count: number): void {
  const rename = fs.renameSync
  let left = count
  fs.renameSync = (from, to) => (left-- === 0 ? process.kill(process.pid, 'SIGKILL') : rename(from, to))
  syncBuiltinESMExports()
}

const [root = '', count] = process.argv.slice(2)
dieAfterRenames(Number(count))
await next(root)
