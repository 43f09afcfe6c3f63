/** Planted mistakes in the ask pattern, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/04-actors/ask.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'silently drops a late reply',
    file,
    find: "    else this.#deadLetters.add(this.#asked.path, answer, 'too late')\n",
    replace: '',
    caughtBy: 'becomes a dead letter',
  },
  {
    name: 'accepts a second reply',
    file,
    find: `    if (this.#deadlines.end(this)) this.completion.complete(answer)
    else this.#deadLetters.add(this.#asked.path, answer, 'too late')`,
    replace: `    this.#deadlines.end(this)
    this.completion.complete(answer)`,
    caughtBy: 'a second reply to the same request becomes a dead letter',
  },
  {
    name: 'waits forever for a missing reply',
    file,
    find: '    deadlines.begin(reply)\n',
    replace: '',
    caughtBy: 'without a reply rejects at its deadline with an error that names the actor',
  },
  {
    name: 'leaves a timer when the request cannot be sent',
    file,
    find: `    } catch (error) {
      deadlines.end(reply)
`,
    replace: `    } catch (error) {
`,
    caughtBy: 'if `tell` throws, ask rejects immediately and leaves no timer',
  },
  {
    name: 'does not end the wait of a request that got its reply',
    file,
    find: '    if (this.#deadlines.end(this)) this.completion.complete(answer)\n',
    replace: `    const isFirst = !this.isOver
    this.isOver = true
    if (isFirst) this.completion.complete(answer)
`,
    caughtBy: 'a completed request leaves no timer',
  },
  {
    name: 'leaves the wait running when `question` throws',
    file,
    find: `    try {
      to.tell(question(reply))`,
    replace: `    const message = question(reply)
    try {
      to.tell(message)`,
    caughtBy: 'if `question` throws, ask rejects immediately and leaves no timer',
  },
  {
    name: 'starts the wait after sending the request',
    file,
    find: `    deadlines.begin(reply)
    try {
      to.tell(question(reply))`,
    replace: `    try {
      to.tell(question(reply))
      deadlines.begin(reply)`,
    caughtBy: 'accepts a reply that arrives before `tell` returns',
  },
  {
    name: 'starts the timeout only once the mailbox has room for the request',
    file,
    find: '      to.tell(question(reply))\n',
    replace: `      const room = to.tell(question(reply))
      if (room === undefined) return
      deadlines.end(reply)
      void room.then(() => deadlines.begin(reply))
`,
    caughtBy: 'that waits for room in a full mailbox also rejects at its deadline',
  },
]
