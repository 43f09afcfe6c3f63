/**
 * `change-program.ts ROOT TARGET [COPIES]` runs `next`, resumes a backup, opens a task or imports from the book at an
 * absolute path. Before each rename, it copies ROOT into a numbered folder in COPIES.
 */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { isAbsolute, join } from 'node:path'
import { resume } from '../../../chapters/commands/minikv/backups/resume.ts'
import { openTask } from '../../../chapters/commands/minikv/backups/start.ts'
import { next } from '../../../chapters/commands/minikv/core/next.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { importFromFolder } from '../../../chapters/update/from-folder.ts'

const [root = '', target = '', copies] = process.argv.slice(2)
if (copies !== undefined) {
  const rename = fs.renameSync
  let count = 0
  fs.renameSync = (from, to) => {
    fs.cpSync(root, join(copies, String(count++)), { recursive: true })
    rename(from, to)
  }
  syncBuiltinESMExports()
}
if (isAbsolute(target)) importFromFolder(target, root)
else if (target === 'next') await next(root)
else if (target.startsWith('minikv')) resume(root, target)
else openTask(root, findStep(target))
