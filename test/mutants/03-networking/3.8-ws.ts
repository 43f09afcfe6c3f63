/** Planted mistakes in the seat map's feed, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/03-networking/seat-feed.node.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'sends a new viewer no snapshot',
    file,
    find: 'viewer.send(JSON.stringify(this.#snapshot()))',
    replace: '',
    caughtBy: 'first message is a snapshot',
  },
  {
    name: 'lets sales overtake a viewer’s snapshot',
    file,
    find: 'viewer.send(JSON.stringify(this.#snapshot()))',
    replace: 'setTimeout(() => viewer.send(JSON.stringify(this.#snapshot())), 5)',
    caughtBy: 'connects during sales',
  },
  {
    name: 'compares only the start of a viewer’s origin',
    file,
    find: 'origins.includes(origin)',
    replace: 'origins.some((each) => origin.startsWith(each))',
    caughtBy: 'another site is refused',
  },
  {
    name: 'has no listener for a viewer’s errors',
    file,
    find: "viewer.on('error', () => {})",
    replace: '',
    caughtBy: 'oversized or invalid message',
  },
  {
    name: 'buffers without limit for a viewer that doesn’t read',
    file,
    find: 'viewer.bufferedAmount > this.#options.bufferedBytesMax',
    replace: 'false',
    caughtBy: 'doesn’t read is dropped',
  },
  {
    name: 'skips sales for a slow viewer',
    file,
    find: 'bufferedBytesMax) viewer.terminate()',
    replace: 'bufferedBytesMax) continue',
    caughtBy: 'doesn’t read is dropped',
  },
  {
    name: 'starts a closing handshake with a dead viewer',
    file,
    find: 'viewer.terminate()\n      } else',
    replace: 'viewer.close()\n      } else',
    caughtBy: 'whose network has gone',
  },
  {
    name: 'pings a viewer, but never expects a pong',
    file,
    find: 'this.#awaitingPong.add(viewer)',
    replace: '',
    caughtBy: 'whose network has gone',
  },
  {
    name: 'sends a viewer only pings, which a page can’t see',
    file,
    find: "this.#broadcast({ type: 'heartbeat' })",
    replace: '',
    caughtBy: 'an idle viewer stays',
  },
  {
    name: 'does not ping a viewer that has unsent data',
    file,
    find: '      if (this.#awaitingPong.has(viewer)) {',
    replace: '      if (viewer.bufferedAmount > 0) continue\n      if (this.#awaitingPong.has(viewer)) {',
    caughtBy: 'unsent data within the limit',
  },
  {
    name: 'delays a broadcast, so that a new viewer gets a sale twice',
    file,
    find: '#broadcast(message: FeedMessage): void {',
    replace: 'async #broadcast(message: FeedMessage) {\nawait new Promise((resolve) => setImmediate(resolve))',
    caughtBy: 'just before and just after the handshake',
  },
  {
    name: 'takes any message from a viewer for a pong',
    file,
    find: "viewer.on('pong',",
    replace: "for (const event of ['pong', 'message']) viewer.on(event,",
    caughtBy: 'miss a pong',
  },
  {
    name: 'reuses a viewer’s snapshot while the number of sales is the same',
    file,
    find: 'viewer.send(JSON.stringify(this.#snapshot()))',
    replace:
      'if (this.size !== this.#sales.size) this.text = JSON.stringify(this.#snapshot())\nthis.size = this.#sales.size\nviewer.send(this.text)',
    caughtBy: 'exactly what is due',
  },
  {
    name: 'counts the next message as unsent data of a viewer',
    file,
    find: 'viewer.bufferedAmount >',
    replace: 'viewer.bufferedAmount + text.length >',
    caughtBy: 'however long the next message is',
  },
  {
    name: 'drops a viewer that is exactly at the limit',
    file,
    find: 'viewer.bufferedAmount >',
    replace: 'viewer.bufferedAmount >=',
    caughtBy: 'however long the next message is',
  },
  {
    name: 'ends a heartbeat at the first dead viewer',
    file,
    find: '        viewer.terminate()\n      } else',
    replace: '        viewer.terminate()\n        return\n      } else',
    caughtBy: 'viewers whose network has gone',
  },
  {
    name: 'keeps one shared flag for the pongs of all viewers',
    file,
    find: 'this.#awaitingPong.delete(viewer))',
    replace: '{ for (const each of this.#server.clients) this.#awaitingPong.delete(each) })',
    caughtBy: 'dropped',
  },
  {
    name: 'accepts a viewer from any page on localhost',
    file,
    find: 'origins.includes(origin)',
    replace: "origins.includes(origin) && URL.parse(origin)?.hostname !== 'localhost'",
    caughtBy: 'another site is refused',
  },
]
