/**
 * `npx tsx test/show.ts five-senders` runs an example program from a page, and prints its output. With `-C mine-1.1`
 * after `tsx`, it uses your file for that exercise. Time is simulated, so the program never waits.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { CommandLineError, readCommand, runMain } from '../chapters/commands/command-line.ts'
import { filesBelow } from '../chapters/commands/files.ts'
import { rejectOnUncaughtError } from '../chapters/commands/play.ts'
import { outputOf } from './harness/program.ts'

const command = { name: 'npx tsx test/show.ts', options: {}, positionals: [Infinity, 'programs'] } as const

/** Finds the example programs, by their hyphenated names. */
function findPrograms(folder: string): ReadonlyMap<string, { readonly file: string; readonly name: string }> {
  const files = filesBelow(folder, '.ts').filter((file) => file.includes('/programs/'))
  return new Map(
    files.flatMap((file) => {
      const text = readFileSync(join(folder, file), 'utf8')
      return [...text.matchAll(/^export async function (\w+)\([^()]*: Program\)/gm)].map(([, name = '']) => {
        return [name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`), { file: join(folder, file), name }]
      })
    }),
  )
}

async function show(): Promise<number> {
  const { positionals } = readCommand(process.argv.slice(2), command)
  const programs = findPrograms(import.meta.dirname)
  const unknown = positionals.find((word) => !programs.has(word))
  if (positionals.length === 0 || unknown !== undefined) {
    const problem = unknown === undefined ? 'name a program to run.' : `there is no program "${unknown}".`
    throw new CommandLineError(`${problem} Available programs: ${[...programs.keys()].sort().join(', ')}`)
  }
  for (const word of positionals) {
    const { file = '', name = '' } = programs.get(word) ?? {}
    const module = await import(pathToFileURL(file).href)
    console.log(`${word}\n${'-'.repeat(word.length)}\n${await outputOf(module[name])}`)
  }
  return 0
}

runMain(() => Promise.race([show(), rejectOnUncaughtError()]))
