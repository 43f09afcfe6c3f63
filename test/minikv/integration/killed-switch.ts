/**
 * `killed-switch.ts ROOT TARGET [COUNT]` resumes a backup, opens a task or imports from the book at an absolute path, and
 * kills itself after COUNT renames.
 */

import { isAbsolute } from 'node:path'
import { resume } from '../../../chapters/commands/minikv/backups/resume.ts'
import { openTask } from '../../../chapters/commands/minikv/backups/start.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { importFromFolder } from '../../../chapters/update/from-folder.ts'
import { dieAfterRenames } from './die-after-renames.ts'

const [root = '', target = '', count] = process.argv.slice(2)
if (count !== undefined) dieAfterRenames(Number(count))
if (isAbsolute(target)) importFromFolder(target, root)
else if (target.startsWith('minikv')) resume(root, target)
else openTask(root, findStep(target))
