/** Step 3a: Redis' protocol, for many clients at once. */
import { sublists } from '#message-passing/simulation/explore'
import { type Check, inCheckpoints, simulated } from '#minikv-checks/harness/check'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { DIR, PORT, serverArgs } from '#minikv-checks/harness/program.node'
import {
  bulkOf,
  type Command,
  encode,
  isSuccess,
  showBytes,
  showCommand,
  showReply,
  utf8,
} from '#minikv-checks/harness/reply'
import { crash, slowDownAccess } from '#minikv-checks/single/disk-faults.node'
import { commands, Expectations } from '#minikv-checks/single/prompt.node'
import { expectAll, expectEach, startServer, verifyAfter } from '#minikv-checks/single/server.node'
import { KEYS, pick, randomCommands, several, smallerLists } from '#minikv-checks/single/workload'

const IN_ORDER = "a connection's commands take effect, and are answered, in order"
const LINEARIZABLE = 'clients see one order of commands, which survives a power failure'
/** A server that speaks RESP3 answers HELLO 3 with a map. */
const RESP3_GREETING = '(map)'
const ALL_BYTES = String.fromCharCode(...Array.from({ length: 256 }, (_, byte) => byte))
const ODD_WRITES: readonly Command[] = [
  ['SET', 'empty', ''],
  ['SET', '', 'no key'],
  ['SET', 'a b', 'one\r\n$3\r\ntwo\r\n'],
  ['SET', utf8('é'), utf8('\ufeff座席')],
  ['SET', '\xff', '\xfe'],
  ['SET', '\xfe', '\xff'],
  ['SET', ALL_BYTES, ALL_BYTES],
  ['SET', 'line', '1\n'],
  ['SET', 'zeros', '\0\0'],
]
const WIRE: readonly (readonly [command: string, bytes: string])[] = [
  ['PING', '+PONG\r\n'],
  ['SET seat Ada', '+OK\r\n'],
  ['get seat', '$3\r\nAda\r\n'],
  ['GET row', '$-1\r\n'],
  ['INCR n', ':1\r\n'],
  ['DEL seat', ':1\r\n'],
  ['SET n 9223372036854775806', '+OK\r\n'],
  ['INCR n', ':9223372036854775807\r\n'],
]

/** Sends the commands' bytes in pieces of up to `pieceMax`, with pauses of up to `pauseMsMax`. */
async function sendInPieces(lab: Lab, list: readonly Command[], pieceMax: number, pauseMsMax: number): Promise<void> {
  const client = await startServer(lab)
  const bytes = list.map(encode).join('')
  const replies = list.map((command) => client.expectReply(command))
  lab.note(`${list.length} commands are sent in pieces of ${pieceMax === 1 ? '1 byte' : `up to ${pieceMax} bytes`}`)
  for (let at = 0; at < bytes.length; await lab.sleep(0.01 + Math.random() * pauseMsMax)) {
    const length = 1 + Math.floor(Math.random() * pieceMax)
    client.write(bytes.slice(at, at + length))
    at += length
  }
  await expectAll(lab, IN_ORDER, list, replies)
}

