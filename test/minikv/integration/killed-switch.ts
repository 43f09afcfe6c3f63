/** `killed-switch.ts ROOT TARGET [COUNT]` resumes a backup or opens a task, and kills itself after COUNT renames. */

import { resume } from '../../../chapters/commands/minikv/backups/resume.ts'
import { openTask } from '../../../chapters/commands/minikv/backups/start.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { dieAfterRenames } from './die-after-renames.ts'

const [root = '', target = '', count] = process.argv.slice(2)
if (count !== undefined) dieAfterRenames(Number(count))
if (target.startsWith('minikv')) resume(root, target)
else openTask(root, findStep(target))
