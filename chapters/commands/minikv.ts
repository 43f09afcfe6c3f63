/** `npm run minikv` checks, runs and exports the key-value service that the reader writes in chapters 1 to 7. */
import { runMain } from './command-line.ts'

const words = process.argv.slice(2)
// A reader types `send` many times in a row, so it doesn't wait for the modules that read their progress.
if (words[0] === 'send') runMain(async () => (await import('./minikv/client/send.ts')).runSend(words.slice(1)))
else await (await import('./minikv/commands.ts')).runCommand(words)