async function shakeHands(lab: Lab): Promise<void> {
  const client = await startServer(lab)
  const promise = 'the server answers what a client library sends when it connects'
  for (const command of commands('HELLO 3', 'CLIENT SETINFO LIB-NAME ioredis')) {
    const reply = await client.send(...command)
    const success = command[0] === 'HELLO' ? RESP3_GREETING : 'OK'
    if (!reply.startsWith('(error) ERR unknown command') && reply !== success)
      lab.fail(
        promise,
        `${showCommand(command)} returned ${showReply(reply)}, but should return ERR unknown command ….`,
      )
  }
  for (const command of commands('info', 'INFO server')) {
    const reply = await client.send(...command)
    const text = bulkOf(reply)
    if (text === undefined || !/^(?:(?:[^\r\n:]+:[^\r\n]*|#[^\r\n]*|)\r\n)*$/.test(text) || /^loading:1/m.test(text))
      lab.fail(
        promise,
        `INFO returned ${showReply(reply)}, but should return a bulk string of name:value lines that end in CRLF.`,
      )
  }
  lab.expect(promise, ['QUIT'], await client.send('QUIT'), 'OK')
}

async function ping(lab: Lab, port: number): Promise<void> {
  await lab.program().start(serverArgs(port))
  await lab.listening()
  const [first, second] = [lab.connect(), lab.connect(undefined, { name: 'another' })]
  for (const client of [first, second, first]) await expectEach(lab, client, 'PING gets PONG', commands('PING'))
}

async function requireAddress(lab: Lab, flags: readonly string[], wanted: string): Promise<void> {
  const { host } = await lab.program().start(['--port', String(PORT), '--dir', DIR, ...flags])
  await lab.listening()
  for (const server of host.servers) {
    const { address, port } = Object(server.address())
    if (port !== PORT || address === wanted) continue
    const where =
      address === '0.0.0.0' ? 'every address of its machine, where anyone on the network can connect' : address
    lab.fail(
      'the server listens on 127.0.0.1, unless --host names another address',
      `${flags.length === 0 ? 'Without --host' : `With ${flags.join(' ')}`}, it listens on ${where}. Pass ${wanted} to listen.`,
    )
  }
}

/** Concurrent clients, until the power fails right after one of their replies. */
interface Round {
  readonly clients: readonly (readonly Command[])[]
  readonly replies: number
}

async function runRounds(lab: Lab, rounds: readonly Round[]): Promise<void> {
  const program = lab.program()
  slowDownAccess(lab, lab.sim.seed % 2 === 0 ? 8 : 0)
  program.disk.delaySyncs(15)
  for (const round of rounds) {
    await program.start()
    await lab.listening()
    let replies = 0
    const clients = round.clients.map(async (list, index) => {
      const client = lab.connect(undefined, { name: `client ${index + 1}`, timeoutMs: 2_000 })
      for (const command of list) {
        await lab.sleep(Math.random() * 15)
        if (!program.isRunning) return
        const reply = await client.send(...command)
        if (isSuccess(reply) && ++replies === round.replies) crash(lab, 'total loss')
        if (program.isRunning && client.closed !== undefined)
          lab.fail('every command gets a reply', `${showCommand(command)} returned ${showReply(reply)}.`)
      }
    })
    await Promise.all(clients)
    if (program.isRunning) crash(lab, 'total loss')
  }
  await verifyAfter(lab, 'kill', KEYS, LINEARIZABLE)
}

/** The checks of step 3a. */
export const PROTOCOL_CHECKS: readonly Check[] = inCheckpoints(
  [
    simulated({
      name: 'with --port, the server answers PING on each connection',
      isExhaustive: true,
      run: (lab) => ping(lab, PORT),
    }),
    simulated({
      name: 'the server listens only on 127.0.0.1, or on --host',
      isExhaustive: true,
      run: async (lab) => {
        await requireAddress(lab, [], '127.0.0.1')
        await requireAddress(lab, ['--host', '127.0.0.2'], '127.0.0.2')
      },
    }),
    simulated({
      name: 'the server listens on whichever port it is given',
      isExhaustive: true,
      run: (lab) => ping(lab, 16_379),
    }),
  ],
  [
    simulated({
      name: 'the server answers each command in RESP, and ignores standard input',
      isExhaustive: true,
      run: async (lab) => {
        const client = await startServer(lab, ['--port', String(PORT), '--dir', DIR])
        for (const input of ['SET row 1\n', null]) lab.program().life?.input(input)
        let received = ''
        client.socket.on('data', (chunk) => {
          received += chunk.toString('latin1')
        })
        for (const [line, bytes] of WIRE) {
          received = ''
          const reply = await client.send(...line.split(' '))
          const seen = received === '' ? showReply(reply) : showBytes(received)
          if (received !== bytes)
            lab.fail('replies are RESP2', `${line} returned ${seen}, but should return ${showBytes(bytes)}.`)
        }
        await lab.sleep(60_000)
        await expectEach(lab, client, 'an idle connection stays open', commands('PING'))
      },
    }),
  ],
  [
    simulated({
      name: 'keys and values may be empty or hold any bytes, also after a restart',
      isExhaustive: true,
      plan: () => ODD_WRITES,
      run: async (lab, writes) => {
        const [promise, expected] = ['keys and values are bytes', new Expectations()]
        const reads = writes.flatMap(([, key = '']) => [
          ['GET', key],
          ['INCR', key],
        ])
        await expectEach(lab, await startServer(lab), promise, [...writes, ...reads], expected)
        const deletions = writes.map(([, key = '']) => ['DEL', key])
        await expectEach(lab, await startServer(lab), promise, [...reads, ...deletions], expected)
      },
      smaller: sublists,
    }),
    simulated<readonly Command[]>({
      name: 'a command may arrive one byte at a time',
      isExhaustive: true,
      plan: () => [
        ['SET', 'a', utf8('é\r\n*1\r\n$4\r\n')],
        ['GET', 'a'],
        ['SET', 'b', ''],
        ['INCR', 'n'],
      ],
      run: (lab, list) => sendInPieces(lab, list, 1, 10),
      smaller: sublists,
    }),
    simulated<readonly Command[]>({
      name: 'pipelined commands run in order, wherever their bytes are split',
      seeds: 6,
      plan: (random) =>
        several(random, 8, 8, () => [
          ...randomCommands(random, 1, 4),
          pick<Command>(random, [['PING'], ['NOPE'], ['GET', 'n']]),
        ]).flat(),
      run: (lab, list) => sendInPieces(lab, list, [2_000, 40, 150][(lab.sim.seed - 1) % 3] ?? 1, 3),
      smaller: sublists,
    }),
    simulated({
      name: 'half a command on one connection does not disturb another',
      isExhaustive: true,
      run: async (lab) => {
        const [promise, expected, command] = ['connections are independent', new Expectations(), ['SET', 'a', 'slow']]
        const [slow, bytes] = [await startServer(lab), encode(command)]
        slow.write(bytes.slice(0, -4))
        lab.note('one client sends most of SET a slow')
        await lab.sleep(50)
        await expectEach(
          lab,
          lab.connect(undefined, { name: 'another' }),
          promise,
          commands('SET b 1', 'GET a'),
          expected,
        )
        const reply = slow.expectReply(command)
        slow.write(bytes.slice(-4))
        await expectAll(lab, promise, [command], [reply], expected)
        await expectEach(lab, slow, promise, commands('GET a'), expected)
      },
    }),
    simulated({
      name: 'an error is one line, and the connection stays open',
      isExhaustive: true,
      run: async (lab) => {
        const odd = 'x\r\n+OK\r\n'
        const list = [
          [odd],
          ['GET'],
          ['SET', odd, odd],
          ['INCR', odd],
          ['GET', odd, odd],
          [''],
          ['constructor'],
          ['PING'],
        ]
        await expectEach(lab, await startServer(lab), 'an invalid command gets one line that starts with -ERR', list)
      },
    }),
  ],
  [
    simulated({
      name: "the server answers a client library's handshake, INFO and QUIT",
      isExhaustive: true,
      run: shakeHands,
    }),
    simulated({
      name: 'ioredis can connect with its default options',
      isExhaustive: true,
      isOptional: true,
      run: async (lab) => {
        const reply = await (await startServer(lab)).send('HELLO', '3')
        if (reply === RESP3_GREETING || /hello/i.test(reply)) return
        lab.fail(
          'ioredis can connect with its default options',
          `HELLO 3 returned ${showReply(reply)}. ioredis gives up unless that error also contains the word HELLO.`,
        )
      },
    }),
    simulated({
      name: 'no reply reveals a write that is still being synced',
      seeds: 5,
      isExhaustive: true,
      plan: (_, seed) =>
        commands(
          ...([
            ['SET a 2', 'GET a'],
            ['DEL a', 'DEL a'],
            ['SET a x', 'INCR a'],
            ['SET a 2', 'SET a 2'],
            ['SET b 2', 'INCR a'],
          ][(seed - 1) % 5] ?? []),
        ),
      run: async (lab, [first = [], second = []]) => {
        const writer = await startServer(lab)
        await writer.send('SET', 'a', '1')
        lab.program().disk.delaySyncs(200)
        lab.note(`another client sends ${showCommand(first)}`)
        void lab.connect(undefined, { name: 'another' }).send(...first)
        await lab.sleep(50)
        await writer.send(...second)
        await verifyAfter(lab, 'total loss', ['a'], LINEARIZABLE)
      },
    }),
    simulated<readonly Round[]>({
      name: 'concurrent clients stay linearizable through power failures',
      seeds: 6,
      plan: (random) =>
        several(random, 3, 3, () => ({
          clients: several(random, 3, 4, () => randomCommands(random, 3, 5)),
          replies: random.integer(2, 12),
        })),
      run: runRounds,
      smaller: (rounds) =>
        smallerLists(rounds, function* (round) {
          for (const clients of smallerLists(round.clients, sublists)) yield { ...round, clients }
        }),
    }),
  ],
)
