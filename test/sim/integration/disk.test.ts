/** The simulated disk of `sim.process`. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { type HostDisk, type Setup, type Sim, simulate } from 'quorum/sim'
import { describe, expect, test } from 'vitest'
import { gateRuns } from '../../harness/exhaustive.ts'
import { makeRandomCalls } from '../random-file-calls.ts'
import { application, CALM, failureOf, inClient } from '../support.ts'

/** Runs the body of each request as the body of an async function, and replies with its result or its error's code. */
const EVALUATOR = `import fs from 'fs'
import fsp, { open } from 'node:fs/promises'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import { text } from 'node:stream/consumers'
const require = createRequire(import.meta.url)
const syncFolder = async (path = '/data') => (await open(path)).sync()
createServer(async (request, response) => {
  const result = await eval('(async () => {' + (await text(request)) + '})()').catch((error) => error.code ?? error.message)
  response.end(JSON.stringify(result ?? null))
}).listen(80)`

async function on(host: string, body: string) {
  return (await fetch(`http://${host}`, { method: 'POST', body, headers: { connection: 'close' } })).json()
}

function hosts(files = {}): Setup {
  const entry = join(application({ 'main.mjs': EVALUATOR, ...files }), 'main.mjs')
  return (sim) => {
    for (const name of ['a', 'b']) sim.process(name, entry, { disk: '/data' })
  }
}

const contentOf = (disk: HostDisk) =>
  disk
    .files()
    .map((path) => `${path}=${Buffer.from(disk.read(path)).toString().replaceAll('\0', '0')}`)
    .join(' ')

/** Returns the different states of the disk of `a`, when `act` is followed by a power failure. `log` starts as `old`. */
async function statesAfter(act: string | ((disk: HostDisk, sim: Sim) => Promise<unknown>), seeds = 40) {
  const [states, setup] = [new Set<string>(), hosts()]
  await simulate({ ...CALM, seeds, allow: ['unreached-hosts'] }, (sim) => {
    setup(sim)
    const disk = sim.disk('a')
    disk.write('log', 'old')
    sim.client('ada', async () => {
      if (typeof act === 'string') expect(await on('a', act)).toBe(null)
      else await act(disk, sim)
      disk.powerFailure()
      states.add(contentOf(disk))
    })
  })
  return [...states].sort()
}

test('random calls have the same results as on a real disk', { tags: 'exhaustive' }, async () => {
  const seeds = Array.from({ length: Number(process.env.DISK_SEEDS ?? 40) }, (_, index) => index)
  const module = JSON.stringify(join(import.meta.dirname, '../random-file-calls.ts'))
  const inSimulation = async () => {
    const all = []
    for (const seed of seeds) all.push(await on('a', `return require(${module}).makeRandomCalls('/data', ${seed})`))
    return all
  }
  const [simulated, folder] = [await inClient(inSimulation, hosts()), application({})]
  for (const seed of seeds) expect.soft(simulated[seed], `seed ${seed}`).toEqual(await makeRandomCalls(folder, seed))
})

