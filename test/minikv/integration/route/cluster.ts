/** The terminal of `npm run minikv cluster`, in which a reader looks for the leader. */
import { expect } from 'vitest'
import { findLeader, retry } from '../../../../chapters/commands/minikv/cluster/membership.ts'
import type { Snippet } from './pages.ts'
import type { Reader } from './reader.ts'
import type { Terminal } from './terminal.ts'

const IDS = ['a', 'b', 'c']
const ATTEMPTS_MAX = 4

/** The leader's name, and then those of the other running nodes. */
export type Names = readonly [leader: string, ...followers: string[]]

export class Cluster {
  readonly terminal: Terminal
  readonly #nodes: readonly { readonly id: string; readonly port: number }[]

  /** Pastes this command, or else the page's next one that starts a cluster. */
  static async start(reader: Reader, command?: Snippet): Promise<Cluster> {
    const terminal = reader.paste(command ?? (await reader.take('npm run minikv cluster')))
    const cluster = new Cluster(terminal, reader.firstPort)
    await cluster.terminal.shows(/^a is \w+ in term/m)
    return cluster
  }

  private constructor(terminal: Terminal, firstPort: number) {
    this.terminal = terminal
    this.#nodes = IDS.map((id, at) => ({ id, port: firstPort + at }))
  }

  /** Waits until the terminal shows a leader whom all running nodes follow. */
  async names(): Promise<Names> {
    const find = async (): Promise<Names | undefined> => {
      const { id = '', term } = (await findLeader(this.#nodes)) ?? {}
      const followers = IDS.filter((each) => each !== id && this.pidOf(each) !== undefined)
      const isShown = (line: string) => this.terminal.output.includes(`${line} in term ${term}\n`)
      const isSettled = isShown(`${id} is leader`) && followers.every((each) => isShown(`${each} is follower`))
      return isSettled ? [id, ...followers] : undefined
    }
    const names = await retry(new AbortController().signal, find)
    return names ?? expect.fail(`no leader in ${this.terminal.transcript}`)
  }

  /** Returns the process ID that the terminal shows for a running node. */
  pidOf(id: string): string | undefined {
    const events = this.terminal.output.matchAll(new RegExp(`^${id} (?:started .* pid (\\d+)|was killed|exited)`, 'gm'))
    return Array.from(events).at(-1)?.[1]
  }

  /** Runs steps that need a steady leader. A busy machine can cause an election, and only then are they repeated. */
  async withLeader<T>(steps: (names: Names, isRepeat: boolean) => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      const names = await this.names()
      const before = await findLeader(this.#nodes)
      try {
        return await steps(names, attempt > 1)
      } catch (error) {
        const isSteady = before?.id === names[0] && (await findLeader(this.#nodes))?.term === before.term
        if (isSteady || attempt === ATTEMPTS_MAX) throw error
      }
    }
  }

  /** Types the page's line, with these nodes in place of those that it names, and returns the node's reply. */
  async send({ text }: Snippet, ...ids: readonly string[]): Promise<string> {
    const [, reply = ''] = await this.terminal.answers(withNames(text, ids), /^[a-d]: (.*)\n/m)
    return reply
  }

  /** Types the page's `kill`, with these nodes in place of those that it names. */
  async kill({ text }: Snippet, ...ids: readonly string[]): Promise<void> {
    const reports = new RegExp(`(?:^[${ids.join('')}] was killed by SIGKILL$[^]*?){${ids.length}}`, 'm')
    await this.terminal.answers(withNames(text, ids), reports)
  }

  /** Leaves only the leader running, and returns its name. If an election came just before the kill, it tries again. */
  async killFollowers(kill: Snippet): Promise<string> {
    const [leader, ...followers] = await this.names()
    await this.kill(kill, ...followers)
    if ((await findLeader(this.#nodes))?.id === leader) return leader
    await this.terminal.answers(`start ${followers.join(' ')}`, / started .*\n(?:.*\n)*. started /)
    return this.killFollowers(kill)
  }
}

function withNames(line: string, ids: readonly string[]): string {
  const left = [...ids]
  return line.replace(/\b[abc]\b/g, (id) => left.shift() ?? id)
}
