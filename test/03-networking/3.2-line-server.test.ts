import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { ANSWERS_LENGTH_MAX, answerTo, COMMAND_BYTES_MAX, lineServer } from '#networking/line-server'
import { show, showOnFailure } from '../harness/input.ts'
import { returned } from '../harness/observe.ts'
import { checkProperty } from '../harness/property.ts'
import { cutInto } from './fixtures/all-splits.ts'
import { LineClient } from './fixtures/line-client.ts'

/** Runs these commands in order on one store, and returns the responses. */
function answersTo(...commands: readonly string[]): readonly string[] {
  const store = new Map<string, string>()
  return commands.map((command) => answerTo(command, store))
}

describe('a command', () => {
  test.each<readonly [name: string, commands: readonly string[], answers: readonly string[]]>([
    ['SET stores a value, and GET returns it', ['SET colour green', 'GET colour'], ['OK', 'green']],
    ['GET of a missing key returns nil', ['GET colour'], ['nil']],
    ['a later SET replaces the value', ['SET a 1', 'SET a 2', 'GET a'], ['OK', 'OK', '2']],
    ['any number of spaces and tabs separates words', ['  SET\ta  \t 1 ', 'GET  a\t'], ['OK', '1']],
    [
      'a key may be any word',
      ['GET __proto__', 'GET size', 'SET __proto__ 1', 'GET __proto__'],
      ['nil', 'nil', 'OK', '1'],
    ],
    ['a value may contain any characters except whitespace', ['SET a "é€😀"=\\0;', 'GET a'], ['OK', '"é€😀"=\\0;']],
    ['with too many words gets ERR', ['SET a 1 2', 'GET a', 'GET a b'], ['ERR', 'nil', 'ERR']],
    ['with too few words gets ERR', ['SET a', 'SET', 'GET', 'GET a'], ['ERR', 'ERR', 'ERR', 'nil']],
    ['anything else gets ERR', ['', ' ', 'hello', 'get a', 'DELETE a'], ['ERR', 'ERR', 'ERR', 'ERR', 'ERR']],
    ['invalid UTF-8 is not stored', ['SET a b\ufffd', 'GET a', 'SET \ufffd b'], ['ERR', 'nil', 'ERR']],
  ])('%s', (_, commands, answers) => {
    showOnFailure(() => `Input: ${show(commands)}`)
    expect(
      answersTo(...commands),
      'only `GET key` and `SET key value`, with exactly those words and no U+FFFD, are commands: GET returns the value or nil, SET returns OK, and all else ERR',
    ).toEqual(answers)
  })
})

describe('a client', () => {
  test('gets one line in response to each command, in order', () => {
    const client = new LineClient()
    client.send('SET a 1\nGET a\nhello\nGET b\r\n')
    expect(
      client.writes.join(''),
      'each command must get one response, in order, and each response must end with a line break',
    ).toBe('OK\n1\nERR\nnil\n')
  })

  test('that pipelines many commands gets all responses in one write', () => {
    const client = new LineClient()
    client.send('SET a 1\n'.repeat(100))
    expect(client.writes, 'the responses to one chunk must go out in one write, up to ANSWERS_LENGTH_MAX').toEqual([
      'OK\n'.repeat(100),
    ])
  })

  test.each(['keeps up', 'has caught up'])('that %s gets all responses, even if they need several writes', (state) => {
    const client = new LineClient()
    client.send(`SET a ${'v'.repeat(10_000)}\n`)
    client.isReading = state === 'keeps up'
    client.send('GET a\n'.repeat(30)) // requests 300 KB of responses
    if (!client.isReading) client.read()
    expect(
      client.answers.length,
      'while `write` returns true, the server must keep writing until every command has its response (the number of responses)',
    ).toBe(31)
  })

  test('may send a command in parts, and gets the response once it is complete', () => {
    const client = new LineClient()
    client.send('SET a 1\nGE')
    expect(
      client.answers,
      'each command must be executed exactly once, when its line break arrives, whichever chunk brings it',
    ).toEqual(['OK'])
    client.send('T a')
    expect(
      client.answers,
      'each command must be executed exactly once, when its line break arrives, whichever chunk brings it',
    ).toEqual(['OK'])
    client.send('\n')
    expect(
      client.answers,
      'each command must be executed exactly once, when its line break arrives, whichever chunk brings it',
    ).toEqual(['OK', '1'])
  })

  test('shares the store with other clients, but not its partial commands', () => {
    const server = lineServer(new Map([['old', 'value']]))
    const [first, second] = [new LineClient(server, 'first'), new LineClient(server, 'second')]
    first.send('SET a 1\nGET ')
    second.send('GET a\nGET old\n')
    first.send('a\n')
    expect(first.answers, 'the responses to the first client').toEqual(['OK', '1'])
    expect(second.answers, 'the responses to the second client, where old was already stored').toEqual(['1', 'value'])
  })
})

