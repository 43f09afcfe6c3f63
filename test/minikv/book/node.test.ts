/** One node of our minikv in the simulator. The test plays its client and its peer b, so it controls every message. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import type { Sim } from 'quorum/sim'
import { expect, test } from 'vitest'
import { Link, listenToPeers } from '#minikv/peers'
import type { Input } from '#minikv/replica'
import { onceInClient } from '../../harness/simulate-once.ts'
import { application } from '../../sim/support.ts'
import { encode, openConnection } from '../redis-connection.ts'

const MAIN = new URL('../../../solutions/minikv/main.ts', import.meta.url)
const ARGS = ['--dir', '/data/a', '--port', '6379', '--id', 'a', '--peers', 'a=a:7000,b=ada:7000,c=ada:7001']
const FROM_B = { to: 'a', from: 'b', term: 9, round: 0, replyTo: { id: 'b', address: { host: 'ada', port: 7000 } } }
const HEARTBEAT = { type: 'append', ...FROM_B, previousIndex: 0, previousTerm: 0, commitIndex: 0 } as const

async function ask(...words: string[]): Promise<string> {
  const socket = connect(6379, 'a')
  socket.end(encode(words.join(' ')))
  return String(await once(socket, 'data'))
}

/** `program` gets the messages that node a has sent to b so far. */
const withNode = (program: (link: Link<Input>, received: Input[], sim: Sim) => Promise<void>) =>
  onceInClient(
    async (sim) => {
      const received: Input[] = []
      await listenToPeers<Input>({ host: 'ada', port: 7000 }, async (input) => void received.push(input))
      await listenToPeers({ host: 'ada', port: 7001 }, async () => {})
      await program(new Link({ host: 'a', port: 7000 }), received, sim)
    },
    (sim) => sim.process('a', MAIN, { args: ARGS, disk: '/data' }),
  )

test('a command is NOTDONE only if none of its attempts went to a leader', () =>
  withNode(async (link, received, sim) => {
    expect(await ask('INCR', 'sold')).toMatch(/^-NOTDONE/)
    link.send({ ...HEARTBEAT, term: 99, entries: [] })
    await setTimeout(50)
    const startMs = sim.nowMs
    for (let beat = 1; beat < 10; beat++)
      void setTimeout(200 * beat).then(() => link.send({ ...HEARTBEAT, term: 199, entries: [] }))
    expect(await ask('INCR', 'sold')).toMatch(/^-UNCERTAIN/)
    expect(sim.nowMs - startMs).toSatisfy((waitedMs) => waitedMs >= 3_000 && waitedMs < 5_000)
    const ids = received.flatMap((input) => (input.type === 'proposal' ? [input.request.id] : []))
    expect([ids.length > 1, new Set(ids).size]).toEqual([true, 1])
  }))

test('a pipelined batch is one request, which is retried with backoff and answered before a graceful stop', () =>
  withNode(async (link, received, sim) => {
    link.send({ ...HEARTBEAT, entries: [] })
    await setTimeout(50)
    const { exchange } = openConnection()
    await exchange(encode('INCR a', 'INCR b'))
    const first = received.find(({ type }) => type === 'proposal')
    expect(first).toMatchObject({ request: { commands: [{ key: 'a' }, { key: 'b' }] } })
    sim.deploy('a')
    const proposals = () => received.filter(({ type }) => type === 'proposal').length
    const counts: number[] = []
    for (let beat = 0; beat < 24; beat++) {
      link.send({ ...HEARTBEAT, term: 10 + beat, entries: [] }) // each new term may have lost the request
      await setTimeout(200)
      counts.push(proposals())
    }
    expect(await exchange('')).toMatch(/^-UNCERTAIN .* -UNCERTAIN /)
    expect(counts[0], 'the first retry comes soon').toBeGreaterThan(1)
    expect(proposals(), 'later retries are 400 to 800 ms apart').toSatisfy((count) => count >= 7 && count <= 12)
    expect(proposals(), 'they continue in the fourth second').toBeGreaterThan(counts[14] ?? Infinity)
  }))

test('a committed request of an earlier process is applied, and answers no new client', () =>
  withNode(async (link, received, sim) => {
    async function propose(via: Link<Input>, line: string) {
      via.send({ ...HEARTBEAT, entries: [] })
      await setTimeout(50)
      const { exchange } = openConnection()
      await exchange(encode(line))
      return exchange
    }
    await propose(link, 'INCR sold')
    sim.crash('a')
    sim.restart('a')
    await setTimeout(100)
    const newLink = new Link<Input>({ host: 'a', port: 7000 })
    const exchange = await propose(newLink, 'INCR sold')
    const entries = received.flatMap((input) => ('request' in input ? [{ term: 9, request: input.request }] : []))
    newLink.send({ ...HEARTBEAT, entries, commitIndex: entries.length })
    expect(await exchange('')).toBe(':2')
  }))

test('a leader adds no node at an address that has not replied, and ignores messages for another node', () =>
  withNode(async (link, received) => {
    const from = (id: string, term = 1) => ({ ...FROM_B, term, from: id, replyTo: { ...FROM_B.replyTo, id } })
    const confirm = (id: string) =>
      link.send({ type: 'appendReply', ...from(id), round: id === 'd' ? 1 : 0, accepted: true, index: 1 })
    while (received.length === 0) await setTimeout(10)
    link.send({ type: 'preVote', ...from('b', 0) })
    link.send({ type: 'vote', ...from('b') })
    const replying = setInterval(confirm, 100, 'b')
    await setTimeout(200)
    expect(await ask('MEMBER', 'ADD', 'd=ada:7002')).toMatch(/^-NOTDONE d is down/)
    confirm('d')
    const astray = { ...HEARTBEAT, ...from('a'), to: 'd', entries: [] }
    link.send(astray)
    await setTimeout(20)
    expect(await ask('MEMBER', 'ADD', 'd=ada:7020')).toMatch(/^-NOTDONE d is down/)
    expect(await ask('INFO')).toContain('role:leader\r\nterm:1\r\nmembers:a,b,c\r\n')
    clearInterval(replying)
  }))

test('an idle node exits with code 0 within a second of SIGINT', () => {
  const folder = application({
    'main.mjs': `import ${JSON.stringify(fileURLToPath(MAIN))}
      setTimeout(() => process.emit('SIGINT'), 100)`,
  })
  return onceInClient(
    async () => {
      const { exchange } = openConnection()
      expect([await exchange(encode('PING')), await exchange('', 1_000)]).toEqual(['+PONG', 'END'])
    },
    (sim) => sim.process('a', join(folder, 'main.mjs'), { args: ARGS, disk: '/data' }),
  )
})
