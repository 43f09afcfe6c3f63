/** `killed-next.ts ROOT COUNT` runs `next`, and kills itself in place of the rename that follows the first COUNT. */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { next } from '../../../chapters/commands/minikv/core/next.ts'

const [root = '', count] = process.argv.slice(2)
const rename = fs.renameSync
let left = Number(count)
fs.renameSync = (from, to) => (left-- === 0 ? process.kill(process.pid, 'SIGKILL') : rename(from, to))
syncBuiltinESMExports()
await next(root)
