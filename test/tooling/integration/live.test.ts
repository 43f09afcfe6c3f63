/** The dev server's side of the live panel: when checks run, what it publishes, and which settings it rejects. */
import { createServer, type Server } from 'node:net'
import { describe, expect, test } from 'vitest'
import { LiveChecks, type LiveChecksDependencies } from '../../../.vitepress/dev-server/checks.ts'
import { refuseOpenServer } from '../../../.vitepress/dev-server/loopback.ts'
import type { LiveState } from '../../../.vitepress/dev-server/state.ts'
import { choosePort, listenOnFree, readOptions } from '../../../.vitepress/start.ts'
import type { Exercise } from '../../../chapters/commands/contents/exercises.ts'
import type { CheckReport } from '../../../chapters/commands/exercise-runner/report.ts'
import type { Progress } from '../../../chapters/commands/progress/progress.ts'

function exercise(number: string): Exercise {
  const name = `part-${number}`
  return {
    number,
    chapter: 9,
    folder: '09-boxes',
    title: name,
    condition: `mine-${number}`,
    modules: [{ specifier: `#boxes/${name}`, mine: `chapters/09-boxes/${name}.ts`, reference: `solutions/${name}.ts` }],
    page: `docs/${name}.md`,
    checks: [],
    way: 'do',
  }
}

const first = exercise('9.1')
const second = exercise('9.2')

function passed(number: string): CheckReport {
  const checks = [{ name: 'it holds', state: 'passed' }] as const
  return { exercise: number, state: 'passed', checks, tested: [], printed: [], durationMs: 1 }
}

/** Creates live checks whose runs finish when the test calls `end`. */
function setUp(overrides: Partial<LiveChecksDependencies> = {}) {
  const started: string[] = []
  const published: LiveState[] = []
  const ends: ((report: CheckReport) => void)[] = []
  const progress: { saved: Progress } = { saved: {} }
  const live = new LiveChecks({
    check: ({ number }) => {
      started.push(number)
      return new Promise((resolve) => ends.push(resolve))
    },
    readProgress: () => progress.saved,
    recordProgress: ({ exercise: number }) => {
      progress.saved = { ...progress.saved, [number]: { state: 'passed', passed: 1, failed: 0 } }
    },
    publish: (state) => published.push(state),
    ...overrides,
  })
  const end = async (number: string) => {
    ends.shift()?.(passed(number))
    await new Promise(setImmediate)
  }
  return { live, started, published, progress, end }
}

describe('live checks', () => {
  test('a saved file starts the checks of its exercise', async () => {
    const { live, started, end } = setUp()
    live.saved(first)
    expect(started).toEqual(['9.1'])
    expect(live.state.running).toEqual(['9.1'])
    await end('9.1')
    expect(live.state).toMatchObject({
      running: [],
      reports: { '9.1': passed('9.1') },
      progress: { '9.1': { passed: 1 } },
    })
  })

  test('saves during a run start exactly one more run', async () => {
    const { live, started, end } = setUp()
    for (let n = 0; n < 5; n++) live.saved(first)
    await end('9.1')
    expect(live.state.running).toEqual(['9.1'])
    await end('9.1')
    expect(started).toEqual(['9.1', '9.1'])
    expect(live.state.running).toEqual([])
  })

  test('runs happen one at a time, in the order of the first saves', async () => {
    const { live, started, end } = setUp()
    live.saved(second)
    live.saved(first)
    expect(started).toEqual(['9.2'])
    await end('9.2')
    expect(started).toEqual(['9.2', '9.1'])
    await end('9.1')
    await live.idle()
  })

  test('files that changed while the server was down are checked, and a save goes first', async () => {
    const recorded: unknown[] = []
    const { live, end } = setUp({
      recordProgress: (report, _warn, { isLatest }) => recorded.push([report.exercise, isLatest]),
    })
    live.recheck([first, second], second)
    live.saved(exercise('9.3'))
    for (const number of ['9.1', '9.3', '9.2']) await end(number)
    expect(recorded).toEqual([
      ['9.1', false],
      ['9.3', true],
      ['9.2', false],
    ])
    expect(live.state.running).toEqual([])
  })

  test('an exercise that is rechecked during its run stays running until the second result', async () => {
    const { live, end } = setUp()
    live.recheck([first], undefined)
    live.recheck([first], undefined)
    await end('9.1')
    expect(live.state.running).toEqual(['9.1'])
    await end('9.1')
    expect(live.state.running).toEqual([])
  })

  test('progress that a terminal command wrote is published', () => {
    const { live, progress, published } = setUp()
    progress.saved = { '9.2': { state: 'failed', passed: 3, failed: 1 } }
    live.progressChanged()
    expect(published.at(-1)?.progress).toEqual(progress.saved)
  })

  test('if the progress cannot be saved, the result is published with a warning', async () => {
    const { live, end } = setUp({ recordProgress: (_report, warn) => warn('this result is not kept') })
    live.saved(first)
    await end('9.1')
    expect(live.state.warning).toBe('this result is not kept')
    expect(live.state.reports['9.1']?.state).toBe('passed')
  })
})