describe('a client that does not read its responses', () => {
  test('is paused until it has caught up', () => {
    const client = new LineClient()
    client.isReading = false
    client.send('SET a 1\n')
    expect(
      client.isPaused,
      'when `write` returns false, the server must pause the connection, or the responses fill the memory',
    ).toBe(true)
    client.read()
    expect(client.isPaused, 'the client has caught up, so resume in onDrain').toBe(false)
    client.send('GET a\n')
    expect(
      client.answers,
      'onDrain must record that the client is no longer behind, so that it is served again',
    ).toEqual(['OK', '1'])
  })

  test('gets no further responses, however many commands have already arrived', () => {
    const client = new LineClient()
    client.send(`SET a ${'v'.repeat(1_000)}\n`)
    client.isReading = false
    client.send('GET a\n'.repeat(10_000)) // 60 KB of commands request 10 MB of responses
    const written = client.writes.join('').length
    expect(
      written,
      'the server must write its responses once they reach ANSWERS_LENGTH_MAX, and run no more commands after `write` returns false (the bytes written)',
    ).toBeLessThan(2 * ANSWERS_LENGTH_MAX)
  })

  test('gets the remaining responses in order, one batch after each drain', () => {
    const client = new LineClient()
    const values = Array.from({ length: 10 }, (_, index) => String(index).repeat(10_000))
    for (const [key, value] of values.entries()) client.send(`SET ${key} ${value}\n`)
    client.isReading = false
    client.send(values.map((_, key) => `GET ${key}\n`.repeat(10)).join(''))
    let drains = 0
    for (; client.isPaused; drains++) client.read(false)
    expect(
      drains,
      'each drain must resume the connection and then send the next batch, which pauses it again if `write` returns false (the number of drains)',
    ).toBeGreaterThan(5)
    expect(
      client.answers.slice(10),
      'after each drain, the server must continue with the first command that it has not answered',
    ).toEqual(values.flatMap((value) => Array(10).fill(value)))
  })

  test('does not block other clients', () => {
    const server = lineServer()
    const [slow, other] = [new LineClient(server, 'slow'), new LineClient(server, 'other')]
    slow.isReading = false
    slow.send('SET a 1\nGET a\n')
    other.send('GET a\n')
    expect(other.answers, 'the other client is reading, so it must get its response').toEqual(['1'])
  })
})

describe('when a client finishes sending', () => {
  test('it gets all its responses, and the server ends its side too', () => {
    const client = new LineClient()
    client.send('SET a 1\nGET a\n')
    expect(client.hasEnded, 'the client may send more, so the server must not have ended').toBe(false)
    client.finish()
    expect(
      client.answers,
      'each command must get exactly one response, even if the client has finished sending',
    ).toEqual(['OK', '1'])
    expect(
      client.hasEnded,
      'once the client has finished and has all its responses, the server must end its own side',
    ).toBe(true)
  })

  test('an unterminated command is not executed', () => {
    const store = new Map<string, string>()
    const client = new LineClient(lineServer(store))
    client.send('SET a 1\nSET balance 10')
    client.finish()
    expect([...store], 'a last line without a line break must not be executed, because it may be truncated').toEqual([
      ['a', '1'],
    ])
    expect(
      client.answers,
      'a last line without a line break must not be executed, because it may be truncated',
    ).toEqual(['OK'])
  })

  test('while it is behind, it still gets the remaining responses before the server ends', () => {
    const client = new LineClient()
    client.send(`SET a ${'v'.repeat(60_000)}\n`)
    client.isReading = false
    client.send('GET a\n'.repeat(6))
    client.finish()
    expect(client.writes.length, 'onEnd must write nothing while the client is behind (the number of writes)').toBe(2)
    expect(client.hasEnded, 'the server must not end the connection while responses are pending').toBe(false)
    while (client.isPaused) client.read(false)
    expect(
      client.answers.length,
      'every pending response must still be sent as the client catches up (the number of responses)',
    ).toBe(7)
    expect(
      client.hasEnded,
      'if no more commands will arrive, the server must end the connection once the last response is written',
    ).toBe(true)
  })
})

