/** The answers to the questions about our minikv's channel, log, server, links and deadlines. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout } from 'node:timers/promises'
import type { Sim } from 'quorum/sim'
import { describe, expect, test } from 'vitest'
import { Channel } from '#minikv/channel'
import { Link, listenToPeers } from '#minikv/peers'
import { decodeRecords, encodeRecord } from '#minikv/record'
import { onceInClient } from '../../../harness/simulate-once.ts'
import { encode, openConnection } from '../../redis-connection.ts'
import { questionOn } from '../question.ts'
import { valueAfter } from '../store-commands.ts'

const MAIN = new URL('../../../../solutions/minikv/main.ts', import.meta.url)
const ARGS = ['--dir', '/data', '--port', '6379']

/** Returns the reply's last line, which is the value of a GET. */
async function ask(line: string, host = 'a'): Promise<string> {
  const socket = connect(6379, host)
  socket.end(encode(line))
  const reply = String(await once(socket, 'data')).trim()
  return reply.startsWith('$') ? reply.slice(reply.indexOf('\n') + 1) : reply
}

test('a waiting sender gets its place before a new one', async () => {
  const channel = new Channel<string>(2)
  for (const message of 'ABC') void channel.send(message)
  const first = channel.receive()
  expect([channel.trySend('D'), channel.trySend('E')]).toEqual([true, false])
  await first
  expect(questionOn('01-message-passing/minikv', 'capacity of 2').right).toBe((await channel.receive()).join(' and '))
})

test('stores that apply the same commands in different orders differ', () => {
  const a = valueAfter(['SET n 10', 'INCR n', 'SET n 0'], 'n')
  const b = valueAfter(['SET n 10', 'SET n 0', 'INCR n'], 'n')
  expect(questionOn('05-raft/minikv', 'without a leader').right).toBe(`${a} on a, and ${b} on b`)
})

test('an old record decodes without the field that its type has gained', () => {
  const { records } = decodeRecords<{ ttl: number }>(encodeRecord({ name: 'SET', key: 'x', value: '1' }))
  const { right } = questionOn('02-serialization/minikv', 'Next year you add the field')
  expect(records.map(({ ttl }) => `It returns a command whose ttl is ${ttl}.`)).toEqual([right])
})

describe('a single server', () => {
  const withServer = <T>(program: (sim: Sim) => Promise<T>) =>
    onceInClient(program, (sim) => sim.process('a', MAIN, { args: ARGS, disk: '/data' }))

  async function restart(sim: Sim): Promise<void> {
    sim.restart('a')
    await setTimeout(200)
  }

  test('loses an update that is made of a GET and a SET', async () => {
    const addOne = async () => ask(`SET n ${Number(await ask('GET n')) + 1}`)
    const { replies, n } = await withServer(async () => {
      await ask('SET n 10')
      return { replies: await Promise.all([addOne(), addOne()]), n: await ask('GET n') }
    })
    expect(replies).toEqual(['+OK', '+OK'])
    expect(questionOn('01-message-passing/minikv', 'Two async tasks').right).toBe(`${n}, in every run`)
  })

  test('starts from a torn log, but not from one whose last record is damaged', { tags: 'exhaustive' }, async () => {
    const record = encodeRecord({ name: 'INCR', key: 'x' })
    const tails = {
      'Log A': record.subarray(0, 6),
      'Log B': Buffer.concat([record.subarray(0, -3), Buffer.from('y"}')]),
      'Log C': Buffer.concat([record.subarray(0, -13), Buffer.alloc(13)]),
    }
    const refused: string[] = []
    for (const [name, tail] of Object.entries(tails)) {
      const reply = await withServer(async (sim) => {
        await ask('GET x')
        sim.crash('a')
        sim.disk('a').write('store.wal', Buffer.concat([record, record, tail]))
        await restart(sim)
        return openConnection().exchange(encode('GET x'), 200)
      })
      expect(reply, name).toBeOneOf(['$1 2', 'ECONNREFUSED'])
      if (reply === 'ECONNREFUSED') refused.push(name)
    }
    expect([questionOn('02-serialization/minikv', 'Which one does it refuse').right]).toEqual(refused)
  })

  test('drops a write whose sync failed, and keeps the one in the mailbox', { tags: 'exhaustive' }, async () => {
    const [ada, ben] = await withServer(async (sim) => {
      await ask('SET sold 10')
      sim.disk('a').delaySyncs(200)
      sim.disk('a').failSyncs(1)
      const first = ask('INCR sold')
      expect(await Promise.race([first, setTimeout(100, 'syncing')])).toBe('syncing')
      return Promise.all([first, ask('INCR sold')])
    })
    expect(ada).toMatch(/^-UNCERTAIN/)
    expect(questionOn('04-actors/minikv', 'arrives in the mailbox').right).toBe(`The reply ${ben.slice(1)}`)
  })

  test('executes the whole command of a half-closed connection, and discards the half', {
    tags: 'exhaustive',
  }, async () => {
    const { received, n } = await withServer(async () => {
      const { socket, exchange } = openConnection()
      socket.end(encode('INCR n') + encode('INCR n').slice(0, 11))
      return { received: await exchange('', 200), n: await ask('GET n') }
    })
    expect(received).toBe(':1 END')
    expect(questionOn('03-networking/minikv', 'closes its sending side').right).toBe(
      `It gets one count, and n is ${n}.`,
    )
  })
})

test('a link drops what it sends while its peer is down, and then connects again', async () => {
  const address = { host: 'b', port: 7000 }
  const received: number[] = []
  await onceInClient(
    async (sim) => {
      const link = new Link<number>(address)
      await setTimeout(500)
      link.send(0)
      await setTimeout(500)
      expect(received.splice(0)).toEqual([0])
      sim.crash('b')
      await setTimeout(100)
      link.send(1)
      await setTimeout(900)
      link.send(2)
      await setTimeout(1_000)
      sim.restart('b')
      await setTimeout(1_000)
      link.send(3)
      await setTimeout(1_000)
    },
    (sim) => sim.server('b', () => listenToPeers<number>(address, async (message) => void received.push(message))),
  )
  expect(questionOn('05-raft/minikv', 'down for two seconds').right).toBe(`Message ${received}`)
})

test('a follower that is cut off is uncertain only about the command that it has forwarded', {
  tags: 'exhaustive',
}, async () => {
  const ids = ['a', 'b', 'c']
  const peers = ids.map((id) => `${id}=${id}:7000`).join(',')
  const [ada, ben] = await onceInClient(
    async (sim) => {
      await setTimeout(3_000)
      const isFollower = await Promise.all(ids.map(async (id) => (await ask('INFO', id)).includes('role:follower')))
      const follower = ids.find((_, index) => isFollower[index]) ?? ''
      expect(await ask('INCR sold', follower)).toBe(':1')
      sim.partition(
        [follower],
        ids.filter((id) => id !== follower),
      )
      const replies = await Promise.all([0, 2_000].map((ms) => setTimeout(ms).then(() => ask('INCR sold', follower))))
      return replies.map((reply) => /^-(\w+)/.exec(reply)?.[1])
    },
    (sim) => {
      for (const id of ids) sim.process(id, MAIN, { args: [...ARGS, '--id', id, '--peers', peers], disk: '/data' })
    },
  )
  expect(questionOn('06-resilience/minikv', 'The cable stays cut').right).toBe(`${ada} to Ada, and ${ben} to Ben`)
})
