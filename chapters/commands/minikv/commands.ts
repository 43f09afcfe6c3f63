/** The commands of `npm run minikv` that work on the reader's program, and the help text. */
import { existsSync } from 'node:fs'
import Module from 'node:module'
import { join } from 'node:path'
import { CommandLineError, flagsConsumedByNpm, readCommand, runMain } from '../command-line.ts'
import { isLinked, root } from '../files/root.ts'
import { forShell } from '../terminal/for-shell.ts'
import { wrap } from '../terminal/wrap.ts'
import { addUser, useData } from './backups/data-users.ts'
import { parseInteger } from './cluster/node-flags.ts'
import type { Program } from './cluster/temporary-cluster.ts'
import { findStep } from './find-step.ts'
import { MINE, OURS } from './folder.ts'
import { untilInterrupted } from './interrupt.ts'
import { currentStep } from './progress/passes.ts'
import { isCore, readPosition } from './progress/position.ts'
import { STEPS } from './steps.ts'

const USAGE = `npm run minikv                 checks your current step, again on every save
npm run minikv status          says where you are, without running a check
npm run minikv hint [STEP]     prints the first hint for your task or that step
npm run minikv next [STEP]     supplies the next checkpoint and names your task;
                               with STEP, skips checkpoints that have no task,
                               and solves the tasks that may be skipped
npm run minikv solve [FILE]    backs up your task's files, and gives you ours
npm run minikv check [STEP]    checks a step once
    -- -t NAME, --name=NAME    runs only the checks whose name contains NAME
    -- --seed N                replays one run
    -- --seeds N               tries N seeds for each random check
    -- --inspect               repeats the failed run under a debugger
    -- --inspect-port N        does the same on a port other than 9229
npm run minikv run [-- FLAGS]  runs your main.ts with these flags
npm run minikv send PORT WORD… sends one command, and prints the reply
npm run minikv cluster         starts three nodes that you can kill
    -- --port N                moves their ports (default: 6401 to 6403)
    -- --log-bytes N           passes this flag to the nodes (after step 7a)
npm run minikv replace         replaces all three nodes under load, and looks
                               for every write (after step 7d)
    -- --kills N               also kills and restarts N random nodes
npm run minikv bench           measures your service, ours and etcd (after 6c)
    -- --rounds N              takes the median of N rounds (default: 5)
npm run minikv start STEP      backs up your code, and gives you ours from
                               before that step
npm run minikv resume [NAME]   lists your backups; with NAME, backs up your
                               code, and returns to that backup
npm run minikv compare [STEP]  compares your code with ours after that step
npm run minikv export FOLDER   writes your service as a project of its own,
                               or updates that project
    -- --downgrade             lets the update go back to an earlier step

Add the word ours to check, run, cluster, replace or bench to use our program.
A STEP is a step such as 5b, or one of its checkpoints, such as 5b.2.
Your program is in ${MINE}/. Its steps are:
${STEPS.map(({ id, title }) => `  ${id}  ${title}`).join('\n')}`

const ONLY_OURS = [0, 'only the word ours'] as const

/** npm runs a script in the book's folder, but paths are relative to where the user typed them. */
const cwd = isLinked ? root : (process.env.INIT_CWD ?? process.cwd())

