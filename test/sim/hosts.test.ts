/** What a host keeps and loses when it ends. The tests in `integration/` cover the disk and Redis in depth. */
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { Redis } from 'ioredis'
import type { Sim } from 'quorum/sim'
import { expect, test } from 'vitest'
import { application, inClient } from './support.ts'

/** Runs the code as a process whose file `log` starts as `old`. Returns the disk's files after `end`. */
function filesAfter(code: string, end: (sim: Sim) => unknown, prepare?: (sim: Sim) => unknown) {
  const main = `import fs from 'node:fs'
    const file = await fs.promises.open('/data/log', 'a')
    await file.write('1')
    ${code}`
  const entry = join(application({ 'main.mjs': main }), 'main.mjs')
  return inClient(
    async (sim) => {
      await setTimeout(3_000)
      end(sim)
      const disk = sim.disk('a')
      return disk.files().map((path) => `${path}=${Buffer.from(disk.read(path))}`)
    },
    (sim) => {
      sim.process('a', entry, { disk: '/data' })
      sim.disk('a').write('log', 'old')
      prepare?.(sim)
    },
  )
}

const cutPower = (sim: Sim) => sim.disk('a').powerFailure({ loseAll: true })
const REPLACE = "fs.writeFileSync('/data/new', 'x', { flush: true }); fs.renameSync('/data/new', '/data/log');"

test('a process that exits with code 0 stays down, and its unsynced write remains', async () => {
  expect(await filesAfter('process.exit(0)', () => {})).toEqual(['log=old1'])
})

test.each([
  ['', 'log=old'],
  ['await file.datasync()', 'log=old1'],
  ["const synced = file.sync(); fs.writeSync(file.fd, '2'); await synced", 'log=old1'],
  ["fs.writeFileSync('/data/log', '2', { flag: 'as' })", 'log=old12'],
  [REPLACE, 'log=old'],
  [`${REPLACE} fs.fsyncSync(fs.openSync('/data'))`, 'log=x'],
])('a power failure after "%s" leaves %s', async (code, expected) => {
  expect(await filesAfter(code, cutPower)).toEqual([expected])
})

test('a second sync does not save the data of a failed one', async () => {
  const code = 'await file.sync().catch(() => file.sync())'
  expect(await filesAfter(code, cutPower, (sim) => sim.disk('a').failSyncs(1))).toEqual(['log=old'])
})

test('Redis keeps data and deadlines through a crash, and loses scripts and its notification setting', async () => {
  const seen = await inClient(
    async (sim) => {
      const redis = new Redis('cache', { maxRetriesPerRequest: null }).on('error', () => {})
      await redis.pipeline().set('short', 1, 'EX', 5).set('long', 1, 'EX', 100).exec()
      await redis.config('SET', 'notify-keyspace-events', 'Ex')
      const sha = String(await redis.script('LOAD', 'return 1'))
      sim.crash('cache')
      await setTimeout(6_000)
      sim.restart('cache')
      const setting = Object.values(Object(await redis.config('GET', 'notify-keyspace-events'))).at(-1)
      return [await redis.mget('short', 'long'), await redis.script('EXISTS', sha), setting]
    },
    (sim) => sim.redis('cache'),
  )
  expect(seen).toEqual([[null, '1'], [0], ''])
})
