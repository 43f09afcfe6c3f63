/** The playground's runs, as a page gets them from the dev server's route. All tests share one warm worker. */
import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { checkStep } from '#minikv-checks/check.node'
import { LIMITS, type Run, type RunRequest, type TimedAction } from '#minikv-checks/playground/protocol'
import { SITUATIONS, type SituationId } from '#minikv-checks/playground/situations'
import { Playground } from '#minikv-checks/playground.node'
import { WorkerProcess } from '#minikv-checks/workers/worker-process.node'
import { pageOfRun } from '../../../.vitepress/dev-server/run-links.ts'
import { playgroundsOfPages } from '../../../.vitepress/minikv-recordings.ts'
import { isStory } from '../../../.vitepress/theme/playground/story/is-story.ts'
import { root } from '../../../chapters/commands/files/root.ts'
import { runRequest } from '../../../chapters/commands/minikv/checking/playground.ts'
import { formatEnding } from '../../../chapters/commands/minikv/checking/print.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { MINE, readSources } from '../../../chapters/commands/minikv/folder.ts'
import { programAfter, programBefore } from '../../../chapters/commands/minikv/versions/program.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { type PlaygroundSite, startPlaygroundSite } from '../playground-site.ts'

let site: PlaygroundSite
beforeAll(async () => {
  site = await startPlaygroundSite()
})
afterAll(() => site.close())

async function runOf(request: RunRequest): Promise<Run> {
  const { run, failure } = await site.run({ program: 'ours', ...request })
  if (run === undefined || failure !== undefined) throw new Error(failure?.text)
  return run
}

function demo(step: string, situation: SituationId, program: 'ours' | 'before' | 'mine' = 'ours'): Promise<Run> {
  return runOf({ step, situation, program, actions: SITUATIONS[situation].demo })
}

function replies({ lines }: Run): string[] {
  return lines.filter(({ kind }) => kind === 'reply' || kind === 'stdout').map(({ text }) => text)
}

function typed(text: string, afterMs: number): TimedAction {
  return { kind: 'command', text, afterMs }
}

const saveMain = (text: string) => site.save(new Map([['main.ts', text]]))
const ECHO = "process.stdin.on('data', () => console.log('PONG'))\n"
const PING: RunRequest = { step: '1a', actions: [typed('PING', 10)] }

describe('the route', () => {
  test('refuses other pages, other methods and invalid requests', async () => {
    const send = async (init: RequestInit) => {
      const response = await fetch(site.url, { method: 'POST', headers: { origin: site.origin }, ...init })
      return `${response.status} ${Object(await response.json()).problem}`
    }
    const body = JSON.stringify(PING)
    expect(await send({ body, headers: {} })).toMatch(/^403 /)
    expect(await send({ body, headers: { origin: 'https://book.example' } })).toMatch(/^403 /)
    expect(await send({ method: 'GET' })).toMatch(/^405 /)
    expect(await send({ body: '{' })).toMatch(/^400 .*JSON/)
    expect(await send({ body: ' '.repeat(2_000_000) })).toMatch(/^413 /)
    expect(await send({ body: '{"step":"1a","check":"minikv-gone.jsonl"}' })).toMatch(/^400 .*run the checks again/)
  })

  test("runs our program until the reader has begun, announces their save, and changes none of the book's files", async () => {
    site.save(programBefore(root, '1a'))
    expect(await site.run(PING)).toMatchObject({ program: 'ours', hasBegun: false })
    saveMain(ECHO.replace('PONG', 'mine'))
    await site.nextNotice()
    const files = readdirSync(site.root, { recursive: true })
    const result = await site.run(PING)
    expect(result).toMatchObject({ program: 'mine', hasBegun: true })
    expect(result.run && replies(result.run)).toEqual(['mine'])
    expect(readdirSync(site.root, { recursive: true })).toEqual(files)
    expect([...readSources(join(site.root, MINE)).values()]).toEqual([ECHO.replace('PONG', 'mine')])
  })
})

