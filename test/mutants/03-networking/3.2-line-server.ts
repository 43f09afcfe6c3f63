/** Planted mistakes in the line server, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/03-networking/line-server.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'writes each response separately',
    file,
    find: 'while (answers.length < ANSWERS_LENGTH_MAX &&',
    replace: "while (answers === '' &&",
    caughtBy: 'that pipelines many commands gets all responses in one write',
  },
  {
    name: 'keeps writing to a client that does not read',
    file,
    find: 'this.#isBehind = !this.#connection.write(',
    replace: 'this.#connection.write(',
    caughtBy: 'is paused until it has caught up',
    sources: ['Qihoo360/evpp#6', 'jchristn/SuperSimpleTcp#183'],
  },
  {
    name: 'executes all pending commands before it checks for backpressure',
    file,
    find: 'while (answers.length < ANSWERS_LENGTH_MAX && this.#answered',
    replace: 'while (this.#answered',
    caughtBy: 'gets no further responses, however many commands have already arrived',
  },
  {
    name: 'pauses a slow client, and never resumes',
    file,
    find: '    this.#connection.resume()\n',
    replace: '',
    caughtBy: 'is paused until it has caught up',
  },
  {
    name: 'ends as soon as the client does, and drops the pending responses',
    file,
    find: `  onEnd(): void {
    this.#isOver = true
    this.#answer()`,
    replace: `  onEnd(): void {
    this.#connection.end()`,
    caughtBy: 'while it is behind, it still gets the remaining responses before the server ends',
  },
  {
    name: 'never ends its own side',
    file,
    find: '    else if (this.#isOver) this.#connection.end()\n',
    replace: '',
    caughtBy: 'it gets all its responses, and the server ends its side too',
  },
  {
    name: 'drops the commands that share a chunk with an overlong line',
    file,
    find: '[...error.linesBefore, ',
    replace: '[',
    caughtBy: 'gets ERR after the earlier responses, and then the server ends',
  },
  {
    name: 'treats the rest of an overlong line as another command',
    file,
    find: `      this.#isOver = true
    }
    this.#answered = 0`,
    replace: `    }
    this.#answered = 0`,
    caughtBy: 'is the last input that is processed',
  },
  {
    name: 'stores a value in which invalid bytes were replaced',
    file,
    find: "line.includes('\\ufffd') ? [] : tokenize(line)",
    replace: 'tokenize(line)',
    caughtBy: 'invalid UTF-8 is not stored',
  },
  {
    name: 'stores sliced strings, which keep their whole chunk in memory',
    file,
    find: 'store.set(detachString(key), detachString(value))',
    replace: 'store.set(key, value)',
    caughtBy: 'a stored key and value do not keep their whole chunk in memory',
  },
  {
    name: 'responds to an overlong line before the pending responses',
    file,
    find: `      this.#commands = [...error.linesBefore, 'too long']
      this.#isOver = true`,
    replace: `      this.#commands = error.linesBefore
      this.#answered = 0
      this.#answer()
      this.#connection.write(this.#encoder.encode('ERR\\n'))
      this.#connection.end()
      this.#isOver = true
      return`,
    caughtBy: 'gets its ERR only after the pending responses if the client is behind',
  },
  {
    name: 'writes only one batch to a client that keeps up',
    file,
    find: 'while (!this.#isBehind &&',
    replace: 'if (!this.#isBehind &&',
    caughtBy: 'gets all responses, even if they need several writes',
  },
]