describe('a line that is too long', () => {
  test('gets ERR after the earlier responses, and then the server ends', () => {
    const client = new LineClient()
    returned(
      () => client.send(`SET a 1\nGET a\nSET b ${'v'.repeat(COMMAND_BYTES_MAX)}`),
      'onBytes must not throw: the server catches LineTooLong, and responds with ERR',
    )
    expect(
      client.answers,
      'the commands before an overlong line, in the error’s `linesBefore`, must get their responses first, and then the line gets ERR',
    ).toEqual(['OK', '1', 'ERR'])
    expect(
      client.hasEnded,
      'no more commands are accepted after an overlong line, so the server must end the connection after the ERR',
    ).toBe(true)
  })

  test('gets its ERR only after the pending responses if the client is behind', () => {
    const client = new LineClient()
    client.send(`SET a ${'v'.repeat(60_000)}\n`)
    client.isReading = false
    client.send(`${'GET a\n'.repeat(6)}SET b ${'v'.repeat(COMMAND_BYTES_MAX)}`)
    expect(client.hasEnded, 'the server must not end the connection while responses are pending').toBe(false)
    while (client.isPaused) client.read(false)
    expect(
      client.answers.length,
      'every pending response must still be sent as the client catches up (the number of responses)',
    ).toBe(8)
    expect(client.answers.at(-1), 'the ERR for an overlong line must come after all pending responses').toBe('ERR')
    expect(
      client.hasEnded,
      'if no more commands will arrive, the server must end the connection once the last response is written',
    ).toBe(true)
  })

  test('is the last input that is processed', () => {
    const store = new Map<string, string>()
    const client = new LineClient(lineServer(store))
    client.send('v'.repeat(COMMAND_BYTES_MAX + 1))
    client.send('vvv\nSET a 1\n')
    client.finish()
    expect(
      client.answers,
      'all input after an overlong line must be ignored, because it may be the rest of that line',
    ).toEqual(['ERR'])
    expect([...store], 'nothing after the overlong line may be executed').toEqual([])
  })

  test('must exceed COMMAND_BYTES_MAX', () => {
    const client = new LineClient()
    const value = 'v'.repeat(COMMAND_BYTES_MAX - 'SET a '.length)
    client.send(`SET a ${value}\nGET a\n`)
    expect(client.answers, 'the first line has exactly COMMAND_BYTES_MAX bytes, which is allowed').toEqual([
      'OK',
      value,
    ])
  })
})

describe('for any input', () => {
  const word = fc.constantFrom('a', 'b', '1', '22', 'é')
  const command = fc.oneof(
    { arbitrary: fc.tuple(word, word).map(([key, value]) => `SET ${key} ${value}`), weight: 3 },
    { arbitrary: word.map((key) => `GET ${key}`), weight: 3 },
    fc.constantFrom('', 'SET a', 'GET', 'hello there', 'SET a b c'),
  )
  const lengths = fc.array(fc.integer({ min: 1, max: 30 }), { minLength: 1, maxLength: 5 })

  /** The model: the simplest possible server, which returns the expected responses. */
  function expected(commands: readonly string[]): readonly string[] {
    const store = new Map<string, string>()
    return commands.map((line) => {
      const [name, key = '', value = '', ...rest] = line.split(' ')
      if (name === 'GET' && key !== '' && value === '') return store.get(key) ?? 'nil'
      if (name !== 'SET' || value === '' || rest.length > 0) return 'ERR'
      store.set(key, value)
      return 'OK'
    })
  }

  test('the responses match sequential execution, however the stream is split and however slowly the client reads', () => {
    const example = fc.tuple(fc.array(command, { maxLength: 20 }), lengths, fc.array(fc.boolean(), { minLength: 1 }))
    return checkProperty(example, 300, async ([commands, chunks, reading], story) => {
      story.record(`send ${JSON.stringify(commands)} in chunks of ${chunks}`)
      const client = new LineClient()
      const stream = new TextEncoder().encode(commands.map((line) => `${line}\n`).join(''))
      let turn = 0
      for (const chunk of cutInto(stream, chunks)) {
        client.isReading = reading[turn++ % reading.length] ?? true
        client.send(chunk)
        if (client.isPaused) client.read()
      }
      client.finish()
      expect(client.answers, 'the responses must be those of sequential execution').toEqual(expected(commands))
      expect(client.hasEnded, 'the client has finished, so the server must end too').toBe(true)
    })
  })

  test('random bytes get one ERR per line', () =>
    checkProperty(fc.uint8Array({ maxLength: 200 }), 300, async (bytes, story) => {
      story.record(`send the bytes ${[...bytes]}`)
      const client = new LineClient()
      client.send(bytes)
      const lineCount = bytes.filter((byte) => byte === 0x0a).length
      expect(client.answers, `the bytes contain ${lineCount} lines, and none is a command`).toEqual(
        Array(lineCount).fill('ERR'),
      )
    }))
})