describe('a program', () => {
  gateRuns().for([
    ["doesn't compile", 'const = 1', /^The program cannot be loaded.*at main\.ts:1/s],
    ['loops', '\nfor (;;);', /^The program is in an endless loop.*at main\.ts:2/s],
    ['never waits', 'const spin = () => setImmediate(spin)\nspin()', /^Broken promise: the program waits when/],
  ] as const)("that %s gets a check's message, and runs again after the next save", async ([, source, message]) => {
    saveMain(source)
    expect((await site.run(PING)).failure?.text).toMatch(message)
    saveMain(ECHO)
    expect(replies(await runOf({ ...PING, program: 'mine' }))).toEqual(['PONG'])
  })

  test('that crashes is flagged at that moment, with the place, and can be restarted', async () => {
    saveMain("process.stdin.on('data', () => {\n  null.length\n})")
    const run = await runOf({
      ...PING,
      program: 'mine',
      actions: [typed('PING', 10), { kind: 'restart', afterMs: 20 }],
    })
    expect(run.flags).toEqual([
      {
        atMs: run.readyMs + 10,
        promise: 'the program keeps running',
        seen: expect.stringMatching(/TypeError.*main\.ts:2/s),
      },
    ])
    expect(run.states.map(({ condition }) => condition)).toEqual(['up', 'down', 'up'])
  })

  test("that prints only an exception's message before it exits is shown the place", {
    tags: 'exhaustive',
  }, async () => {
    saveMain('try {\n  null.length\n} catch (error) {\n  console.error(error.message)\n  process.exit(1)\n}')
    const { lines } = await runOf({ step: '1a', program: 'mine' })
    expect(lines.map(({ text }) => text).join('\n')).toMatch(/Cannot read properties of null.*main\.ts:2/)
  })

  test('that floods its output has it cut off, and its control characters removed', async () => {
    saveMain(`setInterval(() => console.error('\\x1b[31m<b>\\x07' + 'x'.repeat(2000) + '\\n\\n\\n.'), 1)\n${ECHO}`)
    const { lines, notices } = await runOf({ ...PING, program: 'mine' })
    expect(notices).toEqual([expect.stringMatching(/printed more than 1000 lines/)])
    expect(lines.filter(({ kind }) => kind === 'stderr')).toHaveLength(LIMITS.printedLines)
    expect(lines.filter(({ kind }) => kind === 'stdout')).toMatchObject([{ text: 'PONG' }])
    expect(lines[0]?.text).toBe(`${'<b> '.padEnd(LIMITS.lineLength - 1, 'x')}…`)
  })

  test('that elects no leader gets a notice that the situation was not reached', { tags: 'exhaustive' }, async () => {
    saveMain(
      "import { createServer } from 'node:net'\ncreateServer((socket) => socket.on('error', () => {})).listen(+process.argv[process.argv.indexOf('--port') + 1])",
    )
    const { notices, flags } = await demo('5b', 'log-repair', 'mine')
    expect(notices).toEqual([
      expect.stringMatching(/did not reach this situation: none of a, b and c reported role:leader/),
    ])
    expect(flags.map(({ promise }) => promise)).toEqual(['a majority has a leader within 5 s'])
  })
})

test('a run that takes too long is stopped, a withdrawn one is skipped, and a closed playground starts none', {
  tags: 'exhaustive',
}, async () => {
  const playground = new Playground(1)
  onTestFinished(() => playground.close())
  const play = { request: { step: '6c', program: 'ours', untilMs: LIMITS.durationMs } } as const
  expect((await runRequest(root, playground, play)).failure?.text).toMatch(/^The run was stopped after 0\.001 s/)
  await expect(runRequest(root, playground, play, AbortSignal.abort())).rejects.toThrow(/aborted/)
  await playground.close()
  await expect(runRequest(root, playground, play)).rejects.toThrow('the playground is closed')
})

test('a run that is withdrawn while its program blocks does not hold up the next one', {
  tags: 'exhaustive',
}, async () => {
  const playground = new Playground(2 ** 30)
  onTestFinished(() => playground.close())
  const play = { request: { ...PING, program: 'mine' } } as const
  const withdrawal = new AbortController()
  const { play: realPlay } = WorkerProcess.prototype
  const spy = vi.spyOn(WorkerProcess.prototype, 'play').mockImplementationOnce(function (this: WorkerProcess, job) {
    queueMicrotask(() => withdrawal.abort())
    return realPlay.call(this, job)
  })
  onTestFinished(() => spy.mockRestore())
  saveMain('Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)')
  await expect(runRequest(site.root, playground, play, withdrawal.signal)).rejects.toThrow(/aborted/)
  saveMain(ECHO)
  const { run } = await runRequest(site.root, playground, play)
  expect(run && replies(run)).toEqual(['PONG'])
})