async function main([command, ...args]: readonly string[]): Promise<number> {
  if (command === 'help' || [command, ...args].includes('--help')) {
    console.log(forShell(USAGE))
    return 0
  }
  const name = `npm run minikv ${command}`
  const word = (what: string) => readCommand(args, { name, options: {}, positionals: [1, what] }).positionals[0]
  switch (command) {
    case undefined: {
      flagsConsumedByNpm('npm run minikv', {})
      await (await import('./checking/watch.ts')).watch(root, untilInterrupted())
      return 0
    }
    case 'next': {
      const id = word('one step')
      const target = id === undefined ? undefined : findStep(id)
      return (await import('./core/command.ts')).runNext(root, target, untilInterrupted())
    }
    case 'solve': {
      const { solve } = await import('./core/solve.ts')
      const file = word('one file')
      console.log(wrap((file === undefined ? solve(root) : solve(root, file)).join('\n')))
      console.log('Read it, and then run npm run minikv check, which says what is next')
      return 0
    }
    case 'check':
      return checkOnce(args)
    case 'cluster':
      return startCluster(args)
    case 'replace':
      return replaceNodes(args)
    case 'bench':
      return compareSpeed(args)
    case 'start': {
      const id = word('one step')
      if (id === undefined) throw new CommandLineError(`${name} needs a step, such as 2a`)
      console.log((await import('./backups/start.ts')).startAt(root, findStep(id)))
      return 0
    }
    case 'resume': {
      const { runResume } = await import('./backups/resume.ts')
      runResume(root, word('one backup'))
      return 0
    }
    case 'compare': {
      const id = word('one step')
      const { compareWithOurs } = await import('./versions/compare.ts')
      const text = compareWithOurs(root, id === undefined ? currentStep(root) : findStep(id))
      await new Promise((done) => process.stdout.write(`${text}\n`, done)) // a pager takes its time
      return 0
    }
    case 'export':
      return exportProject(args)
    case 'hint':
      console.log((await import('../hint/command.ts')).describeHint(root, name, args, 'minikv'))
      return 0
    case 'status': {
      readCommand(args, { name, options: {}, positionals: [0, 'no arguments'] })
      console.log((await import('./status.ts')).describeStatus(root, 'npm run minikv'))
      return 0
    }
    default: {
      const meant = /^\d[a-z](?:\.\d)?$|^ours$|^--seed|^--inspect|^-t$/.test(command)
        ? `; try npm run minikv check ${command}`
        : ''
      throw new CommandLineError(`npm run minikv has no command "${command}"${meant}\n\n${USAGE.split('\n\n')[0]}`)
    }
  }
}

async function checkOnce(args: readonly string[]): Promise<number> {
  const { CHECK_FLAGS, parseSelection } = await import('./checking/check-once.ts')
  const { isOurs, rest } = takeOurs(args)
  const name = 'npm run minikv check'
  const { values, positionals } = readCommand(rest, { name, options: CHECK_FLAGS, positionals: [1, 'one step'] })
  const step = positionals[0] === undefined ? undefined : findStep(positionals[0])
  const { check } = await import('./checking/check.ts')
  return (await check(root, { step, isOurs, ...parseSelection(values), signal: untilInterrupted() })) ? 0 : 1
}

async function startCluster(args: readonly string[]): Promise<number> {
  const { isOurs, rest } = takeOurs(args)
  const command = `npm run minikv cluster${isOurs ? ' ours' : ''}`
  const { CLUSTER_FLAGS, runCluster } = await import('./cluster/cluster.ts')
  const { values } = readCommand(rest, { name: command, options: CLUSTER_FLAGS, positionals: ONLY_OURS })
  const advice = 'A cluster needs step 5a. To try our program, run npm run minikv cluster ours'
  const { folderOfOurCluster } = await import('./backups/our-cluster.ts')
  const data = isOurs ? folderOfOurCluster(root) : '.data/minikv-cluster'
  const isInBackups = `${data}/`.startsWith('.data/minikv-cluster/')
  if (isInBackups) useData(root, 'minikv-cluster')
  return runCluster({
    program: programOf(isOurs).args,
    cwd: root,
    data,
    onSpawn: isInBackups ? (pid) => addUser(root, 'minikv-cluster', pid) : undefined,
    port: values.port,
    logBytes: values['log-bytes'],
    command,
    advice: `All nodes have exited.${isOurs ? '' : ` ${advice}`}`,
  })
}

async function replaceNodes(args: readonly string[]): Promise<number> {
  const { isOurs, rest } = takeOurs(args)
  const name = `npm run minikv replace${isOurs ? ' ours' : ''}`
  const { values } = readCommand(rest, { name, options: { kills: { type: 'string' } }, positionals: ONLY_OURS })
  const { KILLS_MAX, replaceAllNodes } = await import('./cluster/replace.ts')
  const kills = parseInteger('kills', values.kills, 0, KILLS_MAX) ?? 0
  return replaceAllNodes(programOf(isOurs), `${isOurs ? 'Our' : 'Your'} minikv`, kills).catch((cause: Error) => {
    throw isOurs ? cause : new Error(`${cause.message}\n${adviceFor('replace', '7d')}`, { cause })
  })
}

