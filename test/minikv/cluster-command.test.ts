/** `npm run minikv cluster`, with fake processes, sockets and timers. */
import { ChildProcess } from 'node:child_process'
import { rmSync, writeFileSync } from 'node:fs'
import { Server, Socket } from 'node:net'
import { resolve } from 'node:path'
import { PassThrough } from 'node:stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import { type ClusterOptions, runCluster } from '../../chapters/commands/minikv/cluster/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

/** Starts the command. Each node answers `INFO` with the entry for its port in `infos`, and the rest with `answer`. */
async function start(options: Partial<ClusterOptions> = {}, answer = (_command: string) => '+OK') {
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
    const replyTo = (command: string, info = infos.get(Object(args)[0].port) ?? '') =>
      command === 'INFO' ? `$${info.length}\r\n${info}` : answer(command)
    const write = (bytes: string) => {
      const reply = replyTo(
        bytes
          .split('\r\n')
          .filter((line) => /^[^*$]/.test(line))
          .join(' '),
      )
      queueMicrotask(() => this.emit('data', Buffer.from(`${reply}\r\n`)))
    }
    queueMicrotask(() => this.emit('connect'))
    return Object.assign(this, { write })
  })
  vi.spyOn(Object(ChildProcess.prototype), 'spawn').mockImplementation(function (this: unknown, settings: unknown) {
    const child: ChildProcess = Object(this)
    const kill = (signal: string) => queueMicrotask(() => child.emit('close', null, signal))
    const pid = spawned.push(Object(settings).args.slice(1))
    Object.assign(child, { pid, kill, stdout: new PassThrough(), stderr: new PassThrough() })
  })
  const exitCode = runCluster({
    program: ['main.ts'],
    cwd: '.',
    data: 'd',
    port: undefined,
    command: '',
    advice: '',
    ...options,
  })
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

test('a candidate that keeps campaigning is printed with its latest term every two seconds', async () => {
  const { infos, type } = await start()
  const printed: string[] = []
  for (let term = 1; term <= 9; term++) {
    infos.set(6402, `role:candidate\r\nterm:${term}\r\n`)
    printed.push(...(await type('')))
  }
  expect(printed).toEqual([1, 5, 9].map((term) => `b is candidate in term ${term}`))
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

test('send keeps the case and the quoted words of a command, and prints the reply', async () => {
  const { type } = await start({}, (command) => `+${command}`)
  expect(await type('Send B SET seat "Ada L"')).toEqual(['b: SET seat Ada L'])
  expect(await type('send b GET "seat')).toEqual([expect.stringMatching(/^b: a quote must be closed/)])
  expect((await type('send x GET seat'))[0]).toContain('the nodes are a, b, c.')
})

test('a reply that is late holds up the next line for only a second', async () => {
  const { type } = await start({}, () => '$5')
  expect([await type('send a GET seat\nkill c'), await type('')]).toEqual([[], ['c was killed by SIGKILL']])
})

const leading = (members: string) => `role:leader\r\nterm:1\r\nmembers:${members}\r\n`

function emptyFolder(): string {
  const data = temporaryFolder('cluster')
  onTestFinished(() => rmSync(data, { recursive: true }))
  return data
}

test('add and remove retry until they succeed, and the next run starts the members with their first flags', async () => {
  const [data, replies] = [emptyFolder(), ['-NOTDONE behind', '+OK', '+OK']]
  const sent: string[] = []
  const first = await start({ data, logBytes: '900' }, (command) => replies[sent.push(command) - 1] ?? '')
  first.infos.set(6402, leading('a,b,c'))
  expect(await first.type('add d')).toContain('d is a member. The nodes are a, b, c, d.')
  expect(await first.type('remove a')).toEqual(['a was killed by SIGTERM', 'a is removed. The nodes are b, c, d.'])
  expect(sent).toEqual([...Array(2).fill('MEMBER ADD d=127.0.0.1:6504'), 'MEMBER REMOVE a'])
  expect(first.spawned[3]?.join(' ')).toMatch(/--port 6404 .*c=127.0.0.1:6503,d=127.0.0.1:6504 --join --log-bytes 900$/)
  vi.restoreAllMocks()
  const second = await start({ data, logBytes: '900' })
  expect(second.spawned).toEqual(first.spawned.slice(1))
  expect(await second.type('add a')).toEqual(['add a failed. a was removed, and an ID is never used again.'])
})

test('after an uncertain reply, a node is stopped only once its removal is known to be committed', async () => {
  let deleted = '-UNCERTAIN no majority'
  const { infos, type } = await start({ data: emptyFolder() }, (command) => {
    infos.set(6402, leading('b,c'))
    return command.startsWith('DEL') ? deleted : '-UNCERTAIN no majority'
  })
  infos.set(6402, leading('a,b,c'))
  expect(await type('remove a')).not.toContain('a was killed by SIGTERM')
  deleted = ':0'
  expect(await type('')).toContain('a was killed by SIGTERM')
})

test.each([
  ['add d', 'role:leader\r\nterm:1\r\n', 'has no line "members:", which step 7d adds', 3],
  ['add dd', leading('a,b,c'), 'named by one letter', 3],
  ['remove x', leading('a,b,c'), 'The nodes are a, b, c.', 3],
  ['remove a', leading('a,b,c'), 'MEMBER REMOVE a did not succeed: b replied ERR no', 3],
  ['add d', leading('a,b,c'), 'b replied ERR no', 4],
])('a failed %s says why, and leaves the members as they were (%#)', async (line, info, reason, starts) => {
  const { infos, type, spawned } = await start({ data: emptyFolder() }, () => '-ERR no')
  infos.set(6402, info)
  expect([(await type(line)).join('\n'), spawned.length]).toEqual([expect.stringContaining(reason), starts])
  expect((await type('?'))[0]).toContain('the nodes are a, b, c.')
})

test.each(['', 'null', '{"version":2}', '{"version":1,"members":["../x"],"removed":[],"joined":{}}'])(
  'the saved members %j are rejected with the name of their file',
  async (text) => {
    const data = emptyFolder()
    writeFileSync(resolve(data, 'members.json'), text)
    const options = { program: [], cwd: '.', data, port: undefined, command: '', advice: '' }
    await expect(runCluster(options)).rejects.toThrow('members.json cannot be read')
  },
)
