/** A setup file that hides from the code under test that Vitest has forked its process. */
import { V8_FLAGS } from './v8-flags.ts'

delete process.send // a node would report its status to Vitest, which keeps its own reference to the function
process.execArgv = process.execArgv.filter((flag) => !V8_FLAGS.includes(flag)) // child processes would inherit them
