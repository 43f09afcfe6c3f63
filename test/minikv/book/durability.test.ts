/** What our minikv's log keeps, as a file and in a single server whose simulated disk fails. */

import { appendFileSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import type { Sim } from 'quorum/sim'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { Log } from '#minikv/log'
import { encodeRecord } from '#minikv/record'
import { gateRuns } from '../../harness/exhaustive.ts'
import { onceInClient } from '../../harness/simulate-once.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { application, CALM, failureOf } from '../../sim/support.ts'
import { encode, openConnection } from '../redis-connection.ts'

const MAIN = new URL('../../../solutions/minikv/main.ts', import.meta.url)

describe('a log', () => {
  const [first, second] = [encodeRecord('first'), encodeRecord('second')]

  function folderWith(...parts: Buffer[]) {
    const folder = temporaryFolder('minikv')
    onTestFinished(() => rmSync(folder, { recursive: true }))
    writeFileSync(join(folder, 'store.wal'), Buffer.concat(parts))
    return { folder, stored: () => readFileSync(join(folder, 'store.wal')) }
  }

  test('drops a torn tail and its zeros before it appends', async () => {
    const { folder, stored } = folderWith(first, second.subarray(0, -2), Buffer.alloc(50))
    const { log, records } = await Log.open(folder, 'store')
    await log.append(['é'])
    await log.close()
    expect([records, stored()]).toEqual([['first'], Buffer.concat([first, encodeRecord('é')])])
  })

  test('discards at its close what it has not synced', async () => {
    const { folder, stored } = folderWith(first)
    const { log } = await Log.open(folder, 'store')
    appendFileSync(join(folder, 'store.wal'), second)
    await log.close()
    expect(stored()).toEqual(first)
  })

  test.each([
    ['store', 'raft-a'],
    ['raft-a', 'store'],
    ['raft-ab', 'raft-a'],
  ])('named %s keeps %s out of its directory', async (present, wanted) => {
    const { folder } = folderWith(first)
    renameSync(join(folder, 'store.wal'), join(folder, `${present}.wal`))
    await expect(Log.open(folder, wanted)).rejects.toThrow('another kind of log')
    expect(readdirSync(folder)).toEqual([`${present}.wal`])
  })

  test('syncs no directory on Windows', async () => {
    const { folder } = folderWith(first)
    const file = await open(join(folder, 'store.wal'))
    await file.close()
    onTestFinished(() => void vi.restoreAllMocks())
    const sync = vi.spyOn(Object.getPrototypeOf(file), 'sync')
    vi.spyOn(process, 'platform', 'get').mockReturnValue('win32')
    await (await Log.open(folder, 'store')).log.close()
    expect(sync).not.toHaveBeenCalled()
  })

  test('is opened next to files that are no logs', async () => {
    const { folder } = folderWith(first)
    writeFileSync(join(folder, '.DS_Store'), '')
    const { log, records } = await Log.open(folder, 'store')
    await log.close()
    expect(records).toEqual(['first'])
  })

  test('syncs once for a batch, not at all for none, and grows to at most 1 GiB', async () => {
    const calls: string[] = []
    const file = { appendFile: async () => calls.push('write'), datasync: async () => calls.push('sync') }
    const log = new Log(Object(file), 'unused', 2 ** 30 - first.length - second.length)
    for (const records of [[], ['first', 'second']]) await log.append(records)
    await expect(log.append([0])).rejects.toThrow('full')
    await expect(new Log(Object(file), 'unused', 2 ** 30 - first.length + 1).append(['first'])).rejects.toThrow('full')
    expect(calls).toEqual(['write', 'sync'])
  })
})

describe('a single server', () => {
  const ask = (...lines: string[]) => openConnection().exchange(encode(...lines), 200)

  const withServer = (program: (sim: Sim) => Promise<void>) =>
    onceInClient(program, (sim) =>
      sim.process('a', MAIN, { args: ['--dir', '/data/x/y', '--port', '6379'], disk: '/data' }),
    )

  async function cutPower(sim: Sim): Promise<void> {
    sim.disk('a').powerFailure({ loseAll: true })
    sim.restart('a')
    await setTimeout(200)
  }

  test('keeps each kind of write through a power failure, also in a new directory', () =>
    withServer(async (sim) => {
      expect(await ask('SET a 1', 'INCR a', 'SET b x', 'DEL b')).toBe('+OK :2 +OK :1')
      await cutPower(sim)
      expect(await ask('GET a', 'GET b', 'INFO')).toBe('$1 2 $-1 $17 role:standalone')
    }))

  gateRuns().each([150, 350])('syncs the names that a process which was killed after %i ms has created', (atMs) =>
    withServer(async (sim) => {
      sim.disk('a').powerFailure({ loseAll: true })
      sim.disk('a').delaySyncs(100)
      sim.restart('a')
      await setTimeout(atMs)
      sim.crash('a')
      sim.disk('a').delaySyncs(0)
      sim.restart('a')
      await setTimeout(200)
      expect(await ask('SET a 1')).toBe('+OK')
      await cutPower(sim)
      expect(await ask('GET a')).toBe('$1 1')
    }),
  )

  test('reveals no write before its sync, even one that a killed process has left behind', () =>
    withServer(async (sim) => {
      await ask('GET a')
      sim.disk('a').delaySyncs(Infinity)
      expect([await ask('SET a 1'), await ask('GET a')]).toEqual(['', ''])
      sim.crash('a')
      sim.disk('a').delaySyncs(0)
      sim.restart('a')
      await setTimeout(200)
      expect(await ask('GET a')).toBe('$1 1')
      await cutPower(sim)
      expect(await ask('GET a')).toBe('$1 1')
    }))

  gateRuns().each([
    ['127.0.0.1', []],
    ['a', ['--host', 'a']],
  ])('asks for the address %s, and exits with code 1 if it cannot listen there', async (host, flags) => {
    const folder = application({
      'taken.cjs': `const { prototype } = require('net').Server
        const { listen } = prototype
        prototype.listen = function (...args) {
          if (args[0] === 6379) throw new Error(args + ' is taken')
          return listen.apply(this, args)
        }`,
      'main.mjs': `import './taken.cjs'; import ${JSON.stringify(fileURLToPath(MAIN))}`,
    })
    const options = { args: ['--dir', '/data', '--port', '6379', ...flags], disk: '/data' }
    const { message } = await failureOf(CALM, (sim) => sim.process('a', join(folder, 'main.mjs'), options))
    expect(message).toMatch(new RegExp(`a exited with code 1 .*6379,${host} is taken`, 's'))
  })

  test('accepts clients while it recovers, and answers them afterwards', () =>
    withServer(async (sim) => {
      await ask('SET a 1')
      sim.disk('a').delaySyncs(300)
      await cutPower(sim)
      const { exchange } = openConnection()
      expect([await exchange(encode('GET a')), await exchange('', 2_000)]).toEqual(['', '$1 1'])
    }))

  test('neither serves from a log with zeros between its records, nor changes it', () =>
    withServer(async (sim) => {
      const record = encodeRecord({ name: 'INCR', key: 'a' })
      const damaged = Buffer.concat([record, Buffer.alloc(20), record])
      expect(await ask('PING')).toBe('+PONG')
      sim.crash('a')
      sim.disk('a').write('x/y/store.wal', damaged)
      sim.restart('a')
      await setTimeout(200)
      expect([await ask('GET a'), Buffer.from(sim.disk('a').read('x/y/store.wal'))]).toEqual(['ECONNREFUSED', damaged])
    }))

  test('exits if a sync fails again during its recovery', () =>
    withServer(async (sim) => {
      await ask('SET a 1')
      sim.disk('a').failSyncs(2)
      expect(await ask('SET a 2')).toMatch(/^-UNCERTAIN/)
      expect(await ask('PING')).toBe('ECONNREFUSED')
    }))

  gateRuns('failSyncs').each(['failWrites', 'failSyncs'] as const)(
    'answers UNCERTAIN after %s, and recovers from its log',
    (fault) =>
      withServer(async (sim) => {
        const { exchange } = openConnection()
        await exchange(encode('SET a 1'), 200)
        sim.disk('a')[fault](fault === 'failWrites' ? Infinity : 1)
        expect(await exchange(encode('SET a 2', 'SET b 2'))).toMatch(/^-UNCERTAIN .* -UNCERTAIN /)
        expect(await exchange(encode('GET a'), 1_900)).toBe('$1 1')
        sim.disk('a')[fault](0)
        expect(await exchange(encode('INCR a'))).toBe(':2')
        await cutPower(sim)
        expect(await ask('GET a', 'GET b')).toBe('$1 2 $-1')
      }),
  )
})
