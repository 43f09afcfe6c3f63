/** Our minikv ignores the nodes of another cluster, and works with those of release 0.6.0, which send no cluster ID. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { Sim } from 'quorum/sim'
import { expect, test } from 'vitest'
import { isOtherCluster } from '#minikv/cluster-id'
import { root } from '../../../chapters/commands/files/root.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { onceInClient } from '../../harness/simulate-once.ts'
import { sharedRelease } from '../../released/checkout.ts'
import { commitOf } from '../../released/releases.ts'
import { passingRun } from '../../sim/single-run.ts'
import { membersOf } from '../raft-node.ts'
import { encode } from '../redis-connection.ts'

const ELECTION_MS = 3_000
const SLOW = { timeout: 120_000 }

/** Returns the node's arguments, which a test may change before a restart. */
function start(sim: Sim, book: string, id: string, peers: string, ...flags: string[]): string[] {
  const addresses = [...peers].map((peer) => `${peer}=${peer}:7000`).join(',')
  const args = ['--dir', '/data', '--port', '6379', '--log-bytes', '500', '--id', id, '--peers', addresses, ...flags]
  sim.process(id, join(book, 'solutions/minikv/main.ts'), { args, disk: '/data' })
  return args
}

async function ask(host: string, line: string): Promise<string> {
  const socket = connect(6379, host).setEncoding('latin1')
  socket.end(encode(line))
  return String(await once(socket, 'data')).trim()
}

gateRuns().for([
  ['both new nodes', []],
  ['one of two new nodes', ['--join']],
] as const)('a cluster keeps its data and its members if %s lacked --join', SLOW, ([, flagsOfC]) =>
  onceInClient(
    async (sim) => {
      await setTimeout(ELECTION_MS)
      expect(await ask('a', 'INCR sold')).toBe(':1')
      for (const restarted of ['bc', 'bc', 'a']) {
        for (const id of restarted) sim.restart(id)
        await setTimeout(ELECTION_MS)
      }
      for (const id of 'bc') expect(await ask('a', `MEMBER ADD ${id}=${id}:7000`)).toMatch(/^-NOTDONE/)
      expect(await ask('a', 'INFO')).toMatch(/term:2\r\nmembers:a$/)
      expect(await ask('a', 'INCR sold')).toBe(':2')
    },
    (sim) => {
      start(sim, root, 'a', 'a')
      start(sim, root, 'b', 'abc')
      start(sim, root, 'c', 'abc', ...flagsOfC)
    },
  ),
)

test('two nodes that lacked --join can be added, if the operator follows the advice', {
  ...SLOW,
  tags: 'exhaustive',
}, async () => {
  const timeline = await passingRun((sim) => {
    start(sim, root, 'a', 'a')
    const strays = ['b', 'c'].map((id) => ({ id, args: start(sim, root, id, 'abc') }))
    sim.client('operator', async () => {
      await setTimeout(ELECTION_MS)
      expect(await ask('a', 'INCR sold')).toBe(':1')
      for (const { id } of strays) sim.crash(id)
      for (const { id, args } of strays) {
        args.push('--join', '--dir', '/data/empty')
        sim.restart(id)
        await setTimeout(ELECTION_MS)
      }
      for (const { id } of strays) expect(await ask('a', `MEMBER ADD ${id}=${id}:7000`)).toBe('+OK')
      expect(await ask('c', 'INCR sold')).toBe(':2')
    })
  })
  expect(timeline.join('\n')).toContain('another cluster; stop all nodes')
})

test('a log without a cluster ID accepts only a cluster whose first members it knows', () => {
  const membership = { members: membersOf('ad'), removed: ['b', 'c'] }
  expect(['a,b,c', 'a,d,e', undefined].filter((id) => isOtherCluster(id, membership))).toEqual(['a,d,e'])
})

gateRuns().for(['ac', 'bd'])(
  'each node can replace the one before it, if %s run release 0.6.0',
  SLOW,
  async (old, context) => {
    const release = sharedRelease(commitOf('0.6.0'))
    if (release === undefined) return context.skip('the git history lacks release 0.6.0')
    const bookOf = (id: string) => (old.includes(id) ? release : root)
    await onceInClient(
      async () => {
        let sold = 0
        for (const [leader = '', added = ''] of ['ab', 'bc', 'cd']) {
          await setTimeout(ELECTION_MS)
          expect(await ask(leader, `MEMBER ADD ${added}=${added}:7000`)).toBe('+OK')
          for (const id of [leader, added]) expect(await ask(id, 'INCR sold')).toBe(`:${++sold}`)
          expect(await ask(added, 'GET sold')).toBe(`$1\r\n${sold}`)
          expect(await ask(leader, `MEMBER REMOVE ${leader}`)).toBe('+OK')
        }
      },
      (sim) => {
        start(sim, bookOf('a'), 'a', 'a')
        for (const id of 'bcd') start(sim, bookOf(id), id, id, '--join')
      },
    )
  },
)