describe('a single program', () => {
  test('shows its unsynced bytes, and is flagged for losing them only from the step that promises otherwise', async () => {
    const run = await demo('2b', 'power-failure', 'before')
    const [file] = run.files.findLast(({ atMs }) => atMs <= run.readyMs)?.files ?? []
    expect(file).toMatchObject({
      bytes: expect.stringContaining('Ada'),
      unsynced: [[0, file?.size]],
      isNameSynced: false,
    })
    expect(replies(run)).toEqual(['OK', '(nil)'])
    expect(run.flags).toMatchObject([
      { atMs: run.lines.at(-1)?.atMs, seen: expect.stringMatching(/^GET name returned \(nil\)/) },
    ])
    expect((await demo('2a', 'power-failure')).flags).toEqual([])
  })

  test('loses a write that it has not acknowledged, if the power fails during the sync', {
    tags: 'exhaustive',
  }, async () => {
    const faults = [
      { kind: 'power-failure', afterMs: 5 },
      { kind: 'restart', afterMs: 50 },
    ] as const
    const run = await runOf({ step: '2b', actions: [typed('SET a 1', 0), ...faults, typed('GET a', 200)] })
    expect(run.files.some(({ files }) => files[0]?.unsynced.length === 1)).toBe(true)
    expect([replies(run), run.flags]).toEqual([['(nil)'], []])
  })

  test('finds a flipped bit, and may then exit', { tags: 'exhaustive' }, async () => {
    const run = await demo('2a', 'flipped-bit')
    expect(run.files.at(-1)?.files[0]?.bytes).toContain('"101"')
    expect([run.states.at(-1)?.condition, run.flags]).toEqual(['down', []])
  })

  test('without checksums is flagged for serving a flipped bit', { tags: 'exhaustive' }, async () => {
    const { flags } = await demo('2a.2', 'flipped-bit', 'before')
    expect(flags).toMatchObject([{ seen: expect.stringMatching(/^GET balance returned "101"/) }])
  })

  test('gets the chunks that the reader has split and joined, and nothing for unmatched quotes', async () => {
    const split = { ...typed('SET a "1 2"', 0), cuts: [9, 3] }
    const run = await runOf({ step: '3a', actions: [split, typed('GET a\nPING', 100), typed('GET "a', 200)] })
    expect(run.chunks.map(({ bytes }) => bytes)).toEqual([
      '*3\r',
      '\n$3\r\nS',
      'ET\r\n$1\r\na\r\n$3\r\n1 2\r\n',
      '*2\r\n$3\r\nGET\r\n$1\r\na\r\n*1\r\n$4\r\nPING\r\n',
    ])
    expect(replies(run)).toEqual(['OK', '"1 2"', 'PONG', expect.stringMatching(/^\(not sent: a quote/)])
  })
})

describe('a cluster', () => {
  const ACTIONS: readonly TimedAction[] = [
    typed('SET x 1', 10),
    { kind: 'drop', from: 'leader', to: 'follower', afterMs: 20 },
    { kind: 'pause', node: 'follower', afterMs: 300 },
    { kind: 'resume', afterMs: 500 },
    { kind: 'partition', nodes: ['leader'], afterMs: 700 },
    { kind: 'heal', afterMs: 3_000 },
    { kind: 'power-failure', afterMs: 5_000 },
    { kind: 'restart', afterMs: 5_500 },
    typed('GET x', 9_000),
  ]

  test('is the same before an action, with and without it', { tags: 'exhaustive' }, async () => {
    const upTo = (count: number) =>
      runOf({ step: '6c', situation: 'replication', untilMs: 10_000, actions: ACTIONS.slice(0, count) })
    const whole = await upTo(ACTIONS.length)
    expect([replies(whole), whole.flags]).toEqual([['OK', '"1"'], []])
    expect(whole.lines.filter(({ kind }) => kind === 'fault').map(({ text }) => text)).toEqual(
      [/connection .* breaks/, /is paused/, /is cut off/, /loses power/].map((text) => expect.stringMatching(text)),
    )
    for (const count of [0, 1, 4, 5, 7]) {
      const atMs = whole.readyMs + (ACTIONS[count]?.afterMs ?? 0)
      const before = ({ lines, states, cuts, messages }: Run) => [
        [...lines, ...states, ...cuts].filter((each) => each.atMs < atMs),
        messages.filter(({ sentMs }) => sentMs < atMs).map(({ sentMs, text }) => [sentMs, text]),
      ]
      expect(before(await upTo(count))).toEqual(before(whole))
    }
  })

  test('shows the messages on a cut link as lost', async () => {
    const run = await runOf({
      step: '5a',
      situation: 'leader-dies',
      actions: [{ kind: 'partition', nodes: ['leader'], afterMs: 0 }],
    })
    const leader = run.states.find(({ role }) => role === 'leader')?.node
    const later = run.messages.filter(({ sentMs }) => sentMs > run.readyMs && sentMs < run.endMs - 100)
    const fates = later.map(({ from, to, isLost }) => `${from === leader || to === leader ? 'cut' : 'open'} ${isLost}`)
    expect(new Set(fates)).toEqual(new Set(['cut true', 'open undefined']))
    expect(later.find(({ isVote }) => isVote)).toMatchObject({ term: expect.any(Number) })
  })

  test('is flagged for forgetting at a restart only from step 5c on', { tags: 'exhaustive' }, async () => {
    expect((await demo('5b', 'restart-all')).flags).toEqual([])
    expect((await demo('5c', 'restart-all', 'before')).flags).not.toEqual([])
  })

  gateRuns().for([
    ['5b.3', 'cut-off-leader', /behaves like one store/],
    ['5b.7', 'stale-candidate', /as recent as its own|has every committed entry/],
  ] as const)('without the rule of %s is flagged in the situation %s', async ([step, situation, promise]) => {
    const { flags, notices } = await demo(step, situation, 'before')
    expect(flags[0]?.promise).toMatch(promise)
    expect([flags.at(-1)?.seen, notices]).toEqual([expect.stringMatching(/^GET x /), []])
    expect((await demo(step, situation)).flags).toEqual([])
  })

  test('shows the published state that breaks a rule at the time of its flag', { tags: 'exhaustive' }, async () => {
    const { flags, states } = await demo('5b.7', 'stale-candidate', 'before')
    const state = states.findLast(({ atMs }) => atMs <= (flags[0]?.atMs ?? 0))
    expect(state).toMatchObject({ atMs: flags[0]?.atMs, term: 2, votedFor: expect.any(String), firstIndex: 1 })
    expect(flags[0]?.lesson).toMatch(/#rule-recent-log$/)
  })

  test('leaves a command of the situation "retry" uncertain before step 6b', { tags: 'exhaustive' }, async () => {
    expect(replies(await demo('6b', 'retry', 'before'))).toContainEqual(expect.stringMatching(/UNCERTAIN/))
  })
})

describe('in stage 7, a cluster', () => {
  function saveWithout(step: string, field: string): void {
    const files = new Map(programAfter(root, step))
    files.set(
      'inspection.ts',
      files.get('inspection.ts')?.replace(new RegExp(`^ +${field}: state.+\\n`, 'm'), '') ?? '',
    )
    site.save(files)
  }

  test('applies a retry twice, until its snapshots have the IDs', { tags: 'exhaustive' }, async () => {
    const before = await demo('7a.4', 'snapshot-retry', 'before')
    expect(before.flags).toMatchObject([{ seen: expect.stringMatching(/^GET n returned "2"/) }])
    expect((await demo('7a.4', 'snapshot-retry')).flags).toEqual([])
  })

  test('shows the snapshot with which a follower catches up', async () => {
    const { states, readyMs } = await demo('7b.1', 'far-behind')
    const down = states.findLast(({ condition }) => condition === 'down')
    const last = states.findLast(({ node }) => node === down?.node)
    expect(last?.atMs).toBeGreaterThan(readyMs)
    expect(last?.snapshotIndex).toBeGreaterThan(down?.commitIndex ?? Infinity)
  })

  test('replaces a lost node', { tags: 'exhaustive' }, async () => {
    const { states } = await demo('7d.5', 'replace-node')
    const members = states.filter(({ node }) => node === 'd').map((state) => state.members?.join(''))
    expect([members.find((each) => each !== undefined), members.at(-1)]).toEqual(['', 'abd'])
  })

  test('elects another leader after the first has removed itself', { tags: 'exhaustive' }, async () => {
    const run = await demo('7d.7', 'remove-leader')
    const [first, ...later] = new Set(run.states.filter(({ role }) => role === 'leader').map(({ node }) => node))
    expect([replies(run), later.length]).toEqual([['OK', 'OK', 'OK'], 1])
    expect(run.states.findLast(({ role }) => role === 'leader')?.members).toEqual(
      [...'abc'].filter((id) => id !== first),
    )
  })

  test('is flagged if a node exits after a removal', { tags: 'exhaustive' }, async () => {
    const files = new Map(programAfter(root, '7d.7'))
    const exits = 'if (this.#state.memberIds.length < 3) process.exit(1)\n$&'
    site.save(files.set('replica.ts', files.get('replica.ts')?.replace('this.#context.onStatus(', exits) ?? ''))
    expect((await demo('7d.7', 'remove-member', 'mine')).flags[0]?.promise).toBe('the program keeps running')
  })

  test('is asked to publish logStart, and not accused of dropping entries', { tags: 'exhaustive' }, async () => {
    saveWithout('7a.3', 'logStart')
    const { flags } = await demo('7a.3', 'snapshot', 'mine')
    expect(flags).toMatchObject([{ promise: 'the published state says where the log starts' }])
  })

  test('is asked to publish members, and not accused of committing too early', { tags: 'exhaustive' }, async () => {
    saveWithout('7d.5', 'members')
    const actions = [...SITUATIONS['replace-node'].demo, { kind: 'kill', node: 'follower', afterMs: 3_000 } as const]
    const run = await runOf({
      step: '7d.5',
      situation: 'replace-node',
      program: 'mine',
      actions: [...actions, typed('SET x 3', 3_100)],
    })
    expect(run.flags).toMatchObject([{ promise: 'the published state says who the members are' }])
  })
})

describe('our program', () => {
  gateRuns().for(Object.entries(SITUATIONS))(
    'reaches the situation %s, and breaks no promise',
    async ([situation, { mode, demo }]) => {
      const ids = Object.keys(SITUATIONS)
      const isOfStage7 = ids.indexOf(situation) >= ids.indexOf('snapshot')
      const step = { prompt: '2b', server: '4b', cluster: isOfStage7 ? '7d' : '6c' }[mode]
      const { flags, notices } = await runOf({ step, situation, actions: demo })
      expect([flags, notices]).toEqual([[], []])
    },
  )

  // `playground-stories.test.ts` runs the others.
  const recordings = [...playgroundsOfPages(root)].filter(([, { request }]) => !isStory(request))
  gateRuns().for(recordings)('can be recorded as %s', async ([, { request }]) => {
    expect((await runOf(request)).notices).toEqual([])
  })
})

gateRuns().for(['2b', '5c'])(
  'a failed check of step %s fails in the same way, and passes on the fixed program',
  async (step) => {
    site.save(programBefore(root, step))
    const places = { folder: join(site.root, MINE), replayFolder: join(site.root, '.data/replays') }
    const report = await checkStep({ ...places, step, only: true })
    const { name, failure } = report.checks.find(({ state }) => state === 'failed') ?? {}
    const check = basename(failure?.replayFile ?? '')
    const subject = { folder: MINE, site: { origin: '', isRunning: true, root }, help: '', command: () => '' }
    const [, run = ''] = /^watch: +\/run\/(.*)$/m.exec(formatEnding(report, subject)) ?? []
    expect(pageOfRun(site.root, run)).toBe(`/${findStep(step).page}.html?check=${basename(check, '.jsonl')}`)
    const failed = (await site.run({ step, check })).run ?? expect.unreachable() // the reader's, even without progress
    expect(failed).toMatchObject({ check: name, openMs: failed.flags.at(-1)?.atMs })
    expect(failure?.text.replace(/\s+/g, ' ')).toContain(
      `${failed.flags[0]?.promise}. ${failed.flags[0]?.seen.slice(0, 30)}`,
    )
    site.save(programAfter(root, step))
    expect((await runOf({ step, check, program: 'mine' })).flags).toEqual([])
  },
)
