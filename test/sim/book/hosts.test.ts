/** What a host keeps and loses when it ends. The tests in `../integration/` cover the disk and Redis in depth. */
import { existsSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { Redis } from 'ioredis'
import { type HostDisk, type Sim, simulate } from 'quorum/sim'
import { expect, test } from 'vitest'
import { CASES, converse } from '../redis-cases.ts'
import { application, CALM, failureOf, inClient } from '../support.ts'

/** Returns a function that declares the process `a`. It appends `1` to its file `log`, which starts as `old`. */
function processWith(code: string) {
  const main = `import fs from 'node:fs'
    const file = await fs.promises.open('/data/log', 'a')
    await file.write('1')
    ${code}`
  const entry = join(application({ 'main.mjs': main }), 'main.mjs')
  return (sim: Sim) => {
    sim.process('a', entry, { disk: '/data' })
    sim.disk('a').write('log', 'old')
  }
}

const filesOf = (disk: HostDisk) =>
  disk.files().map((path) => `${path}=${Buffer.from(disk.read(path))}`.replaceAll('\0', '0'))

/** Runs the code as the process `a`, and returns its files after `end`. */
function filesAfter(code: string, end: (sim: Sim) => unknown, prepare?: (sim: Sim) => unknown) {
  const declare = processWith(code)
  return inClient(
    async (sim) => {
      await setTimeout(3_000)
      await end(sim)
      return filesOf(sim.disk('a'))
    },
    (sim) => {
      declare(sim)
      prepare?.(sim)
    },
  )
}

const cutPower = (sim: Sim) => sim.disk('a').powerFailure({ loseAll: true })
const REPLACE = "fs.writeFileSync('/data/new', 'x', { flush: true }); fs.renameSync('/data/new', '/data/log');"

test('a process that exits with code 0 stays down, and its unsynced write remains', async () => {
  expect(await filesAfter('process.exit(0)', () => {})).toEqual(['log=old1'])
})

test('no code runs after process.exit', async () => {
  const entry = join(application({ 'main.js': "process.exit(0); require('fs').rmSync(__filename)" }), 'main.js')
  await inClient(
    () => {},
    (sim) => sim.process('a', entry),
  )
  expect(existsSync(entry)).toBe(true)
})

test('a process that exits with an error after a fault restarts a second later', () => {
  const declare = processWith("if (fs.readFileSync('/data/log').length < 5) setTimeout(() => process.exit(3), 500)")
  return simulate(CALM, (sim) => {
    declare(sim)
    sim.at(100, () => sim.disk('a').failSyncs(1))
    const seen: string[] = []
    for (const atMs of [1_450, 1_550]) sim.at(atMs, () => seen.push(...filesOf(sim.disk('a'))))
    sim.client('ada', () => setTimeout(2_000))
    sim.atEnd('the starts', () => void expect(seen).toEqual(['log=old1', 'log=old11']))
  })
})

test.each([
  ['', 'log=old'],
  ['await file.datasync()', 'log=old1'],
  ["const synced = file.sync(); fs.writeSync(file.fd, '2'); await synced", 'log=old1'],
  ["fs.writeFileSync('/data/log', '2', { flag: 'as' })", 'log=old12'],
  ["fs.writeSync(fs.openSync('/data/log', fs.constants.O_WRONLY | fs.constants.O_DSYNC), '2', 4)", 'log=old12'],
  ["await fs.promises.appendFile('/data/log', '2', { flush: true })", 'log=old12'],
  ["fs.createWriteStream('/data/log', { flags: 'a', flush: true }).end('2')", 'log=old12'],
  ["await fs.promises.appendFile('/data/log', ['2', '3'], { flush: true })", 'log=old123'],
  ["await file.appendFile('2', { flush: true })", 'log=old'],
  [
    "for (const _ of '1234') file.write('2'); await file.close(); fs.fsyncSync(fs.openSync('/data/log'))",
    'log=old12222',
  ],
  ["await (await fs.promises.open('/data/log', 'rs+')).writev([Buffer.from('2')], 1)", 'log=o2d1'],
  ["fs.unlink('/data/none', (error) => fs.writeFileSync('/data/log', error.code, { flush: true }))", 'log=ENOENT'],
  ["try { fs.watch('/data') } catch ({ code }) { fs.writeFileSync('/data/log', code, { flush: true }) }", 'log=ENOSYS'],
  ["fs.fsyncSync(fs.openSync('/data'))", 'log=old'],
  ['await file.truncate(1)', 'log=old'],
  ['await file.truncate(1); await file.sync()', 'log=o'],
  ["fs.rmSync('/data/log')", 'log=old'],
  ["fs.mkdirSync('/data/d'); fs.writeFileSync('/data/d/x', ''); fs.fsyncSync(fs.openSync('/data/d'))", 'log=old'],
  [REPLACE, 'log=old'],
  [`${REPLACE} fs.fsyncSync(fs.openSync('/data'))`, 'log=x'],
])('a power failure after "%s" leaves %s', async (code, expected) => {
  expect(await filesAfter(code, cutPower)).toEqual([expected])
})

test('a second sync does not save the data of a failed one', async () => {
  const code = 'await file.sync().catch(() => file.sync())'
  expect(await filesAfter(code, cutPower, (sim) => sim.disk('a').failSyncs(1))).toEqual(['log=old'])
})

test('a kill keeps unsynced data, and a power failure loses it even if the process is already down', async () => {
  const code = 'setInterval(() => {}, 1_000)'
  expect(await filesAfter(code, (sim) => sim.crash('a'))).toEqual(['log=old1'])
  expect(await filesAfter(code, (sim) => [sim.crash('a'), cutPower(sim)])).toEqual(['log=old'])
})

test('a stalled sync saves nothing until it is released', async () => {
  const stall = (sim: Sim) => sim.disk('a').delaySyncs(Infinity)
  expect(await filesAfter('await file.sync()', cutPower, stall)).toEqual(['log=old'])
  const release = async (sim: Sim) => {
    expect(sim.disk('a').pendingSyncs).toBe(1)
    sim.disk('a').delaySyncs(0)
    await setTimeout(10)
    expect(sim.disk('a').pendingSyncs).toBe(0)
    cutPower(sim)
  }
  expect(await filesAfter('await file.sync()', release, stall)).toEqual(['log=old1'])
})

test('a stalled sync ends when the faults heal', () => {
  const declare = processWith("await file.sync(); await file.write('2')")
  return simulate({ ...CALM, settleMs: 100 }, (sim) => {
    declare(sim)
    sim.disk('a').delaySyncs(Infinity)
    sim.client('ada', () => expect(filesOf(sim.disk('a'))).toEqual(['log=old1']))
    sim.atEnd('the process has continued', () => void expect(filesOf(sim.disk('a'))).toEqual(['log=old12']))
  })
})

test('a full disk fails the given number of writes, and no more', async () => {
  const code = `await new Promise((resolve) => setTimeout(resolve, 5_000))
    const results = []
    for (const text of 'abc') results.push(await file.write(text).then(() => 'ok', ({ code }) => code))
    fs.writeFileSync('/data/results', results.join())`
  const fill = (sim: Sim) => {
    sim.disk('a').failWrites(2)
    return setTimeout(4_000)
  }
  expect(await filesAfter(code, fill)).toEqual(['log=old1c', 'results=ENOSPC,ENOSPC,ok'])
})

test('a power failure keeps a prefix of the unsynced writes and of the unsynced names, or zeros', async () => {
  const declare = processWith(`await file.write('23'); for (const name of 'xy') fs.writeFileSync('/data/' + name, '')`)
  const [logs, names] = [new Set<string>(), new Set<string>()]
  await simulate({ ...CALM, seeds: 60 }, (sim) => {
    declare(sim)
    sim.client('ada', async () => {
      await setTimeout(100)
      sim.disk('a').powerFailure()
      const [log = '', ...others] = filesOf(sim.disk('a'))
      logs.add(log)
      names.add(others.join(''))
    })
  })
  expect([...names].sort()).toEqual(['', 'x=', 'x=y='])
  expect([...logs].filter((log) => !/^log=old(?:1|12|123)?0*$/.test(log))).toEqual([])
  expect([...logs]).toEqual(expect.arrayContaining(['log=old', 'log=old12', 'log=old123', expect.stringMatching(/0$/)]))
})

test.each([
  ['without requests', ''],
  ['that owes a reply', "net.createServer((socket) => socket.on('error', () => {}).end('ok')).listen(7)"],
])('a random crash of a process %s is sometimes a power failure that loses unsynced data', async (_, code) => {
  const declare = processWith(`import net from 'node:net'; setInterval(() => {}, 1_000); ${code}`)
  const { faults } = await failureOf({ seeds: 40, faults: ['crash'], faultsMax: 1, quiet: true }, (sim) => {
    declare(sim)
    sim.client('ada', async () => {
      if (code !== '')
        connect(7, 'a')
          .on('error', () => {})
          .end('order')
      await setTimeout(1_000)
    })
    let hasWritten = false
    sim.always('a write stays on the disk', () => {
      const isThere = filesOf(sim.disk('a'))[0]?.startsWith('log=old1')
      hasWritten ||= isThere === true
      return isThere === hasWritten
    })
  })
  expect(faults.join()).toContain('a loses power')
})

test('random faults hit a process after the clients have finished', async () => {
  const declare = processWith('setInterval(() => {}, 100)')
  const { faults } = await failureOf({ seeds: 40, faults: ['crash'], quiet: true }, (sim) => {
    declare(sim)
    let isDone = false
    sim.client('ada', () => {
      isDone = true
    })
    sim.atEnd('the process has started once', () => isDone && filesOf(sim.disk('a'))[0] === 'log=old1')
  })
  expect(faults).toHaveLength(1)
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

test('Redis accepts any password, and a crash loses subscriptions and an open transaction, but not expiry events', async () => {
  const seen = await inClient(
    async (sim) => {
      const open = () =>
        new Redis('redis://ada:secret@cache', { autoResubscribe: false, maxRetriesPerRequest: null }).on(
          'error',
          () => {},
        )
      const [redis, subscriber] = [open(), open()]
      await redis.config('SET', 'notify-keyspace-events', 'Ex')
      await subscriber.subscribe('news')
      await redis.multi({ pipeline: false })
      await redis.set('queued', 1)
      sim.restart('cache')
      await setTimeout(1_000)
      const [after, expired] = [open(), Array.of<string>()]
      await after.config('SET', 'notify-keyspace-events', 'Ex')
      await open()
        .on('message', (_, key) => expired.push(key))
        .subscribe('__keyevent@0__:expired')
      await after.set('lease', 1, 'PX', 100)
      await setTimeout(300)
      return [await after.publish('news', 'x'), await after.get('queued'), expired]
    },
    (sim) => sim.redis('cache'),
  )
  expect(seen).toEqual([0, null, ['lease']])
})

test('Redis hands no job to a blocked worker that has disconnected, and each host has its own data', async () => {
  const seen = await inClient(
    async () => {
      const [worker, redis] = [new Redis('queue'), new Redis('queue')]
      worker.blpop('jobs', 0).catch(() => {})
      await setTimeout(100)
      worker.disconnect()
      await setTimeout(100)
      await redis.rpush('jobs', 'mail')
      await setTimeout(100)
      return [await redis.llen('jobs'), await new Redis('cache').llen('jobs')]
    },
    (sim) => [sim.redis('queue'), sim.redis('cache')],
  )
  expect(seen).toEqual([1, 0])
})

// `../integration/redis.test.ts` requires the same replies from redis-server.
test('Redis gives the recorded replies in each dialogue', async () => {
  const lines: string[] = []
  await simulate({ ...CALM, allow: ['unsupported-commands'] }, (sim) => {
    sim.redis('cache')
    sim.client('ada', async () => {
      if (sim.seed === 0) return // the calm runs would triple the cost
      for (const dialogue of Object.values(CASES)) lines.push(...(await converse('cache', 6379, 2, dialogue)).slice(1))
    })
  })
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('../golden/redis-dialogues.txt')
}, 30_000)

test('Redis accepts AUTH, scans every key while they are deleted, and starts with the default settings of Lua', () =>
  inClient(
    async () => {
      const [redis, pages] = [new Redis('cache'), Array.of<number>()]
      await redis.mset([...'abcdefghijkl'].flatMap((key) => [key, '1']))
      for await (const keys of redis.scanStream()) pages.push(await redis.del(keys))
      const script = 'local text = cjson.encode(12345) cjson.encode_number_precision(3) return text'
      expect([pages, await redis.eval(script, 0), await redis.auth('secret')]).toEqual([[10, 2], '12345', 'OK'])
    },
    (sim) => sim.redis('cache'),
  ))

test('a process ends once only unreferenced timers are left, and replicas have disks of their own', async () => {
  const main = `const fs = require('graceful-fs'), log = (text) => fs.appendFileSync('/data/log', text)
    log(process.env.HOSTNAME)
    setTimeout(() => log(' waited'), 100)
    setTimeout(() => log(' too long'), 200).unref()
    process.on('exit', (code) => log(' ' + code))`
  const entry = join(application({ 'main.js': main, 'node_modules/graceful-fs/index.js': '' }), 'main.js')
  const files = await inClient(
    (sim) => setTimeout(2_000).then(() => [...'ab'].flatMap((name) => filesOf(sim.disk(name)))),
    (sim) => [...'ab'].map((name) => sim.process(name, entry, { disk: '/data' })),
  )
  expect(files).toEqual(['log=a waited 0', 'log=b waited 0'])
})
