/** `killed-next.ts ROOT COUNT` runs `next`, and kills itself in place of the rename that follows the first COUNT. */
import { next } from '../../../chapters/commands/minikv/core/next.ts'
import { dieAfterRenames } from './die-after-renames.ts'

const [root = '', count] = process.argv.slice(2)
dieAfterRenames(Number(count))
await next(root)
