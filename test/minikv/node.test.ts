/** One node of our minikv in the simulator. The test plays its client and its peer b, so it controls every message. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout } from 'node:timers/promises'
import type { Sim } from 'quorum/sim'
import { expect, test } from 'vitest'
import { Link, listenToPeers } from '#minikv/peers'
import type { Input } from '#minikv/replica'
import { inClient } from '../sim/support.ts'

const MAIN = new URL('../../solutions/minikv/main.ts', import.meta.url)
const ARGS = ['--dir', '/data/a', '--port', '6379', '--id', 'a', '--peers', 'a=a:7000,b=ada:7000,c=ada:7001']
const HEARTBEAT = { type: 'append', from: 'b', term: 9, previousIndex: 0, previousTerm: 0, commitIndex: 0 } as const

async function ask(...words: string[]): Promise<string> {
  const socket = connect(6379, 'a')
  socket.end(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`)
  return String(await once(socket, 'data'))
}

/** `program` gets the messages that node a has sent to b so far. */
const withNode = (program: (link: Link<Input>, received: Input[], sim: Sim) => Promise<void>) =>
  inClient(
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
    expect(await ask('INCR', 'sold')).toMatch(/^-UNCERTAIN/)
    expect(sim.nowMs - startMs).toSatisfy((waitedMs) => waitedMs >= 3_000 && waitedMs < 5_000)
    const ids = received.flatMap((input) => (input.type === 'proposal' ? [input.request.id] : []))
    expect([ids.length > 1, new Set(ids).size]).toEqual([true, 1])
  }))

test('a request that the log holds twice is applied once, and only when it is committed', () =>
  withNode(async (link, received) => {
    link.send({ ...HEARTBEAT, entries: [] })
    await setTimeout(50)
    const replies: string[] = []
    for (const words of ['INCR sold', 'GET sold']) {
      void ask(...words.split(' ')).then((reply) => replies.push(reply))
      await setTimeout(30)
    }
    const requests = received.flatMap((input) => (input.type === 'proposal' ? [input.request] : []))
    const entries = [0, 0, 1].map((index) => ({ term: 9, request: requests[index] ?? null }))
    link.send({ ...HEARTBEAT, entries })
    await setTimeout(50)
    expect(replies).toEqual([])
    link.send({ ...HEARTBEAT, entries, commitIndex: 3 })
    await setTimeout(50)
    expect(replies.sort()).toEqual(['$1\r\n1\r\n', ':1\r\n'])
  }))

test('a vote leaves the node only after its sync, and survives a power failure', () =>
  withNode(async (link, received, sim) => {
    const votes = () => received.filter(({ type }) => type === 'vote').length
    const request = { type: 'voteRequest', term: 9, lastIndex: 0, lastTerm: 0 } as const
    await setTimeout(100)
    sim.disk('a').delaySyncs(Infinity)
    link.send({ ...request, from: 'b' })
    await setTimeout(100)
    expect([votes(), await ask('INFO')]).toEqual([0, expect.not.stringContaining('term:9')])
    sim.disk('a').delaySyncs(0)
    await setTimeout(50)
    expect(votes()).toBe(1)
    sim.disk('a').powerFailure({ loseAll: true })
    sim.restart('a')
    await setTimeout(200)
    expect(await ask('INFO')).toContain('term:9\r\n')
  }))
