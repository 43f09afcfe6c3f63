/** The replay page's logic: parsing a run, drawing it at any event, and the route that serves runs. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer, request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Trace, type TraceEvent } from '#message-passing/simulation/trace'
import { replaysMiddleware } from '../../../.vitepress/dev-server/replays.ts'
import { describeEvent } from '../../../.vitepress/theme/replay/describe-event.ts'
import { lanesOf, pictureOf } from '../../../.vitepress/theme/replay/picture.ts'
import { openRun, openShortRun, type Run, summarizeRun } from '../../../.vitepress/theme/replay/run.ts'
import { longTrace } from '../../site/long-trace.ts'

const pace = { pause: () => Promise.resolve() }

function fileOf(events: readonly TraceEvent[], header: Readonly<Record<string, unknown>> = {}): string {
  const trace = new Trace()
  for (const event of events) trace.record(event)
  return trace.toJsonLines(header)
}

async function opened(text: string): Promise<Run> {
  const result = await openRun('a run', text, pace)
  if (!result.ok) throw new Error(result.sentence)
  return result.run
}

async function errorFor(text: string): Promise<string> {
  const result = await openRun('a run', text, pace)
  return result.ok ? 'it opens' : result.sentence
}

const short: readonly TraceEvent[] = [
  { atMs: 0, kind: 'state', host: 'a', state: { term: 1, votes: ['a'] } },
  { atMs: 1, kind: 'send', host: 'a', to: 'b', id: 1, message: 'vote' },
  { atMs: 4, kind: 'receive', host: 'b', from: 'a', id: 1, message: 'vote' },
  { atMs: 5, kind: 'state', host: 'a', state: { term: 1, votes: ['a', 'b'] } },
  { atMs: 9, kind: 'crash', host: 'a' },
  { atMs: 20, kind: 'restart', host: 'a' },
  { atMs: 21, kind: 'broken', rule: 'a host keeps its vote', seen: 'a forgot that it voted' },
]

describe('parsing a run', () => {
  test('adds the start and the end of a fault in the header, unless the run has its own notes of that fault', () => {
    const notes = [
      { atMs: 2.4, kind: 'note', host: 'b', topic: 'fault', text: 'a message from a to b is delayed' },
      { atMs: 8.4, kind: 'note', host: 'b', topic: 'fault', text: 'the delay from a to b ends' },
    ] as const
    const faults = [
      { kind: 'delay', atMs: 2, untilMs: 8, text: 'at 2 ms a message from a to b is delayed until 8 ms' },
      { kind: 'loss', atMs: 3, untilMs: 4 },
    ]
    const { events } = openShortRun('a run', fileOf(notes, { faults }))
    expect(events.map((event) => event.kind === 'note' && event.text)).toEqual([
      'a message from a to b is delayed',
      'the loss of messages begins',
      'the loss of messages ends',
      'the delay from a to b ends',
    ])
  })

  test('yields its invariant, its seed and the command that reproduces it', async () => {
    const result = await openRun('1.5-a-host-keeps-its-vote', fileOf(short, { seed: 7, hosts: ['b', 'a'] }), pace)
    const run = result.ok ? result.run : undefined
    expect(run).toMatchObject({ rule: 'a host keeps its vote', seed: '7', broken: 6, dropped: 0 })
    expect(run?.command).toBe('npm run check 1.5 -- --seed 7')
    expect(run?.diagram.lanes).toEqual(['b', 'a'])
    expect(run && summarizeRun(run)).toBe('Violated at 21 ms: a forgot that it voted')
  })

  test('gives the same result in slices as in one pass', { tags: 'exhaustive' }, async () => {
    const text = longTrace(5_000)
    const sliced = await opened(text)
    const whole = openShortRun('a run', text)
    expect(sliced.events).toEqual(whole.events)
    expect(sliced.diagram.passages).toEqual(whole.diagram.passages)
    expect(sliced.rows.length).toBe(whole.rows.length)
  })

  test('rejects an invalid file with an explanation', async () => {
    const text = fileOf(short)
    expect(await errorFor('')).toBe("a run can't be opened: the file is empty (line 1).")
    expect(await errorFor(text.slice(0, 20))).toContain('the file is truncated')
    expect(await errorFor(text.slice(0, -20))).toMatch(/the last line has no newline: the file is truncated \(line 8\)/)
    expect(await errorFor(text.split('\n').slice(0, 4).join('\n').concat('\n'))).toContain('truncated')
    expect(await errorFor(text.replace('"trace":1', '"trace":2'))).toContain('format version 2; expected 1')
    expect(await errorFor('<!doctype html>\n')).toContain('not a JSON object')
    expect(await errorFor(text.replace('"host":"b","from"', '"host":7,"from"'))).toContain('(line 4)')
    expect(await errorFor(fileOf([]))).toContain('it contains no events')
  })

  test('names the line at which a long file is truncated', async () => {
    const text = longTrace(5_000)
    const lines = text.split('\n').length - 1
    expect(await errorFor(text.slice(0, -5))).toContain(`(line ${lines})`)
  })
})

test.each([340, 900])('a picture %i px wide has only the visible rows, and a label for every arrow', (width) => {
  const run = openShortRun('a run', longTrace(2_000))
  for (const first of [0, 1_000, 1_980]) {
    const { rows, arrows } = pictureOf(run, run.rows, lanesOf(run, run.rows, width), first, 20)
    expect(rows).toHaveLength(20)
    expect(arrows).toHaveLength(new Set(rows.flatMap(({ row: { event } }) => ('id' in event ? event.id : []))).size)
    for (const { from, to } of arrows) {
      const end = rows.find(({ row }) => row === from || row === to)
      expect(end?.label).toContain('append')
      expect(end?.box.width).toBeGreaterThan(100)
    }
  }
})

describe('the state of a host', () => {
  test('is the last one that it reported, with the changed values marked', () => {
    const { hosts } = openShortRun('a run', fileOf(short))
    const a = (index: number) => hosts.at(index)[0]
    expect(a(1)?.state.map(({ name, value }) => `${name}: ${value}`)).toEqual(['term: 1', 'votes: ["a"]'])
    expect(a(3)?.state.map(({ isNew }) => isNew)).toEqual([false, true])
  })

  test('is lost in a crash', () => {
    const { hosts } = openShortRun('a run', fileOf(short))
    expect(hosts.at(4)[0]).toMatchObject({ condition: 'down', state: [] })
    expect(hosts.at(5)[0]).toMatchObject({ condition: 'up', state: [] })
  })
})

test('every kind of event has a description', () => {
  const kinds: readonly TraceEvent[] = [
    ...short,
    { atMs: 1, kind: 'lose', host: 'a', to: 'b', id: 3, why: 'cut' },
    { atMs: 1, kind: 'lose', host: 'a', to: 'b', id: 4, why: 'lost' },
    { atMs: 1, kind: 'hold', host: 'a', to: 'b' },
    { atMs: 1, kind: 'drift', host: 'a', rate: 1.01 },
    { atMs: 1, kind: 'jump', host: 'a', byMs: -20 },
    { atMs: 1, kind: 'note', host: 'a', text: 'wins' },
    { atMs: 1, kind: 'end', host: 'a' },
  ]
  expect(kinds.map(describeEvent).join('\n')).toMatchInlineSnapshot(`
    "a reports term: 1, votes: a
    a sends ‘vote’ to b
    b receives ‘vote’ from a
    a reports term: 1, votes: a b
    a crashes
    a restarts
    invariant violated: a host keeps its vote
    a message from a to b is lost: cut
    a message from a to b is lost
    messages from a to b are held
    a's clock runs at 1.01 times the true speed
    a's wall clock jumps by -20 ms
    a: wins
    a's program ends"
  `)
})

describe('the replay route of the local site', () => {
  const outside = mkdtempSync(join(tmpdir(), 'quorum-replays-'))
  const folder = join(outside, 'replays')
  const server = createServer((incoming, outgoing) => {
    replaysMiddleware(folder)(incoming, outgoing, () => outgoing.writeHead(418).end())
  })
  let port = 0

  beforeAll(async () => {
    mkdirSync(folder)
    writeFileSync(join(folder, '1.5-a-run.jsonl'), fileOf(short, { seed: 7, rule: 'a host keeps its vote' }))
    writeFileSync(join(folder, 'notes.txt'), 'private')
    writeFileSync(join(outside, 'secret.jsonl'), 'private')
    symlinkSync(join(outside, 'secret.jsonl'), join(folder, 'link.jsonl'))
    mkdirSync(join(folder, 'folder.jsonl'))
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    const address = server.address()
    port = typeof address === 'object' && address !== null ? address.port : 0
  })
  afterAll(() => {
    server.close()
    rmSync(outside, { recursive: true, force: true })
  })

  function send(path: string, method = 'GET', host = `127.0.0.1:${port}`): Promise<{ status: number; body: string }> {
    return new Promise((resolve, reject) => {
      const pending = request({ port, host: '127.0.0.1', path, method, headers: { host } }, (response) => {
        let body = ''
        response.setEncoding('utf8')
        response.on('data', (chunk: string) => {
          body += chunk
        })
        response.on('end', () => resolve({ status: response.statusCode ?? 0, body }))
      })
      pending.on('error', reject)
      pending.end()
    })
  }

  test('lists the runs, and serves them by name', async () => {
    const list = JSON.parse((await send('/@replays/')).body)
    expect(list).toMatchObject([{ name: '1.5-a-run.jsonl', seed: 7, rule: 'a host keeps its vote' }])
    const { status, body } = await send('/@replays/1.5-a-run.jsonl')
    expect(status).toBe(200)
    expect(openShortRun('a run', body).events).toEqual(short)
  })

  test.each([
    '/@replays/notes.txt',
    '/@replays/link.jsonl',
    '/@replays/folder.jsonl',
    '/@replays/gone.jsonl',
    '/@replays/../secret.jsonl',
    '/@replays/..%2fsecret.jsonl',
    '/@replays/%2e%2e/secret.jsonl',
    '/@replays//etc/passwd',
  ])('does not serve %s', async (path) => {
    expect(await send(path)).toMatchObject({ status: 404, body: 'no such run\n' })
  })

  test('is read-only, and rejects other host names', async () => {
    expect((await send('/@replays/1.5-a-run.jsonl', 'POST')).status).toBe(405)
    expect((await send('/@replays/1.5-a-run.jsonl', 'DELETE')).status).toBe(405)
    expect((await send('/@replays/', 'GET', 'rebound.example')).status).toBe(403)
    expect((await send('/elsewhere')).status).toBe(418)
  })
})
