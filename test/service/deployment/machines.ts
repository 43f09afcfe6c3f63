/**
 * Simulates the machines that a page reaches by `ssh` and `scp` with local folders and addresses: 10.0.0.1 becomes
 * 127.0.0.2, and so on. A test can then run the page's commands verbatim.
 */
import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { splitHeading } from '../../../chapters/commands/contents/headings.ts'
import manifest from '../../../package.json' with { type: 'json' }
import { argumentsToRun } from '../../harness/bundled-script.ts'

const book = join(import.meta.dirname, '../../..')

/** Fake programs. Each machine's home directory is a folder under `MACHINES`. */
const PROGRAMS = {
  scp: '[ "$1" = -r ] && shift; for to; do :; done; host=$(echo "$to" | cut -d: -f1) place=$(echo "$to" | cut -d: -f2); mkdir -p "$MACHINES/$host" && while [ $# -gt 1 ]; do cp -r "$1" "$MACHINES/$host/$place" || exit; shift; done',
  kubectl: 'cat > applied',
  ssh: '[ "$1" = -t ] && shift; cd "$MACHINES/$1" && shift && exec "$@"',
}

/** Returns the shell commands in the code blocks under a heading of a page. */
export function commandsOn(page: string, heading: string): readonly string[] {
  const sections = readFileSync(join(book, 'docs', page), 'utf8').split('\n## ')
  const own = sections.find((section) => splitHeading(section.split('\n')[0] ?? '').title === heading)
  if (own === undefined) throw new Error(`docs/${page} has no section "${heading}"`)
  const blocks = Array.from(own.matchAll(/^```sh\n(.*?)^```$/gms), ([, lines = '']) => lines)
  const commands = blocks.flatMap((lines) => lines.replaceAll('\\\n', '').split('\n').filter(Boolean))
  return commands.map((command) => command.replace(/\b10\.0\.0\.(\d)\b/g, (_, host) => `127.0.0.${Number(host) + 1}`))
}

export class Machines {
  readonly #folder: string
  readonly #environment: NodeJS.ProcessEnv
  readonly #port: number
  /** The running processes, by the command that started them. */
  readonly #running = new Map<string, ChildProcessByStdio<null, Readable, Readable>>()

  /** `folder` is the working directory, and mirrors the book's. `port` is the first port of each node. */
  constructor(folder: string, port: number) {
    this.#folder = folder
    this.#port = port
    for (const name of ['chapters', 'solutions', 'node_modules', 'docs'])
      symlinkSync(join(book, name), join(folder, name))
    const kv = ['node', ...argumentsToRun(join(book, 'chapters/commands/kv.ts'))].map((word) => `'${word}'`).join(' ')
    const scripts = { ...manifest.scripts, kv }
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ ...manifest, scripts }))
    const programs = join(folder, 'bin')
    mkdirSync(programs)
    for (const [name, script] of Object.entries(PROGRAMS)) {
      writeFileSync(join(programs, name), `#!/bin/sh\n${script}\n`)
      chmodSync(join(programs, name), 0o755)
    }
    const path = [programs, process.env.PATH].join(delimiter)
    this.#environment = { ...process.env, PATH: path, MACHINES: join(folder, 'machines') }
  }

  /** Runs a command, and resolves with its output. Rejects if it fails. */
  async type(command: string): Promise<string> {
    const child = this.#spawn(command)
    const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')])
    if (child.exitCode !== 0) throw new Error(`${command} exited with ${child.exitCode}:\n${errors}`)
    return output
  }

  /** Starts a long-running command. Resolves with its output so far once a line contains `sign`. */
  async start(command: string, sign: string): Promise<readonly string[]> {
    const child = this.#spawn(command)
    this.#running.set(command, child)
    const errors = text(child.stderr)
    const lines = await linesUntil(sign, child.stdout)
    child.stdout.resume()
    if (lines.at(-1)?.includes(sign)) return lines
    this.#running.delete(command)
    throw new Error(`${command} exited without printing "${sign}":\n${lines.join('\n')}\n${await errors}`)
  }

  /** Stops the nodes as Ctrl-C does, and resolves with their exit codes. */
  async stop(): Promise<readonly (number | null)[]> {
    const ended = Array.from(this.#running.values(), async (child) => {
      child.kill('SIGINT')
      if (child.exitCode === null) await once(child, 'exit')
      return child.exitCode
    })
    this.#running.clear()
    return Promise.all(ended)
  }

  /** Kills a machine's node and deletes its data directory. Its other files remain. */
  async loseDisk(host: string): Promise<void> {
    for (const [command, child] of this.#running) {
      if (!command.includes(host)) continue
      this.#running.delete(command)
      child.kill('SIGKILL')
      await once(child, 'exit')
    }
    rmSync(join(this.#folder, 'machines', host, 'quorum/data'), { recursive: true })
  }

  /** Sends an HTTPS request to a node, with the credentials in `blue/operator`. */
  async ask(host: string, path: string, method = 'GET', body = '', headers = this.#whoAsks()): Promise<string> {
    const ca = this.#read('ca.pem')
    const asked = request({ host, port: this.#port + 2_000, path, method, ca, headers })
    const answer: Promise<unknown[]> = once(asked, 'response')
    asked.end(body)
    const [response] = (await answer) as [Readable] // an `IncomingMessage`
    return text(response)
  }

  #whoAsks(): Readonly<Record<string, string>> {
    return { authorization: `Bearer ${this.#read('token')}` }
  }

  #read(name: string): string {
    return readFileSync(join(this.#folder, 'blue/operator', name), 'utf8').trim()
  }

  #spawn(command: string): ChildProcessByStdio<null, Readable, Readable> {
    const port = command.includes(' kv init ') && { npm_config_port: String(this.#port) } // npm passes it on as a flag
    const options = { cwd: this.#folder, env: { ...this.#environment, ...port, NO_COLOR: '1', FORCE_COLOR: undefined } }
    return spawn('sh', ['-c', `exec ${command}`], { ...options, stdio: ['ignore', 'pipe', 'pipe'] })
  }
}

async function linesUntil(sign: string, output: Readable): Promise<readonly string[]> {
  const lines: string[] = []
  for await (const line of createInterface({ input: output })) {
    lines.push(line)
    if (line.includes(sign)) break
  }
  return lines
}
