/**
 * `npx tsx test/show.ts five-senders` runs an example program from a page, and prints its output. With `-C mine-1.1`
 * after `tsx`, it uses your file for that exercise. Time is simulated, so the program never waits.
 */
import '../chapters/commands/require-node.mjs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { CommandLineError, readCommand, runMain } from '../chapters/commands/command-line.ts'
import { findPrograms } from '../chapters/commands/contents/example-programs.ts'
import { rejectOnUncaughtError } from '../chapters/commands/play.ts'
import { runProgram } from './harness/program.ts'

const command = { name: 'npx tsx test/show.ts', options: {}, positionals: [Infinity, 'programs'] } as const

const root = join(import.meta.dirname, '..')

async function show(): Promise<number> {
  const { positionals } = readCommand(process.argv.slice(2), command)
  const programs = findPrograms(root)
  const unknown = positionals.find((word) => !programs.has(word))
  if (positionals.length === 0 || unknown !== undefined) {
    const problem = unknown === undefined ? 'name a program to run.' : `there is no program "${unknown}".`
    throw new CommandLineError(`${problem} Available programs: ${[...programs.keys()].sort().join(', ')}`)
  }
  for (const word of positionals) {
    const { file = '', exportName = '' } = programs.get(word) ?? {}
    const module = await import(pathToFileURL(join(root, file)).href)
    console.log(`${word}\n${'-'.repeat(word.length)}`)
    await runProgram(module[exportName], (line) => console.log(line))
    console.log()
  }
  return 0
}

/** Matches a stack frame in an exercise or an example program. */
const EDITABLE_PLACE = /(?:chapters\/\d\d-[\w-]+|test\/[\w-]+\/programs)\/[\w./-]+\.ts:\d+/

/** Ends the output with the error's line, and leaves its message to `runMain`. */
function printPlace(error: unknown): never {
  const stack = error instanceof Error ? (error.stack ?? '') : ''
  const place = EDITABLE_PLACE.exec(stack.replaceAll('\\', '/'))
  if (place !== null) console.log(`\nAn error was thrown at ${place[0]}`)
  throw error
}

runMain(() => Promise.race([show(), rejectOnUncaughtError()]).catch(printPlace))