describe('a disk', () => {
  test('belongs to one host, starts each run empty, and keeps all that a killed process wrote', async () => {
    const visit = "fs.appendFileSync('/data/visits', '.'); return fs.readFileSync('/data/visits', 'utf8')"
    const seen = await inClient(async (sim) => {
      const before = [await on('a', visit), await on('a', visit), await on('b', visit)]
      sim.restart('a')
      await setTimeout(100)
      return [...before, await on('a', visit), existsSync('/data/visits')]
    }, hosts())
    expect(seen).toEqual(['.', '..', '.', '...', false])
  })

  test('hides a real folder, even from a process that has exited, and leaves other paths real', async () => {
    const folder = application({
      'data/real': '',
      'main.cjs': `const fs = require('fs')
        process.chdir(__dirname)
        fs.writeFileSync('data/file', JSON.stringify(fs.readdirSync('data')))
        fs.copyFileSync('data/file', 'data-copy')
        require('graceful-fs').writeFileSync('data/graceful', '')
        Promise.resolve().then(() => fs.writeFileSync(__dirname + '/data/late', ''))
        process.exit(0)`,
      'node_modules/graceful-fs/index.js': "throw new Error('a copy of the real functions')",
    })
    const files = await inClient(
      (sim) => sim.disk('a').files(),
      (sim) => sim.process('a', join(folder, 'main.cjs'), { disk: join(folder, 'data') }),
    )
    expect(files).toEqual(['file', 'graceful'])
    expect([readdirSync(join(folder, 'data')), readFileSync(join(folder, 'data-copy'), 'utf8')]).toEqual([
      ['real'],
      '[]',
    ])
  })

  test.each([
    ["fs.symlinkSync('x', '/data/y')", 'ENOSYS'],
    ["await fsp.opendir('/data')", 'ENOSYS'],
    ["fs.watch('/data')", 'ENOSYS'],
    ["fs.writeFileSync('/data/x', ''); fs.renameSync('/data/x', '/elsewhere')", 'EXDEV'],
    ["await (await open('/data/x', 'w')).truncate(2 ** 40)", 'EFBIG'],
    ["fs.rmdirSync('/data')", 'EBUSY'],
  ])('rejects %s with %s', async (code, error) => {
    expect(await inClient(() => on('a', code), hosts())).toBe(error)
  })

  test('lets a program refuse to start after the test has damaged a file', async () => {
    const main =
      "if (require('fs').readFileSync('/data/d/log', 'utf8') !== 'good') process.exit(1)\nsetInterval(() => {}, 1e3)"
    const entry = join(application({ 'main.cjs': main }), 'main.cjs')
    const damage = async (sim: Sim) => {
      sim.disk('a').write('/data/d/log', sim.disk('a').read('d/log').fill(120, 1, 2))
      sim.restart('a')
      await setTimeout(100)
      sim.disk('a').powerFailure({ loseAll: true })
      return contentOf(sim.disk('a'))
    }
    const content = await inClient(damage, (sim) => {
      sim.process('a', entry, { disk: '/data' })
      sim.disk('a').write('d/log', 'good')
    })
    expect(content).toBe('d/log=gxod')
  })

  test.each<[string, (sim: Sim) => unknown]>([
    ['"c" has no disk', (sim) => sim.disk('c')],
    ['disk must be the absolute path', (sim) => sim.process('c', 'package.json', { disk: 'data' })],
    ['before the hosts started', (sim) => sim.disk('a').powerFailure()],
    ['failWrites must be an integer of at least 0, got -1', (sim) => sim.disk('a').failWrites(-1)],
    ['delaySyncs must be a number of at least 0, got NaN', (sim) => sim.disk('a').delaySyncs(Number.NaN)],
    ['has no file "log"; its files are: none', (sim) => sim.disk('a').read('log')],
    ['"../x" is outside', (sim) => sim.disk('a').write('../x', '')],
  ])('explains a wrong call: %s', async (message, call) => {
    const setup = hosts()
    await expect(simulate(CALM, (sim) => [setup(sim), call(sim)])).rejects.toThrow(message)
  })
})

describe('a power failure', () => {
  test('keeps any prefix of unsynced appends, possibly followed by zeros, and never data after a hole', {
    tags: 'exhaustive',
  }, async () => {
    const states = await statesAfter("for (const text of ['ab', 'c']) await fsp.appendFile('/data/log', text)", 300)
    const tails = ['', '00', '000', 'a', 'a0', 'a00', 'ab', 'ab0', 'abc']
    expect(states).toEqual(tails.map((tail) => `log=old${tail}`))
  })

  test.each([
    "const file = await open('/data/log', 'a'); await file.write('new'); await file.datasync()",
    "const file = fs.openSync('/data/log', 'a'); fs.writeSync(file, 'new'); fs.fsyncSync(fs.openSync('/data/log'))",
    "await (await open('/data/log', 'as')).write('new')",
    "fs.writeSync(fs.openSync('/data/log', fs.constants.O_WRONLY | fs.constants.O_DSYNC), 'new', 3)",
    "await fsp.appendFile('/data/log', 'new', { flush: true })",
    "await new Promise((done) => fs.createWriteStream('/data/log', { flags: 'a', flush: true }).end('new').on('close', done))",
  ])('keeps what was synced by %s', async (code) => {
    expect(await statesAfter(code, 5)).toEqual(['log=oldnew'])
  })

  const replace = (flush: boolean) =>
    `fs.writeFileSync('/data/new', 'x', { flush: ${flush} }); fs.renameSync('/data/new', '/data/log');`
  gateRuns('a rename').each([
    ['a truncation', "fs.truncateSync('/data/log', 1)", ['log=o', 'log=old']],
    ['a removal', "fs.rmSync('/data/log')", ['', 'log=old']],
    [
      'a synced file in an unsynced folder',
      "fs.writeFileSync('/data/x', 'x', { flush: true })",
      ['log=old', 'log=old x=x'],
    ],
    ['a rename', replace(true), ['log=old', 'log=old new=x', 'log=x']],
    ['the content of a renamed file', `${replace(false)} await syncFolder()`, ['log=', 'log=0', 'log=x']],
    ['nothing of a correct replacement', `${replace(true)} await syncFolder()`, ['log=x']],
    [
      'a synced folder in an unsynced one',
      "fs.mkdirSync('/data/d'); fs.writeFileSync('/data/d/x', ''); await syncFolder('/data/d')",
      ['d/x= log=old', 'log=old'],
    ],
    [
      'no half of a rename between folders',
      "fs.mkdirSync('/data/d'); fs.renameSync('/data/log', '/data/d/log'); await syncFolder('/data/d')",
      ['d/log=old'],
    ],
  ])('may lose %s', async (_, code, states) => {
    expect(await statesAfter(code, 60)).toEqual(states)
  })

  test('may lose what was written after the sync began, and what a killed process left unsynced', {
    tags: 'exhaustive',
  }, async () => {
    const states = await statesAfter(async (_, sim) => {
      const start = "const file = await open('/data/log', 'a'); await file.write('1'); const synced = file.sync();"
      await on('a', `${start} fs.writeSync(file.fd, '2'); await synced`)
      sim.crash('a')
    })
    expect(states).toEqual(['log=old1', 'log=old10', 'log=old12'])
  })
})