describe('access to the local site', () => {
  const closed = { host: '127.0.0.1', cors: false, allowedHosts: [] } as const

  test('a server on loopback is accepted', () => {
    expect(() => refuseOpenServer({ ...closed, allowedHosts: [] })).not.toThrow()
  })

  test.each([
    [{ ...closed, allowedHosts: [], host: true }, 'true'],
    [{ ...closed, allowedHosts: [], host: '0.0.0.0' }, '"0.0.0.0"'],
    [{ ...closed, allowedHosts: [], host: '192.168.1.5' }, '"192.168.1.5"'],
    [{ cors: false, allowedHosts: [] }, 'every address'],
    [{ ...closed, allowedHosts: [], cors: true }, 'server.cors'],
    [{ ...closed, allowedHosts: true as const }, 'server.allowedHosts'],
  ])('%j is rejected', (settings, reason) => {
    expect(() => refuseOpenServer(settings)).toThrow(reason)
  })
})

describe('npm start', () => {
  test('reads its options', () => {
    expect(readOptions([])).toEqual({ mine: false, port: undefined, help: false })
    expect(readOptions(['mine', '--port', '8080'])).toEqual({ mine: true, port: 8080, help: false })
  })

  test.each([
    [['yours'], 'unknown argument "yours"'],
    [['--port', 'high'], '--port must be a number from 1 to 65535, not "high"'],
    [['--port', '70000'], 'not "70000"'],
    [['--fast'], 'npm start has no flag --fast; valid flags: --port, --help'],
  ])('rejects %j', (words, reason) => {
    expect(() => readOptions(words)).toThrow(reason)
  })

  test('a requested port that is in use is reported, and by default the next free port is used', async () => {
    const server = await listening()
    const address = server.address()
    const port = typeof address === 'object' && address !== null ? address.port : 0
    await expect(choosePort(port)).rejects.toThrow(
      `port ${port} is in use on 127.0.0.1: stop the process using it, or choose`,
    )
    expect(await choosePort(undefined)).not.toBe(port)
    server.close()
  })

  test('if another program takes the port between the probe and the listen, the next port is tried', async () => {
    const tried: number[] = []
    let other: Server | undefined
    const listen = async (port: number) => {
      tried.push(port)
      if (other !== undefined) return
      other = await listening(port)
      throw new Error('in use')
    }
    const port = await listenOnFree(undefined, listen)
    expect(tried).toEqual([tried[0], port])
    expect(port).not.toBe(tried[0])
    await expect(listenOnFree(tried[0], listen)).rejects.toThrow(`port ${tried[0]} is in use`)
    other?.close()
  })

  test('any other error from listening is reported', async () => {
    await expect(listenOnFree(undefined, () => Promise.reject(new Error('no page')))).rejects.toThrow('no page')
  })
})

/** Starts a server on this port, or on any free port. */
function listening(port = 0): Promise<Server> {
  return new Promise((resolve) => {
    const server = createServer()
    server.listen(port, '127.0.0.1', () => resolve(server))
  })
}
