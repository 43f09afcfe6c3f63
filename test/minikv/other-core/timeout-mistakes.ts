/** Mistakes that keep their clause while every wait is short, to plant in the files of this folder. */
import type { Edit } from './mistakes.ts'
import type { RareMistake } from './size-mistakes.ts'

const LISTEN = 'socket.on("error"'
const DESTROY_LATER = 'setTimeout(() => socket.destroy(), 60000)'

const limited = (work: string) => `Promise.race([${work}, new Promise((resolve) => setTimeout(resolve, 30000))])`
const impatient = (work: string): Edit => [work, limited(work)]
const before = (place: string, statement: string): Edit => [place, `${statement}; ${place}`]

/** Only a direct check's long wait finds each of these. */
export const TIMEOUT_MISTAKES: readonly RareMistake[] = [
  {
    checkpoint: '1b.1',
    file: 'channel.ts',
    clause: 'takesAll',
    edit: [
      'while (!this.slots.length) await new Promise<void>((resolve) => (this.notify = resolve))',
      `if (!this.slots.length) await ${limited('new Promise((resolve) => (this.notify = resolve))')}`,
    ],
  },
  {
    checkpoint: '1b.2',
    file: 'channel.ts',
    clause: 'waitsForRoom',
    edit: before('if (this.trySend(message))', 'setTimeout(admit, 60000)'),
  },
  { checkpoint: '2a.1', file: 'write-ahead.ts', clause: 'logsFirst', edit: impatient('log.append(writes)') },
  { checkpoint: '2b', file: 'durable.ts', clause: 'survives', edit: impatient('file.sync()') },
  {
    checkpoint: '3a.1',
    file: 'connection.ts',
    clause: 'oneAtATime',
    edit: ['answer(chunk));', `${limited('answer(chunk)')}.then(() => socket.resume()));`],
  },
  {
    checkpoint: '3a.1',
    file: 'connection.ts',
    clause: 'staysOpen',
    edit: before(LISTEN, `socket.on('finish', () => ${DESTROY_LATER})`),
  },
  {
    checkpoint: '3a.1',
    file: 'connection.ts',
    clause: 'staysOpen',
    edit: before(LISTEN, 'socket.setTimeout(120000, () => socket.bytesWritten > 0 && socket.destroy())'),
  },
  {
    checkpoint: '3b.3',
    file: 'connection.ts',
    clause: 'answersHalfClosed',
    edit: ['() => socket.end()', `() => { socket.end(); ${DESTROY_LATER} }`],
  },
  {
    checkpoint: '3b.3',
    file: 'connection.ts',
    clause: 'answersHalfClosed',
    edit: before(LISTEN, `socket.on('end', () => ${DESTROY_LATER})`),
  },
  {
    checkpoint: '3b.4',
    file: 'pipeline.ts',
    clause: 'inPlace',
    edit: ['await execute(commands)', `(await ${limited('execute(commands)')}) ?? [{ type: 'error', text: 'ERR' }]`],
  },
  {
    checkpoint: '3b.4',
    file: 'pipeline.ts',
    clause: 'oneRequest',
    edit: ['await execute(commands)', `(await ${limited('execute(commands)')}) ?? (await execute(commands))`],
  },
  {
    checkpoint: '4a.1',
    file: 'supervisor.ts',
    clause: 'feeds',
    edit: [
      'actor.handle(await mailbox.receive())',
      `mailbox.receive().then((batch) => ${limited('actor.handle(batch)')})`,
    ],
  },
  { checkpoint: '4a.1', file: 'supervisor.ts', clause: 'stopsFirst', edit: impatient('actor.stop()') },
  { checkpoint: '4b', file: 'connection.ts', clause: 'waits', edit: impatient('drained(socket)') },
  {
    checkpoint: '4b',
    file: 'connection.ts',
    clause: 'resumes',
    edit: ['await drained(socket);', `{ const timer = ${DESTROY_LATER}; await drained(socket); clearTimeout(timer) }`],
  },
  { checkpoint: '5a.3', file: 'reconnector.ts', clause: 'keeps', edit: before('return socket;', DESTROY_LATER) },
  { checkpoint: '5c', file: 'turn.ts', clause: 'savesFirst', edit: impatient('save()') },
  { checkpoint: '6a.2', file: 'load-shedder.ts', clause: 'admits', edit: impatient('run()') },
  {
    checkpoint: '6a.2',
    file: 'load-shedder.ts',
    clause: 'refuses',
    edit: before('return run()', 'setTimeout(() => (this.free += 1), 60000)'),
  },
  { checkpoint: '6c', file: 'shutdown.ts', clause: 'refuses', edit: before('if (this.#finish) hangUp', DESTROY_LATER) },
  {
    checkpoint: '6c',
    file: 'shutdown.ts',
    clause: 'givesUp',
    edit: [
      'stop(listener: Server) {',
      'deadline = new Promise((resolve) => setTimeout(resolve, 5000)); stop(listener) { return Promise.race([this.drain(listener), this.deadline]) } drain(listener) {',
    ],
  },
  {
    checkpoint: '7a.2',
    file: 'replace-file.ts',
    clause: 'holdsChunks',
    edit: [
      'await file.datasync();',
      `const copy = await open(draft, 'a'); await ${limited('copy.sync().finally(() => copy.close())')};`,
    ],
  },
  {
    checkpoint: '7a.2',
    file: 'replace-file.ts',
    clause: 'atomic',
    edit: impatient('syncDirectory(paths.dirname(draft))'),
  },
]
