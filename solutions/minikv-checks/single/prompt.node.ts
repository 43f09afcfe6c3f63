/** One process of the program at its prompt. Its commands go into the run's history and story. */
import type { Lab } from '#minikv-checks/harness/lab.node'
import { apply, ERR, isDataCommand, NIL } from '#minikv-checks/harness/model'
import { DIR, type Life } from '#minikv-checks/harness/program.node'
import { type Command, isUnanswered, showBytes, showCommand, showReply } from '#minikv-checks/harness/reply'

const REPLY_MS_MAX = 5_000
const REPLY = /^(?:OK$|PONG$|["(])/
const ONE_LINE_EACH = 'the program prints one line for each command'
const ENDS_WITH_INPUT = 'the program exits with code 0 at the end of its input'

/** The replies that commands should get, if they run one after another. */
export class Expectations {
  readonly #states = new Map<string, string>()

  next(command: Command): string {
    if (!isDataCommand(command)) return command[0]?.toUpperCase() === 'PING' ? 'PONG' : ERR
    const [, key = ''] = command
    const { reply, state } = apply(this.#states.get(key) ?? NIL, command)
    this.#states.set(key, state)
    return reply
  }
}

/** Splits lines such as `SET a 1` into commands. */
export function commands(...lines: readonly string[]): readonly Command[] {
  return lines.map((line) => line.split(' '))
}

export class Prompt {
  readonly #lab: Lab
  readonly #life: Life
  /** How much of the output has been read. */
  #offset = 0

  static async start(lab: Lab, args: readonly string[] = ['--dir', DIR]): Promise<Prompt> {
    return new Prompt(lab, await lab.program().start(args))
  }

  constructor(lab: Lab, life: Life) {
    this.#lab = lab
    this.#life = life
  }

  /** Sends bytes, or ends the input. */
  write(bytes: string | null): void {
    if (bytes === null) this.#lab.program().mayExit = true
    this.#life.input(bytes)
  }

  /** Sends a command. It gets no reply if the process ends first. */
  async send(command: Command): Promise<string> {
    if (this.#life.host.os === undefined) return '(no reply)'
    this.write(`${command.join(' ')}\n`)
    return this.reply(command)
  }

  /** Reads the reply to a command that was written. */
  async reply(command: Command): Promise<string> {
    const [lab, life] = [this.#lab, this.#life]
    const complete = lab.begin('prompt', command)
    const end = () => life.stdout.indexOf('\n', this.#offset)
    if (!(await lab.until(() => end() >= 0 || life.host.os === undefined, REPLY_MS_MAX))) {
      const rest = life.stdout.slice(this.#offset)
      const printed = rest === '' ? 'nothing' : `only "${showBytes(rest)}", without a line break,`
      lab.failAbout(
        'responding',
        ONE_LINE_EACH,
        `After ${showCommand(command)}, the program printed ${printed} for 5 s.`,
      )
    }
    const reply = end() < 0 ? '(no reply)' : life.stdout.slice(this.#offset, end()).replace(/\r$/, '')
    this.#offset = Math.max(this.#offset, end() + 1)
    complete(reply)
    lab.note(`${showCommand(command)} → ${showReply(reply)}`, isDataCommand(command) ? command[1] : undefined)
    return reply
  }

  /** Sends commands one at a time, and fails at the first wrong reply. */
  async expect(promise: string, list: readonly Command[], expected: Expectations): Promise<void> {
    for (const command of list) {
      this.write(`${command.join(' ')}\n`)
      await this.expectReplies(promise, [command], expected)
    }
  }

  /** Reads the replies to commands that were written, and fails at the first wrong one. */
  async expectReplies(promise: string, list: readonly Command[], expected: Expectations): Promise<void> {
    const program = this.#lab.program()
    const { mayExit } = program
    program.mayExit = true
    for (const command of list) {
      const reply = await this.reply(command)
      if (isUnanswered(reply))
        program.failWithExit(ONE_LINE_EACH, `${showCommand(command)} got no reply.`, 'responding')
      const advice = REPLY.test(reply) ? '' : ' If that line is for debugging, print it with console.error.'
      this.#lab.expect(promise, command, reply, expected.next(command), advice)
    }
    program.mayExit = mayExit
  }

  /** Ends the input, and fails unless the process then exits with 0 and prints nothing more. */
  async end(): Promise<void> {
    const [lab, program] = [this.#lab, this.#lab.program()]
    this.write(null)
    const exit = await program.exited(REPLY_MS_MAX)
    if (exit === undefined)
      return lab.fail(ENDS_WITH_INPUT, 'It was still running 5 s later. Does a timer or a server keep it alive?')
    if (exit.code !== 0) program.failWithExit(ENDS_WITH_INPUT)
    const rest = this.#life.stdout.slice(this.#offset)
    if (rest !== '')
      lab.failAbout('responding', ONE_LINE_EACH, `It also printed "${showBytes(rest)}". Log to standard error instead.`)
  }
}
