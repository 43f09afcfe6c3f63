/** `npm run minikv cluster`, with fake processes, sockets and timers. */
import { ChildProcess } from 'node:child_process'
import { Server, Socket } from 'node:net'
import { resolve } from 'node:path'
import { PassThrough } from 'node:stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import { runCluster } from '../../chapters/commands/minikv/cluster.ts'

/** Starts the command. Each node answers `INFO` with the entry for its port in `infos`. */
async function start() {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers().restoreAllMocks())
  const [spawned, printed]: [string[][], string[]] = [[], []]
  const [input, infos] = [new PassThrough(), new Map<number, string>()]
  vi.spyOn(console, 'log').mockImplementation((line) => printed.push(line))
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(Object(input))
  const on = vi.spyOn(process, 'on').mockReturnThis()
  vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server) {
    queueMicrotask(() => this.emit('listening'))
    return this
  })
  vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (this: Socket, args: unknown) {
    const info = () => infos.get(Object(args)[0].port) ?? ''
    const write = () => queueMicrotask(() => this.emit('data', `$${info().length}\r\n${info()}\r\n`))
    return Object.assign(this, { write })
  })
  vi.spyOn(Object(ChildProcess.prototype), 'spawn').mockImplementation(function (this: unknown, options: unknown) {
    const child: ChildProcess = Object(this)
    const kill = (signal: string) => queueMicrotask(() => child.emit('close', null, signal))
    const pid = spawned.push(Object(options).args.slice(1))
    Object.assign(child, { pid, kill, stdout: new PassThrough(), stderr: new PassThrough() })
  })
  const exitCode = runCluster({ program: ['main.ts'], cwd: '.', data: 'd', port: undefined, command: '', advice: '' })
  /** Types a line, and returns what the command has printed half a second later. */
  async function type(line: string) {
    input.write(`${line}\n`)
    await vi.advanceTimersByTimeAsync(500)
    return printed.splice(0)
  }
  await type('')
  const interrupt = () => on.mock.calls.find(([event]) => event === 'SIGINT')?.[1]()
  return { spawned, infos, type, interrupt, exitCode }
}

test('three nodes start on ports 6401 to 6403, each with its own directory', async () => {
  const peers = ['--peers', 'a=127.0.0.1:6501,b=127.0.0.1:6502,c=127.0.0.1:6503']
  expect((await start()).spawned).toEqual(
    [...'abc'].map((id, at) => ['main.ts', '--port', `${6401 + at}`, '--dir', resolve('d', id), '--id', id, ...peers]),
  )
})

test('a role is printed once, when it changes', async () => {
  const { infos, type } = await start()
  for (const [term, role] of ['follower', 'leader', 'leader'].entries()) {
    infos.set(6402, `role:${role}\r\nterm:${term}\r\n`)
    expect(await type('')).toEqual([`b is ${role} in term ${term}`])
  }
})

test('kill sends SIGKILL, stop sends SIGTERM, start restarts a node, and Ctrl+C ends the rest', async () => {
  const { spawned, type, interrupt, exitCode } = await start()
  expect(await type('kill b c')).toEqual(['b was killed by SIGKILL', 'c was killed by SIGKILL'])
  expect(await type('stop a')).toEqual(['a was killed by SIGTERM'])
  expect([await type('start b'), spawned[3]]).toEqual([['b started on port 6402, with pid 4'], spawned[1]])
  interrupt()
  expect(await type('')).toEqual(['b was killed by SIGTERM'])
  expect(await exitCode).toBe(0)
})
