/** Planted mistakes in the oneshot, broadcast and watch, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const folder = 'solutions/01-message-passing'

export const mutants: readonly Mutant[] = [
  {
    name: 'stores the publisher’s object instead of a copy',
    file: `${folder}/broadcast.ts`,
    find: `= this.#copy(value)
`,
    replace: `= value
`,
    caughtBy: 'subscribers do not see the publisher’s later changes to a message',
  },
  {
    name: 'gives all subscribers the same object',
    file: `${folder}/broadcast.ts`,
    find: 'value: this.#copy(value)',
    replace: 'value',
    caughtBy: 'subscribers do not see each other’s changes to a message',
  },
  {
    name: 'does not wake waiting subscribers on close',
    file: `${folder}/broadcast.ts`,
    find: `this.#closed = true
    this.#changed.notifyAll()`,
    replace: 'this.#closed = true',
    caughtBy: 'waiting subscribers receive CLOSED',
  },
  {
    name: 'publishes into a closed broadcast',
    file: `${folder}/broadcast.ts`,
    find: 'if (this.#closed) throw new ChannelClosed()',
    replace: '',
    caughtBy: 'nothing can be published after the close',
  },
  {
    name: 'returns CLOSED before the retained messages are drained',
    file: `${folder}/broadcast.ts`,
    find: 'if (next === this.#published) return this.#closed ? CLOSED : NOT_READY',
    replace: `if (this.#closed) return CLOSED
        if (next === this.#published) return NOT_READY`,
    caughtBy: 'subscribers drain the retained messages, and then receive CLOSED',
  },
  {
    name: 'silently drops a second message instead of throwing',
    file: `${folder}/oneshot.ts`,
    find: `this.#channel.trySend(value)
    this.#channel.close()`,
    replace: `if (this.#channel.closed) return
    this.#channel.trySend(value)
    this.#channel.close()`,
    caughtBy: 'a second send is rejected',
  },
  {
    name: 'leaves the receiver waiting when it is closed without a reply',
    file: `${folder}/oneshot.ts`,
    find: `close(): void {
    this.#channel.close()`,
    replace: 'close(): void {',
    caughtBy: 'a waiting receiver gets CLOSED',
  },
  {
    name: 'returns CLOSED before the watcher has seen the last value',
    file: `${folder}/watch.ts`,
    find: 'if (seen === this.#version) return this.#closed ? CLOSED : NOT_READY',
    replace: `if (this.#closed) return CLOSED
        if (seen === this.#version) return NOT_READY`,
    caughtBy: 'a watcher receives the last value, if it has not seen it, and then CLOSED',
  },
  {
    name: 'does not wake waiting watchers on close',
    file: `${folder}/watch.ts`,
    find: `this.#closed = true
    this.#changed.notifyAll()`,
    replace: 'this.#closed = true',
    caughtBy: 'waiting watchers receive CLOSED',
  },
  {
    name: 'sets the value of a closed watch',
    file: `${folder}/watch.ts`,
    find: `if (this.#closed) throw new ChannelClosed()
`,
    replace: '',
    caughtBy: 'set throws and leaves the value unchanged',
  },
  {
    name: 'copies a watched value, as a broadcast copies its messages',
    file: `${folder}/watch.ts`,
    find: 'this.#value = value',
    replace: 'this.#value = structuredClone(value)',
    caughtBy: 'is received as the same object, not as a copy',
  },
]
