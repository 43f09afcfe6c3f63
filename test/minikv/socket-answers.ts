/** Answers to the tasks on sockets in the usual styles, right and wrong, each with the verdict that it deserves. */
import { Duplex } from 'node:stream'
import { root } from '../../chapters/commands/files/root.ts'
import { programAfter } from '../../chapters/commands/minikv/versions/program.ts'
import { otherCoreAt } from './other-core/files.ts'
import { SOCKET_MISTAKES } from './other-core/socket-mistakes.ts'

export interface Answer {
  readonly checkpoint: string
  readonly file: string
  readonly style: string
  readonly text: string
  /** The name of the first clause that the answer breaks, if it is wrong. */
  readonly breaks: string | undefined
}

type Row = readonly [style: string, text: string, breaks?: string]

const IMPORTS = `import { on, once } from 'node:events'
import { Readable } from 'node:stream'
import { finished, pipeline } from 'node:stream/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'`
const CHUNKS = 'socket.iterator({ destroyOnReturn: false })'
const WRITE_ALL = 'for await (const piece of respond(chunk)) socket.write(piece)'
const SEND = 'await promisify(socket.write).call(socket, piece)'
const SPLICE = 'this.#idle.splice(this.#idle.indexOf(socket), 1)'
const REMOVE = `if (this.#idle.includes(socket)) ${SPLICE}`

const finished = programAfter(root, '6c')
const other = otherCoreAt('6c')

/** Some versions of Node, such as 26.8, don't destroy a half-open stream when a loop has read all of it. */
const halfOpen: Duplex = new Duplex({ allowHalfOpen: true, read: () => void halfOpen.push(null) }).on('error', () => {})
await halfOpen[Symbol.asyncIterator]().next()

function edited(text: string | undefined, find: string, replace: string): string {
  if (!text?.includes(find)) throw new Error(`the answer lacks the text to replace: ${find}`)
  return text.replace(find, () => replace)
}

const reconnector = (find: string, replace: string) => edited(finished.get('reconnector.ts'), find, replace)
const onceConnected = (close: string) =>
  reconnector('socket.destroy(', `!socket.connecting ? socket.${close}() : socket.destroy(`)
const shutdown = (find: string, replace: string) => edited(finished.get('shutdown.ts'), find, replace)
const connection = (body: string) => `${IMPORTS}\nexport async function serveConnection(socket, respond) {\n${body}\n}`

function loop(send: string, chunks = CHUNKS): string {
  return eachChunk(`for await (const piece of respond(chunk)) { ${send} }`, chunks)
}

function eachChunk(answer: string, chunks = CHUNKS): string {
  return connection(`socket.on('error', () => {})
    try {
      for await (const chunk of ${chunks}) { ${answer} }
      socket.end()
    } catch (error) { if (!socket.destroyed) throw error }`)
}

function rethrowingIf(condition: string): string {
  return edited(loop('socket.write(piece)'), '!socket.destroyed', condition)
}

/** Our `Shutdown`, with an array in place of its set. */
function withArray(onClose: string): string {
  const text = edited(shutdown('new Set<Socket>()', '[]'), '#idle.add', '#idle.push')
  return edited(edited(text, 'this.#idle.delete(socket)', REMOVE), 'this.#idle.delete(socket)', onClose)
}

function waitingForEach(combine: 'all' | 'allSettled'): string {
  const wait = `Promise.${combine}([...this.#isBusy.keys()].map((socket) => once(socket, 'close'))).then(() => resolve(), () => resolve())`
  return `${IMPORTS}\n${edited(other.get('shutdown.ts'), 'this.#finish = resolve', `this.#finish = () => {}; ${wait}`)}`
}