describe('the test can', () => {
  const append = "await fsp.appendFile('/data/log', 'x', { flush: true }); return 'synced'"

  test('stall a sync while the host serves other requests, and then release it or cut the power', {
    tags: 'exhaustive',
  }, async () => {
    const stall = async (disk: HostDisk) => {
      disk.delaySyncs(Infinity)
      const reply = on('a', append).catch(() => {})
      await setTimeout(1_000)
      expect([disk.pendingSyncs, await on('a', 'return 1')]).toEqual([1, 1])
      return { reply }
    }
    expect(await statesAfter(stall)).toEqual(['log=old', 'log=old0', 'log=oldx'])
    const release = async (disk: HostDisk) => {
      const { reply } = await stall(disk)
      disk.delaySyncs(0)
      expect([await reply, disk.pendingSyncs]).toEqual(['synced', 0])
    }
    expect(await statesAfter(release, 5)).toEqual(['log=oldx'])
  })

  test('slow down syncs, until the clients are done', async () => {
    const [setup, timed] = [hosts(), `const start = Date.now(); await syncFolder(); return Date.now() - start`]
    await simulate(CALM, (sim) => {
      setup(sim)
      sim.disk('a').delaySyncs(500)
      sim.client('ada', async () => expect((await on('a', timed)) - (await on('b', timed))).toBeCloseTo(500, -1.1))
      sim.atEnd('syncs are fast', async () => (await on('a', timed)) < 10)
    })
  })

  test('fill the disk, so that a write fails, possibly after a part', async () => {
    const states = await statesAfter(async (disk) => {
      disk.failWrites(1)
      expect(await on('a', "await fsp.appendFile('/data/log', 'abc')")).toBe('ENOSPC')
      expect(await on('a', append)).toBe('synced')
    })
    expect(states).toEqual(['log=oldabx', 'log=oldax', 'log=oldx'])
  })

  test('fail a sync, whose data a second sync does not save', async () => {
    const retry = async (disk: HostDisk) => {
      disk.failSyncs(1)
      expect([await on('a', append), await on('a', "await (await open('/data/log')).sync()")]).toEqual(['EIO', null])
    }
    expect(await statesAfter(retry, 5)).toEqual(['log=old'])
  })
})

describe('under random crashes, a store', () => {
  function store(flush: boolean): Setup {
    const main = `const fs = require('fs')
      fs.appendFileSync('/data/log', '')
      fs.fsyncSync(fs.openSync('/data'))
      require('http').createServer(async ({ method, url }, response) => {
        if (method === 'PUT') await fs.promises.appendFile('/data/log', url + ';', { flush: ${flush} })
        response.end(method === 'PUT' ? '' : fs.readFileSync('/data/log'))
      }).listen(80)`
    const entry = join(application({ 'main.cjs': main }), 'main.cjs')
    return (sim) => {
      const saved: string[] = []
      sim.process('store', entry, { disk: '/data' })
      sim.client('ada', async () => {
        for (const key of ['/1', '/2', '/3']) {
          const reply = fetch(`http://store${key}`, { method: 'PUT', signal: AbortSignal.timeout(1_000) })
          if (await reply.catch(() => false)) saved.push(`${key};`)
        }
      })
      sim.atEnd('acknowledged writes survive', () => saved.every((key) => contentOf(sim.disk('store')).includes(key)))
    }
  }
  const options = { seeds: 40, faults: ['crash'], quiet: true } as const

  test('that syncs passes', { tags: 'exhaustive' }, () => simulate(options, store(true)))

  test('that never syncs fails, and the report and the replay show the syncs and the loss', async () => {
    const { message, replayFile = '' } = await failureOf(options, store(false))
    for (const text of [message, readFileSync(replayFile, 'utf8')]) {
      expect(text).toContain('has synced the directory /data')
      expect(text).toMatch(/the disk of store loses .*unsynced bytes of log/)
    }
  })
})
