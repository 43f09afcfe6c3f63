/** What our minikv makes of its flags and of a client's words, without a disk or a network. */
import { PassThrough } from 'node:stream'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { parseOptions } from '#minikv/options'
import { runPrompt } from '#minikv/prompt'
import { ReplyEncoder } from '#minikv/resp'
import { answer } from '#minikv/service'
import { memoryService } from './memory-service.ts'

/** Returns the encoded replies of a new store to one batch. */
async function repliesTo(...batch: string[][]): Promise<string[]> {
  const encoder = new ReplyEncoder()
  return (await answer(memoryService(), batch)).map((reply) => encoder.encode(reply))
}

const ERR = expect.stringMatching(/^-ERR [^\r\n]*\r\n$/)

test('the replies to a batch are in order, whether or not a command needs the store', async () => {
  const lines = [
    'get a',
    'PING a',
    'Set a x',
    'GET',
    'GET a',
    'GET A',
    'QUIT',
    'DEL a',
    'DEL a',
    'INCR a',
    'INFO a b c',
  ]
  const expected = ['$-1', '+PONG', '+OK', '-ERR usage: GET key', '$1\r\nx', '$-1', '+OK', ':1', ':0', ':1', '$2\r\nup']
  expect(await repliesTo(...lines.map((line) => line.split(' ')))).toEqual(expected.map((each) => `${each}\r\n`))
})

test.each(['', '__proto__', '\xff\0\r\n'])('%j is a key and a value like any other', async (word) => {
  const replies = await repliesTo(['GET', word], ['SET', word, word], ['GET', word], ['DEL', word])
  expect(replies).toEqual(['$-1\r\n', '+OK\r\n', `$${word.length}\r\n${word}\r\n`, ':1\r\n'])
})

test.each(['GET a b', 'DEL', 'DEL a b', 'INCR a 2', 'SET a', 'SET a 2 EX 60'])('%s has no effect', async (line) => {
  expect(await repliesTo(['SET', 'a', '1'], line.split(' '), ['GET', 'a'])).toEqual(['+OK\r\n', ERR, '$1\r\n1\r\n'])
})

test('SET with NX gives the replies of Redis', async () => {
  const lines = ['SET a 1 NX', 'SET a 2 nx', 'GET a', 'SET b NX', 'GET b', 'SET c 1 NX XX', 'GET c']
  const expected = ['+OK\r\n', '$-1\r\n', '$1\r\n1\r\n', '+OK\r\n', '$2\r\nNX\r\n', ERR, '$-1\r\n']
  expect(await repliesTo(...lines.map((line) => line.split(' ')))).toEqual(expected)
})

test('the error for an unknown command is one short line', async () => {
  const [reply] = await repliesTo([`HELLO\r\n${'x'.repeat(1_000)}`])
  expect(reply).toBe(`-ERR unknown command "HELLO\\r\\n${'x'.repeat(33)}"\r\n`)
})

describe('INCR', () => {
  test.each([0n, -1n, 2n ** 53n, 2n ** 63n - 2n, -(2n ** 63n)])('adds one to %s', async (value) => {
    const [, sum, stored] = await repliesTo(['SET', 'a', `${value}`], ['INCR', 'a'], ['GET', 'a'])
    expect([sum, stored?.split('\r\n')[1]]).toEqual([`:${value + 1n}\r\n`, `${value + 1n}`])
  })

  test.each([
    '',
    '+1',
    '007',
    '-0',
    '-01',
    '00',
    '-',
    '1.5',
    '1e3',
    '0x10',
    ' 1',
    '1\n',
    `${2n ** 63n - 1n}`,
    `${-(2n ** 63n) - 1n}`,
  ])('rejects %j, and leaves it as it was', async (value) => {
    const replies = await repliesTo(['SET', 'a', value], ['INCR', 'a'], ['GET', 'a'])
    expect(replies).toEqual(['+OK\r\n', ERR, `$${value.length}\r\n${value}\r\n`])
  })
})

/** Returns what the prompt prints for this input. */
async function outputFor(typed: string, isTTY = false): Promise<string> {
  const printed: Buffer[] = []
  const input = Object.assign(new PassThrough().end(typed), { isTTY })
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(Object(input))
  vi.spyOn(process.stdout, 'write').mockImplementation(
    (text, encoding) => printed.push(Buffer.from(String(text), encoding)) > 0,
  )
  await runPrompt(memoryService())
  return `${Buffer.concat(printed)}`
}

describe('the prompt', () => {
  test('prints one line for each command, passes UTF-8 through, and knows no quoting', async () => {
    const output = await outputFor(' SET\ta  "voilà\\ \r\n\n \t\nGET a\nGET b\nFLY\nINCR b')
    expect(output).toBe('OK\n""voilà\\"\n(nil)\n(error) ERR unknown command "FLY"\n(integer) 1\n')
  })

  test('takes a line of 1 MiB, and continues after a longer one', async () => {
    const output = await outputFor(`${'SET a '.padEnd(2 ** 20, 'x')}\n${'SET b '.padEnd(2 ** 20 + 1, 'x')}\nGET b`)
    expect(output).toBe('OK\n(error) ERR command is longer than 1048576 bytes\n(nil)\n')
  })

  test('asks for each line on a terminal', async () => {
    expect(await outputFor('PING\n\n', true)).toBe('> PONG\n> > ')
  })
})

describe('the flags', () => {
  test('default to a prompt, the loopback address and .data/minikv', () => {
    expect(parseOptions([])).toEqual({
      storage: { directory: '.data/minikv', logBytes: 4 * 2 ** 20 },
      host: '127.0.0.1',
    })
  })

  test('give a node its own address among those of its peers', () => {
    expect(parseOptions('--dir d --host h --port 65535 --id b --peers a=x:1,b=y:2,c=z:3'.split(' '))).toMatchObject({
      storage: { directory: 'd' },
      host: 'h',
      port: 65_535,
      cluster: { self: { id: 'b', address: { host: 'y', port: 2 } }, peers: { length: 3 } },
    })
  })

  test.each(['[::1]:7', '::1:7'])('take the IPv6 address of the peer %s', (address) => {
    expect(parseOptions(['--id', 'a', '--peers', `a=${address}`]).cluster?.self.address).toEqual({
      host: '::1',
      port: 7,
    })
  })

  test.each([
    ['--port 0', 'from 1 to 65535'],
    ['--port 65536', 'from 1 to 65535'],
    ['--port 1e3', 'from 1 to 65535'],
    ['--id a --peers a=x:0', 'from 1 to 65535'],
    ['--log-bytes 0', 'positive integer, got "0"'],
    ['--log-bytes 4MB', 'positive integer, got "4MB"'],
    ['--join', '--join needs a cluster'],
    ['--id a', 'both --id and --peers'],
    ['--peers a=x:1', 'both --id and --peers'],
    ['--id a --peers a=x', 'ID=HOST:PORT'],
    ['--id ../a --peers ../a=x:1', 'ID=HOST:PORT'],
    ['--id a --peers a=x:1,a=y:2', 'twice'],
    ['--id a --peers b=x:1', 'must also list this node'],
    ['--directory d', 'Unknown option'],
  ])('%s are rejected', (flags, message) => expect(() => parseOptions(flags.split(' '))).toThrow(message))
})