const ROWS: Readonly<Record<string, readonly Row[]>> = {
  '3a.1 connection.ts': [
    ['a plain for await', connection(`for await (const chunk of socket) ${WRITE_ALL}`)],
    ['events.on', connection(`for await (const [chunk] of on(socket, 'data', { close: ['end'] })) ${WRITE_ALL}`)],
    [
      'stream.pipeline from the socket to itself',
      connection(
        'await pipeline(socket, async function* (all) { for await (const chunk of all) yield* respond(chunk) }, socket)',
      ),
    ],
    ["an async 'data' listener", connection(`socket.on('data', async (chunk) => { ${WRITE_ALL} })`), 'oneAtATime'],
    [
      'one write for each chunk',
      connection(
        "for await (const chunk of socket) socket.write((await Readable.from(respond(chunk)).toArray()).join(''))",
      ),
      'writesFirst',
    ],
  ],
  '3b.3 connection.ts': [
    ['waiting for finished', edited(loop('socket.write(piece)'), 'socket.end()', 'await finished(socket.end())')],
    [
      'a plain for await',
      loop('socket.write(piece)', 'socket'),
      halfOpen.destroyed ? 'answersHalfClosed' : 'hidesNoBug',
    ],
    ['a plain for await with callbacks', loop(SEND, 'socket'), 'hidesNoBug'],
    [
      'destroy in place of end',
      edited(other.get('connection.ts'), 'socket.end()', 'socket.destroy()'),
      'answersHalfClosed',
    ],
    ['an empty catch', edited(loop(SEND), 'if (!socket.destroyed) throw error', ''), 'hidesNoBug'],
    [
      'a catch without a listener',
      edited(loop('socket.write(piece)'), "socket.on('error', () => {})", ''),
      'survivesReset',
    ],
    ['catching only ECONNRESET', rethrowingIf("error.code !== 'ECONNRESET'"), 'survivesReset'],
    ['a list of the usual codes', rethrowingIf('!/RESET|PIPE|TIMEDOUT|PREMATURE/.test(error.code)'), 'survivesReset'],
    ['catching only system errors', rethrowingIf('!error.syscall'), 'survivesReset'],
    ['catching every error with a code', rethrowingIf('!socket.destroyed && !error.code'), 'hidesNoBug'],
    ['catching every error once the input has ended', rethrowingIf('socket.readable'), 'hidesNoBug'],
  ],
  '3b.4 pipeline.ts': [
    [
      'a limit on the size of a request',
      edited(other.get('pipeline.ts'), 'execute(commands)', 'execute(commands.slice(0, 1000))'),
      'oneRequest',
    ],
  ],
  '4b connection.ts': [
    ['cork', loop(`socket.cork(); process.nextTick(() => socket.uncork()); ${SEND}`)],
    [
      'events.once with an AbortSignal',
      edited(
        loop("if (!socket.write(piece)) await once(socket, 'drain', { signal: closed.signal })"),
        'try {',
        "const closed = new AbortController(); socket.on('close', () => closed.abort()); try {",
      ),
    ],
    [
      'stream.pipeline',
      connection(`let bug
        async function* replies() {
          for await (const chunk of ${CHUNKS}) try { yield* respond(chunk) } catch (error) { throw (bug = error) }
        }
        await pipeline(replies, socket.on('error', () => {})).catch(() => {})
        if (bug) throw bug`),
    ],
    [
      "'readable'",
      connection(`let wake = () => {}
        for (const event of ['readable', 'end', 'error', 'close']) socket.on(event, () => wake())
        while (socket.readable) {
          const chunk = socket.read()
          if (chunk === null) await new Promise((resolve) => (wake = resolve))
          else for await (const piece of respond(chunk)) await new Promise((resolve) => socket.write(piece, resolve))
        }
        socket.end()`),
    ],
    ["events.once for 'drain' alone", loop("if (!socket.write(piece)) await once(socket, 'drain')"), 'endsOnClose'],
    [
      'waiting on a closed socket',
      edited(other.get('connection.ts'), 'if (socket.destroyed) return resolve();', ''),
      'endsOnClose',
    ],
    [
      'a race that leaves its loser listening',
      loop(
        "if (!socket.write(piece) && !socket.destroyed) await Promise.race([once(socket, 'drain'), once(socket, 'close')])",
      ),
      'resumes',
    ],
    [
      'errored in place of destroyed',
      edited(loop(`${SEND}.catch(() => {}); if (socket.destroyed) return`), '!socket.destroyed', '!socket.errored'),
      'endsOnClose',
    ],
    ['polling', loop('socket.write(piece); while (socket.writableNeedDrain) await sleep(1)')],
    [
      'a wait that leaves a listener for each chunk',
      eachChunk(`const closed = new Promise((resolve) => socket.once('close', resolve))
        for await (const piece of respond(chunk)) await Promise.race([closed, promisify(socket.write).call(socket, piece)])`),
      'resumes',
    ],
    [
      'a pipe, which reads ahead when the socket is full',
      eachChunk(`const pieces = Readable.from(respond(chunk))
        const giveUp = () => pieces.destroy()
        pieces.pipe(socket.once('close', giveUp), { end: false })
        await finished(pieces).finally(() => socket.off('close', giveUp))`),
      'writesFirst',
    ],
  ],
  '5a.3 reconnector.ts': [
    [
      'timers/promises with an AbortSignal',
      `${IMPORTS}
      export class Reconnector {
        constructor(connect) { this.connect = connect }
        socket() {
          if (!this.current) void this.watch((this.current = this.connect()))
          return this.current
        }
        async watch(socket) {
          let heard
          const restart = () => {
            heard?.abort()
            heard = new AbortController()
            sleep(1500, null, { signal: heard.signal }).then(() => socket.destroy(), () => {})
          }
          restart()
          await once(socket.on('data', restart), 'close').catch(() => {})
          heard.abort()
          this.current = await sleep(100)
        }
      }`,
    ],
    [
      'socket.setTimeout',
      reconnector(
        'setTimeout(giveUp, SILENCE_MS_MAX)',
        'setTimeout(() => {}); socket.setTimeout(SILENCE_MS_MAX, giveUp)',
      ),
      'detectsSilence',
    ],
    [
      'a timer that outlives its socket',
      edited(reconnector('clearTimeout(watchdog)', ''), 'socket.destroy', 'this.#socket?.destroy'),
      'keeps',
    ],
    ['end in place of destroy', reconnector('socket.destroy(', 'socket.end(void '), 'detectsSilence'],
    ['resetAndDestroy', reconnector('socket.destroy(', 'socket.resetAndDestroy('), 'detectsSilence'],
    ['resetAndDestroy once connected', onceConnected('resetAndDestroy')],
    ['end once connected', onceConnected('end'), 'detectsSilence'],
    ['destroySoon once connected', onceConnected('destroySoon'), 'detectsSilence'],
  ],
  '6c shutdown.ts': [
    [
      'the callback of close',
      shutdown("once(listener.close(), 'close')", 'new Promise((resolve) => listener.close(resolve))'),
    ],
    [
      'AbortSignal.timeout',
      shutdown(
        'Promise.race([closed, sleep(DRAIN_TIMEOUT_MS)])',
        "once(listener, 'close', { signal: AbortSignal.timeout(5000) }).catch(() => {})",
      ),
    ],
    ['destroy in place of hangUp', shutdown('this.#idle) hangUp(socket)', 'this.#idle) socket.destroy()'), 'refuses'],
    [
      'no hangUp for an idle socket that has ended',
      shutdown('this.#idle) hangUp', 'this.#idle) if (socket.writable) hangUp'),
      'refuses',
    ],
    [
      'no hangUp for a socket that its command has ended',
      shutdown('#isStopping) hangUp', '#isStopping) socket.writable && hangUp'),
      'finishes',
    ],
    ['an array', withArray(REMOVE)],
    ['an array that loses its last socket when a busy one closes', withArray(SPLICE), 'refuses'],
    [
      'a list of sockets that grows with each command',
      edited(
        edited(
          other.get('shutdown.ts'),
          'onIdle(socket: Socket) {',
          'all = []; onIdle(socket) { this.all.push(socket);',
        ),
        'this.#isBusy.delete(socket);',
        'this.#isBusy.delete(socket); this.all.splice(this.all.indexOf(socket), 1);',
      ),
      'forgets',
    ],
    [
      'a deadline that leaves the idle sockets to hangUp',
      edited(other.get('shutdown.ts'), '(_, socket) => socket', '(isBusy, socket) => isBusy && socket'),
      'givesUp',
    ],
    ['no flag', shutdown('this.#isStopping = true', ''), 'finishes'],
    ['always waiting for the deadline', shutdown('Promise.race', 'Promise.all'), 'waits'],
    ["Promise.allSettled of each socket's 'close'", waitingForEach('allSettled')],
    ["Promise.all of each socket's 'close'", waitingForEach('all'), 'waits'],
    [
      'a wait that ended when an earlier connection closed',
      edited(
        edited(other.get('shutdown.ts'), 'this.#finish?.();', '{ this.isDrained = true; this.#finish?.() }'),
        '=== 0) return resolve()',
        '=== 0 || this.isDrained) return resolve()',
      ),
      'waits',
    ],
    [
      'destroy after hangUp, which no clause forbids',
      shutdown('this.#idle) hangUp(socket)', 'this.#idle) { hangUp(socket); socket.destroy() }'),
    ],
  ],
}

function answersTo(task: string, rows: readonly Row[]): readonly Answer[] {
  const [checkpoint = '', file = ''] = task.split(' ')
  return rows.map(([style, text, breaks]) => ({ checkpoint, file, style, text, breaks }))
}

export const STYLES: readonly Answer[] = Object.entries(ROWS).flatMap(([task, rows]) => answersTo(task, rows))

/** Includes our solutions, the second set of the reader's files, and the mistakes that are planted in that set. */
export const ANSWERS: readonly Answer[] = Object.entries(SOCKET_MISTAKES).flatMap(([task, mistakes]) => {
  const [checkpoint = '', file = ''] = task.split(' ')
  return answersTo(task, [
    ['our solution', programAfter(root, checkpoint).get(file) ?? ''],
    ['the second solution', other.get(file) ?? ''],
    ...Object.entries<readonly [string, string]>(mistakes).map(
      ([name, edit]): Row => [`the mistake for ${name}`, edited(other.get(file), ...edit), name],
    ),
    ...(ROWS[task] ?? []),
  ])
})
