/** `npm run hint` prints one hint for the reader's current work, or for the work that they name. */
import { runMain } from './command-line.ts'
import { root } from './files/root.ts'
import { describeHint } from './hint/command.ts'

runMain(async () => {
  console.log(describeHint(root, 'npm run hint', process.argv.slice(2)))
  return 0
})
