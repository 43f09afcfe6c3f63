/** Runs nodes as processes without a supervisor, so that a killed node stays down. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { vi } from 'vitest'
import { formatAddress } from '#networking/transport'
import { type Member, membersAt } from '#operations/local-cluster/options'
import { nodeProgram } from '../harness/bundled-node.ts'
import { argumentsToRun } from '../harness/bundled-script.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'
import { freePort } from './cluster-command.ts'

const root = join(import.meta.dirname, '../..')

/**
 * Repeats requests to a node until their assertions hold. Use it only for state that the process announces with no
 * event, such as readiness or its number of blocked clients.
 */
export function askUntil<T>(attempt: () => Promise<T>): Promise<T> {
  return vi.waitFor(attempt, { timeout: 60_000, interval: 100 })
}

/** Resolves when the program has printed this text on its standard output. Rejects if it exits first. */
export async function untilPrinted(program: Program, text: string): Promise<void> {
  const exited = program.exitCode.then(() => 'exited')
  while (!program.output.includes(text))
    if ((await Promise.race([once(program.child.stdout, 'data'), exited])) === 'exited')
      throw new Error(`the program exited without printing "${text}":\n${program.output}`)
}

/** A child process and everything that it has printed. */
export interface Program {
  readonly child: ChildProcessWithoutNullStreams
  readonly exitCode: Promise<number | null>
  output: string
}

export class NodeProcesses {
  readonly #folder = temporaryFolder('nodes')
  readonly #members: readonly Member[]
  readonly #nodes = new Map<string, Program>()
  readonly #programs: Program[] = []

  private constructor(members: readonly Member[]) {
    this.#members = members
  }

  /** Finds free ports for these nodes, and starts none of them. */
  static async plan(ids: readonly string[]): Promise<NodeProcesses> {
    return new NodeProcesses(membersAt(await freePort(ids.length), ids))
  }

  member(id: string): Member {
    const member = this.#members.find((each) => each.id === id)
    if (member === undefined) throw new RangeError(`unknown node ${id}`)
    return member
  }

  directoryOf(id: string): string {
    return join(this.#folder, id)
  }

  /** `known` are the nodes that it gets in `--members` (default: all). */
  start(id: string, flags: readonly string[] = [], known = this.#members.map((each) => each.id)): Program {
    const { forClients, forHttp } = this.member(id)
    const members = known.map((each) => `${each}=${formatAddress(this.member(each).forPeers)}`).join()
    const data = flags.includes('--engine') ? [] : ['--data', this.directoryOf(id)]
    const node = this.spawn(process.execPath, [
      this.#bundle(),
      ...['--id', id, '--cluster', 'test', ...data, '--members', members],
      ...['--listen', formatAddress(forClients), '--http', formatAddress(forHttp), ...flags],
    ])
    this.#nodes.set(id, node)
    return node
  }

  /** Lets a sole founder add a member. Every node that starts after this call needs an existing directory. */
  setExisting(): void {
    writeFileSync(join(this.#folder, 'node.json'), '{ "existing": true }')
  }

  /** Runs `npm run kv` with these arguments against one node. */
  kv(id: string, ...args: readonly string[]): Program {
    const command = argumentsToRun(join(root, 'chapters/commands/kv.ts'))
    return this.spawn(process.execPath, [...command, ...args, '--host', formatAddress(this.member(id).forHttp)])
  }

  fetch(id: string, path: string, init?: RequestInit): Promise<Response> {
    return fetch(`http://${formatAddress(this.member(id).forHttp)}${path}`, init)
  }

  /** Repeats a request until it succeeds. */
  untilOk(id: string, path: string, init?: RequestInit): Promise<Response> {
    return askUntil(async () => {
      const response = await this.fetch(id, path, init)
      if (!response.ok) throw new Error(`${id} failed ${path} with ${await response.text()}`)
      return response
    })
  }

  async kill(id: string): Promise<void> {
    const node = this.#nodes.get(id)
    node?.child.kill('SIGKILL')
    await node?.exitCode
  }

  /** Kills all processes and deletes their data. */
  async close(): Promise<void> {
    for (const { child } of this.#programs) child.kill('SIGKILL')
    await Promise.all(this.#programs.map(({ exitCode }) => exitCode))
    await rm(this.#folder, { recursive: true, force: true })
  }

  /** Returns the path of the bundled node program, which starts several times as fast as its sources do with tsx. */
  #bundle(): string {
    const file = join(this.#folder, 'node.mjs')
    if (!existsSync(file)) writeFileSync(file, nodeProgram())
    return file
  }

  /** Runs any program, which `close` kills with the nodes. */
  spawn(command: string, args: readonly string[], variables: Readonly<Record<string, string>> = {}): Program {
    const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined, ...variables }
    const child = spawn(command, args, { cwd: root, env })
    const program = { child, exitCode: once(child, 'close').then(() => child.exitCode), output: '' }
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => {
        program.output += text
      })
    this.#programs.push(program)
    return program
  }
}
