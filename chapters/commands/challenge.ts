/** `npm run challenge broadcast` tests the reader's solution to a challenge, or with `--bin` a program in any language. */
import { CHALLENGES, WORKLOADS } from '#challenges/catalog'
import { parseArguments, USAGE } from './challenge/arguments.ts'
import { describeInterface, describeLevels } from './challenge/describe.ts'
import { testAsProcesses } from './challenge/processes.ts'
import { testInSimulator } from './challenge/simulated.ts'
import { CommandLineError, runMain } from './command-line.ts'
import { root } from './files/root.ts'
import { withLineFeeds } from './files/text-file.ts'
import { readProgress, textsOf } from './progress/progress.ts'
import { isChallengeStale } from './progress/record-challenge.ts'
import { isPristine } from './reader-files/fingerprint.ts'
import { starterOf } from './reader-files/starters.ts'
import { forShell } from './terminal/for-shell.ts'
import { invitationToRead } from './terminal/site-address.ts'

const USAGE_EXIT_CODE = 2

async function main(): Promise<number> {
  const { name, flags } = parseArguments(process.argv.slice(2))
  if (flags.help || (name === undefined && Object.keys(flags).length === 0)) {
    console.log(forShell(flags.help ? USAGE : list()))
    return 0
  }
  const cwd = process.env.INIT_CWD ?? process.cwd() // npm runs a script in the book's folder
  const challenge = CHALLENGES.find((each) => each.name === name)
  const workload = name !== undefined && Object.hasOwn(WORKLOADS, name) ? WORKLOADS[name] : undefined
  if (flags.interface || (flags.levels && challenge !== undefined)) {
    if (flags.levels && challenge !== undefined) console.log(describeLevels(challenge))
    if (flags.interface) console.log(describeInterface())
    return 0
  }
  const { bin } = flags
  if (bin !== undefined && name !== undefined && workload !== undefined)
    return (await testAsProcesses({ name, workload, challenge }, { ...flags, bin }, cwd)) ? 0 : 1
  if (challenge !== undefined) return (await testInSimulator(challenge, flags, cwd)) ? 0 : 1
  if (workload !== undefined) throw new CommandLineError(`${name} has no levels; test a program against it with --bin`)
  const names = bin === undefined ? CHALLENGES.map((each) => each.name) : Object.keys(WORKLOADS)
  const problem =
    name === undefined ? 'name a challenge before the flags' : `there is no challenge ${JSON.stringify(name)}`
  throw new CommandLineError(`${problem}; choose from ${names.join(', ')}`)
}

function list(): string {
  const progress = readProgress(root)
  const lines = CHALLENGES.map(({ name, levels }) => {
    const text = withLineFeeds(textsOf(root, [starterOf(name).mine]).join(''))
    const recorded = progress[name]
    const isChecked = recorded !== undefined && !isChallengeStale(root, name, recorded)
    const passed = `${isChecked ? recorded.passed : 0} of ${levels.length} levels passed`
    return `  ${name.padEnd(16)} ${isChecked || isPristine(text) ? passed : 'your latest edit has not been tested yet'}`
  })
  return `${lines.join('\n')}\n\n${invitationToRead(root, '/challenges/echo')}\nStart with npm run challenge echo\nFor its levels and the Node interface, run npm run challenge echo -- --levels --interface\nFor the flags, run npm run challenge -- --help`
}

runMain(() =>
  main().catch((error: unknown) => {
    if (!(error instanceof CommandLineError)) throw error
    console.error(forShell(error.message))
    return USAGE_EXIT_CODE
  }),
)
