/**
 * The finished minikv of release 0.5.0 wrote the files in `released-0.5.0/`, as a single server and as a cluster. The
 * tests use only the program's flags and commands.
 *
 * Each file has a snapshot, followed by a DEL, an INCR and a SET. The cluster began as a, b and c. Before its snapshot,
 * d joined, c was removed, and a request incremented the key `retried`. After it, the log has a second copy of that
 * request, and the entry that adds e. Node e got its snapshot from the leader.
 */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { Sim } from 'quorum/sim'
import { expect, test } from 'vitest'
import { onceInClient } from '../../harness/simulate-once.ts'
import { encode } from '../redis-connection.ts'

const MAIN = new URL('../../../solutions/minikv/main.ts', import.meta.url)
const ELECTION_MS = 4_000
const DATA = { greeting: 'hello', bytes: '\x00\xff\r', deleted: null, sold: '3', late: 'value' }

const peersOf = (ids: string) => ['--peers', [...ids].map((id) => `${id}=${id}:7000`).join(',')]
/** The flags with which each node was first started. */
const NODES = {
  a: peersOf('abc'),
  b: peersOf('abc'),
  d: [...peersOf('abcd'), '--join'],
  e: [...peersOf('abde'), '--join'],
}
const IDS = Object.keys(NODES)

const released = (file: string) => readFileSync(join(import.meta.dirname, '../released-0.5.0', file))

function start(sim: Sim, host: string, file: string, flags: readonly string[]): void {
  const args = ['--dir', '/data', '--port', '6379', '--log-bytes', '4000', ...flags]
  sim.process(host, MAIN, { args, disk: '/data' })
  sim.disk(host).write(file, released(file))
}

async function ask(host: string, line: string): Promise<string> {
  const socket = connect(6379, host).setEncoding('latin1')
  socket.end(encode(line))
  return String(await once(socket, 'data'))
}

async function expectData(host: string, data: Readonly<Record<string, string | null>>): Promise<void> {
  for (const [key, value] of Object.entries(data)) {
    const reply = value === null ? '$-1\r\n' : `$${value.length}\r\n${value}\r\n`
    expect(await ask(host, `GET ${key}`), `${key} at ${host}`).toBe(reply)
  }
}

/** Increments `sold`, writes until every host has replaced the released file, and restarts them all. */
async function compactAndRestart(sim: Sim, hosts: readonly string[]): Promise<void> {
  expect(await ask('a', 'INCR sold')).toBe(':4\r\n')
  for (let count = 0; count < 6; count++) {
    expect(await ask('a', `SET padding ${'x'.repeat(1_000)}`)).toBe('+OK\r\n')
    await setTimeout(200)
  }
  for (const host of hosts) {
    const disk = sim.disk(host)
    expect(disk.files().map((file) => Buffer.from(disk.read(file)).includes('"soon"'))).toEqual([false]) // a deleted value
    sim.crash(host)
    sim.restart(host)
  }
  await setTimeout(ELECTION_MS)
}

test('the directory of a single server of 0.5.0 opens whole, and stays whole after a new snapshot', () =>
  onceInClient(
    async (sim) => {
      await expectData('a', DATA)
      await compactAndRestart(sim, ['a'])
      await expectData('a', { ...DATA, sold: '4' })
    },
    (sim) => start(sim, 'a', 'store.wal', []),
  ))

test('the directories of a cluster of 0.5.0 open with their data, sessions and members, and keep them', () =>
  onceInClient(
    async (sim) => {
      async function expectCluster(sold: string): Promise<void> {
        const leaders: string[] = []
        for (const id of IDS) {
          await expectData(id, { ...DATA, sold, retried: '1' })
          const info = await ask(id, 'INFO')
          expect(info).toContain('members:a,b,d,e\r\n')
          if (info.includes('role:leader')) leaders.push(id)
        }
        expect(leaders).toHaveLength(1)
        expect(await ask(leaders[0] ?? '', 'MEMBER ADD c=c:7000')).toMatch(/^-ERR .*removed/)
      }
      await setTimeout(100)
      for (const id of IDS) expect(await ask(id, 'INFO'), 'no election has begun yet').toContain('term:1\r\n')
      await setTimeout(ELECTION_MS)
      await expectCluster('3')
      await compactAndRestart(sim, IDS)
      await expectCluster('4')
    },
    (sim) => {
      for (const [id, flags] of Object.entries(NODES)) start(sim, id, `raft-${id}.wal`, ['--id', id, ...flags])
    },
  ))
