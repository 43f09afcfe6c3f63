/** The direct checks of the tasks on sockets give each answer the same verdict in the simulator and on real sockets. */

import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, connect, Server as Listener } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { hangUp } from '#minikv/hang-up'
import type { Demand } from '#minikv-checks/contracts/contract'
import { CONTRACTS } from '#minikv-checks/contracts/contracts.node'
import { Loopback, SETTLE_MS } from '#minikv-checks/contracts/loopback.node'
import { Probe } from '#minikv-checks/contracts/probe.node'
import { tasksUpTo } from '#minikv-checks/tasks/tasks'
import { root } from '../../../chapters/commands/files/root.ts'
import { writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { memoryService } from '../memory-service.ts'
import { encode } from '../redis-connection.ts'
import { ANSWERS, type Answer, STYLES } from '../socket-answers.ts'
import { coreChecker } from './core-programs.ts'

const check = coreChecker()
const given = programAfter(root, '6c').get('hang-up.ts') ?? ''
const scratch = mkdtempSync(join(tmpdir(), 'minikv-sockets-'))
afterAll(() => rmSync(scratch, { recursive: true }))

function filesOf({ file, text }: Answer): Map<string, string> {
  return new Map(Object.entries({ 'hang-up.ts': given, 'main.ts': `import './${file}'`, [file]: text }))
}

/** Runs the checks of the answer's task, and of the earlier tasks in its file, with real timers on loopback. */
async function realVerdict(answer: Answer): Promise<{ clause?: string; story?: string }> {
  const folder = mkdtempSync(join(scratch, 'answer-'))
  writeFiles(folder, filesOf(answer))
  const module = await import(join(folder, answer.file))
  const host = { schedule: (delayMs: number, run: () => void) => setTimeout(run, delayMs) }
  const probe = new Probe(Object({ world: { recording: [] } }), Object({ host }), answer.checkpoint)
  probe.stall = () => probe.sleep(SETTLE_MS) // only the simulator has minutes to spare
  probe.jumpClockAfter = probe.sleep // or a clock to set
  let clause: string | undefined
  const demandOf =
    (name: string): Demand =>
    (holds, _, seen) => {
      if (holds) return
      clause = name
      probe.note(seen ?? '')
      throw new Error(`${probe.input}: ${probe.result}`)
    }
  try {
    for (const task of tasksUpTo(answer.checkpoint)
      .filter(({ file }) => file === answer.file)
      .reverse()) {
      const contract = CONTRACTS.find(({ checkpoint, file }) => checkpoint === task.checkpoint && file === task.file)
      const demands = Object.fromEntries(task.clauses.map(({ name }) => [name, demandOf(name)]))
      await (contract ?? expect.unreachable()).run(probe, module, demands)
    }
    return {}
  } catch (error) {
    if (clause === undefined) throw error
    return { clause, story: String(error) }
  }
}

// `direct-checks.test.ts` runs the solutions and the planted mistakes in the simulator.
test.for(STYLES)(
  'the simulator gives the right verdict for $checkpoint with $style',
  { tags: 'exhaustive', timeout: 120_000 },
  async (answer) => {
    const options = { step: answer.checkpoint, only: true, filter: `${answer.file} keeps the rules` }
    const { failure } = (await check(filesOf(answer), options)) ?? {}
    expect(failure && (failure.violation?.clause ?? 'no clause'), failure?.text).toBe(answer.breaks)
  },
)

test('real sockets confirm each verdict', { tags: 'exhaustive', timeout: 300_000 }, async () => {
  // The checks mostly wait, so they overlap. Those that move many bytes would delay the timers of the others.
  for (const movesBytes of [true, false]) {
    const answers = ANSWERS.filter(({ file }) => /^(?:connection|pipeline)/.test(file) === movesBytes)
    await Promise.all(
      answers.map(async (answer) => {
        const { clause, story = 'it passed' } = await realVerdict(answer)
        expect.soft(clause, `${answer.checkpoint} with ${answer.style}: ${story}`).toBe(answer.breaks)
      }),
    )
  }
})

test('hangUp loses no reply that Node still holds, even if the client reads late and keeps sending', () =>
  Loopback.run({ allowHalfOpen: true }, async (loopback) => {
    const { client, socket } = await loopback.pair()
    while (socket.writableLength < 2 ** 20) socket.write(Buffer.alloc(2 ** 16))
    const written = socket.bytesWritten
    hangUp(socket.resume())
    // Node puts a timeout off while a write progresses, so let several idle connections linger in turn.
    for (let count = 0; count < 3; count++) {
      const idle = await loopback.pair()
      hangUp(idle.socket)
      await once(idle.socket, 'close')
    }
    client.on('data', () => client.write('PING'))
    await once(client, 'end')
    expect(client.bytesRead).toBe(written)
  }))

test('before 3b.3, given code survives a reset', { timeout: 120_000 }, async () => {
  const folder = mkdtempSync(join(scratch, 'program-'))
  writeFiles(folder, programAfter(root, '3b.2'))
  const { Server } = await import(join(folder, 'server.ts'))
  const listen = vi.spyOn(Listener.prototype, 'listen')
  await new Server(memoryService()).listen('127.0.0.1', 0)
  const listener = listen.mock.contexts[0] as Listener // the spy is on that class
  listen.mockRestore()
  onTestFinished(() => void listener.close())
  // Vitest fails on the unhandled error that would end the reader's process.
  for (const count of [1, 2]) {
    const client = connect((listener.address() as AddressInfo).port, '127.0.0.1') // it listens on TCP
    const [socket] = await once(listener, 'connection')
    client.write(encode('INCR a'))
    expect(String(await once(client, 'data'))).toBe(`:${count}\r\n`)
    client.resetAndDestroy()
    await new Promise((resolve) => socket.on('close', resolve))
  }
})
