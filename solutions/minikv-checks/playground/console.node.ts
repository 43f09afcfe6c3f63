/** Collects the console's lines: commands and replies, what the program prints, and the events between them. */
import { stripVTControlCharacters } from 'node:util'
import { CLIENT_HOST, type Lab } from '#minikv-checks/harness/lab.node'
import type { Output } from '#minikv-checks/harness/output'
import type { Life } from '#minikv-checks/harness/program.node'
import { bulkOf, isUnanswered, showBytes, showCommand } from '#minikv-checks/harness/reply'
import { type Fact, LIMITS, type Line } from '#minikv-checks/playground/protocol'
import { rounded } from '#minikv-checks/playground/traffic'
import type { Entry } from '#sim/recording'

/** Replies have lines of their own, and the picture shows the rest. */
const NOISE = /^cannot connect to |\(0 new bytes\)$|^the disk of .* (?:will fail|stops failing)/
/** What minikv's supervisor prints when it catches an exception. */
const CAUGHT = /^minikv: restarting from the log after \w*Error\b/

function throwOf(output: Pick<Output, 'host' | 'text'> & Partial<Pick<Output, 'origin' | 'places'>>): Fact | undefined {
  const { host: node, text, origin = 'printed', places: [at] = [] } = output
  if (origin === 'printed' && !CAUGHT.test(text)) return undefined
  const caughtBy = ({ printed: 'supervisor', thrown: 'program', uncaught: 'nobody' } as const)[origin]
  return { kind: 'throw', node, error: /\b\w*Error\b/.exec(text)?.[0], place: at && `${at.file}:${at.line}`, caughtBy }
}

export class Console {
  readonly #lab: Lab
  readonly #nodes: readonly string[]
  readonly #lines: Line[] = []
  readonly #facts = new Map<Entry, Fact>()
  /** How much of the recording has been read. */
  #position = 0
  /** Each stream has its own limit, so that debugging output can't hide the replies at the prompt. */
  readonly #printedLines = { stdout: 0, stderr: 0 }
  #commands = 0

  constructor(lab: Lab, nodes: readonly string[]) {
    this.#lab = lab
    this.#nodes = nodes
  }

  /** Whether the program has printed more than a run keeps. */
  get isFlooded(): boolean {
    return Math.max(...Object.values(this.#printedLines)) > LIMITS.printedLines
  }

  /** Returns the lines so far, or one more than the limit. */
  lines(): readonly Line[] {
    this.#catchUp()
    return this.#lines
  }

  /** Adds a command, and returns the function that adds its reply. */
  command(text: string, node: string | undefined): (reply: string, isSent?: boolean) => void {
    const about = { command: ++this.#commands, ...(node !== undefined && { node }) }
    this.#add({ kind: 'command', text: text.length > LIMITS.commandLength ? showBytes(text, 40) : text, ...about })
    return (reply, isSent = true) => {
      const outcome = (!isSent || isUnanswered(reply)) && { isUnanswered: true }
      const bulk = bulkOf(reply)
      const shown = showBytes(bulk ?? reply, LIMITS.lineLength - 2)
      this.#add({ kind: 'reply', text: bulk === undefined ? shown : `"${shown}"`, ...about, ...outcome })
    }
  }

  /** Calls `act`, and attaches a fact to the last event that it records, if it records one. */
  withFact(fact: Fact | undefined, act: () => void): void {
    const { recording } = this.#lab.world
    const start = recording.length
    act()
    const entry = recording.slice(start).findLast((each) => 'text' in each)
    if (entry !== undefined && fact !== undefined) this.#facts.set(entry, fact)
  }

  /** Shows the commands that a check's clients send. */
  followClients(): void {
    const lab = this.#lab
    const begin = lab.begin.bind(lab)
    lab.begin = (client, command) => {
      const complete = begin(client, command)
      const node = this.#nodes.find((each) => client === `at ${each}`)
      const addReply = this.command(showCommand(command), node)
      return (reply) => {
        complete(reply)
        if (client !== 'prompt') addReply(reply ?? '(no reply: connection refused)')
      }
    }
  }

  /** Shows the standard output of a program at its prompt, which is not in the recording. */
  followPrompt(): void {
    let [life, shown]: [Life | undefined, number] = [undefined, 0]
    this.#lab.afterEachEvent(() => {
      const program = this.#lab.program()
      if (program.life !== life) [life, shown] = [program.life, 0]
      if (life === undefined || life.stdout.length === shown || this.#printedLines.stdout > LIMITS.printedLines) return
      const text = Buffer.from(life.stdout.slice(shown), 'latin1').toString()
      shown = life.stdout.length
      this.#catchUp()
      this.#print('stdout', program.name, text.replace(/\r?\n$/, ''), this.#lab.world.nowMs)
    })
  }

  #add(line: Omit<Line, 'atMs'>): void {
    this.#catchUp()
    this.#push(line, this.#lab.world.nowMs)
  }

  #catchUp(): void {
    const { recording } = this.#lab.world
    for (const entry of recording.slice(this.#position)) this.#read(entry)
    this.#position = recording.length
  }

  #read(entry: Entry): void {
    if (!('text' in entry)) return
    const { atMs, text } = entry
    if (entry.kind === 'log') return this.#print('stderr', entry.host, text, atMs, throwOf(entry))
    if (NOISE.test(text)) return
    const change = 'change' in entry ? entry.change : undefined
    const fact = change === undefined ? this.#facts.get(entry) : { kind: change.kind, node: change.host }
    const line = { text, ...(fact && { fact }) }
    if (!('host' in entry)) return this.#push({ kind: entry.kind === 'fault' ? 'fault' : 'event', ...line }, atMs)
    const { host } = entry
    if (host === CLIENT_HOST && !text.includes(' → ')) this.#push({ kind: 'event', ...line }, atMs)
    if (host === CLIENT_HOST) return
    const event = { kind: 'event', text: `${host} ${text}` } as const
    if (!text.startsWith('has synced ')) this.#push(event, atMs)
    else if (this.#nodes.length === 1) this.#push({ ...event, fact: { kind: 'sync', node: host } }, atMs)
  }

  #print(kind: 'stdout' | 'stderr', node: string, output: string, atMs: number, fact?: Fact): void {
    if (this.#printedLines[kind] > LIMITS.printedLines) return
    for (const text of output.split(/\r?\n/, LIMITS.printedLines + 1))
      if (++this.#printedLines[kind] <= LIMITS.printedLines)
        this.#push({ kind, node, text, ...(fact && { fact }) }, atMs)
  }

  #push(line: Omit<Line, 'atMs'>, atMs: number): void {
    if (this.#lines.length > LIMITS.lines) return
    const plain = stripVTControlCharacters(line.text.slice(0, 4 * LIMITS.lineLength)).replace(/\p{Cc}/gu, ' ')
    const text = plain.length > LIMITS.lineLength ? `${plain.slice(0, LIMITS.lineLength - 1)}…` : plain
    this.#lines.push({ atMs: rounded(atMs), ...line, text })
  }
}