async function compareSpeed(args: readonly string[]): Promise<number> {
  const { isOurs, rest } = takeOurs(args)
  const name = `npm run minikv bench${isOurs ? ' ours' : ''}`
  const { values } = readCommand(rest, { name, options: { rounds: { type: 'string' } }, positionals: ONLY_OURS })
  const rounds = parseInteger('rounds', values.rounds, 1, 100)
  const { bench, minikvSystem } = await import('./bench/bench.ts')
  const mine = isOurs ? [] : [{ ...minikvSystem('your minikv', programOf(false)), advice: adviceFor('bench', '6c') }]
  await bench([...mine, minikvSystem('our minikv', programOf(true))], rounds)
  return 0
}

async function exportProject(args: readonly string[]): Promise<number> {
  const command = 'npm run minikv export'
  const options = { downgrade: { type: 'boolean' } } as const
  const { values, positionals } = readCommand(args, { name: command, options, positionals: [1, 'one folder'] })
  const [name] = positionals
  if (name === undefined) throw new CommandLineError(`${command} needs a folder, such as ../minikv`)
  const { exportMine } = await import('./export/export.ts')
  const allowsDowngrade = values.downgrade === true
  console.log(await exportMine(root, { name, cwd, allowsDowngrade, signal: untilInterrupted() }))
  return 0
}

function adviceFor(command: string, step: string): string {
  return `This command needs a program that passes npm run minikv check ${step}\nTo try our program, run npm run minikv ${command} ours`
}

/** Runs the program in this process, so that it gets the terminal, the signals and the exit code without a go-between. */
async function runProgram(args: readonly string[]): Promise<void> {
  const [first, ...others] = args
  const consumed = flagsConsumedByNpm('npm run minikv run', {
    dir: { type: 'string' },
    port: { type: 'string' },
    host: { type: 'string' },
    id: { type: 'string' },
    peers: { type: 'string' },
    'log-bytes': { type: 'string' },
    join: { type: 'boolean' },
  })
  const file = mainFileOf(first === 'ours')
  const flags = [...consumed, ...(first === 'ours' || first === 'mine' ? others : args)]
  const { claimDirectory } = await import('./run-directory.ts')
  const launch = claimDirectory(root, cwd, flags, first === 'ours')
  process.argv = [process.execPath, file, ...launch.flags]
  process.chdir(launch.cwd)
  Module.runMain() // unlike an import, this makes the file the entry point, with `import.meta.main`
}

/** Removes the word `ours`. `mine`, which other commands take, is the default here. */
function takeOurs(args: readonly string[]): { readonly isOurs: boolean; readonly rest: readonly string[] } {
  return { isOurs: args.includes('ours'), rest: args.filter((arg) => arg !== 'ours' && arg !== 'mine') }
}

function programOf(isOurs: boolean): Program {
  return { args: [...process.execArgv, mainFileOf(isOurs)], cwd: root } // these flags load TypeScript
}

function mainFileOf(isOurs: boolean): string {
  const file = `${isOurs ? OURS : MINE}/main.ts`
  if (existsSync(join(root, file))) return join(root, file)
  const position = isOurs ? undefined : readPosition(root)
  const remedy = isCore(position)
    ? `run npm run minikv next ${position?.checkpoint.id}`
    : 'begin again with npm run minikv start 1a'
  throw new Error(`${file} is missing. Restore it, or ${remedy}`)
}

/** Runs the command that these arguments name, and ends the process, except after `run`. */
export async function runCommand(words: readonly string[]): Promise<void> {
  if (process.env.npm_config_ours)
    runMain(() => Promise.reject(new Error('ours is a word, not a flag; omit the dashes')))
  else if (words[0] === 'run') await runProgram(words.slice(1)).catch((error) => runMain(() => Promise.reject(error)))
  else runMain(() => main(words))
}
