/** The direct checks find a mistake in each clause, and lead every failure to the reader's file. */

import { describe, expect, test } from 'vitest'
import { suspectOf } from '#minikv-checks/contracts/suspects'
import { LESSONS } from '#minikv-checks/harness/lessons'
import { TASKS, tasksUpTo } from '#minikv-checks/tasks/tasks'
import { root } from '../../../chapters/commands/files/root.ts'
import { keyOfTask } from '../../../chapters/commands/minikv/core/ownership.ts'
import { stubOf, withStubs } from '../../../chapters/commands/minikv/core/stub.ts'
import { programAfter, programBefore } from '../../../chapters/commands/minikv/versions/program.ts'
import { exhaustiveUnless } from '../../harness/exhaustive.ts'
import { otherCoreAt } from '../other-core/files.ts'
import { HARMLESS_CHOICES } from '../other-core/harmless-choices.ts'
import { INPUT_MISTAKES } from '../other-core/input-mistakes.ts'
import { type Edit, MISTAKES } from '../other-core/mistakes.ts'
import { RAFT_MISTAKES } from '../other-core/raft-mistakes.ts'
import { SHARING_MISTAKES } from '../other-core/sharing-mistakes.ts'
import { SIZE_MISTAKES } from '../other-core/size-mistakes.ts'
import { TIMEOUT_MISTAKES } from '../other-core/timeout-mistakes.ts'
import { coreChecker } from './core-programs.ts'

const check = coreChecker()
const other = otherCoreAt('7e')
const given = [...programAfter(root, '7e')].filter(([name]) =>
  /^(?:directory|format|hang-up|reply|request)\.ts$/.test(name),
)

/** Ends `stop` in a way that reads the time, which our solution doesn't. */
const POLLING_STOP = `let isClosed = false
  void closed.then(() => { isClosed = true })
  for (const endMs = performance.now() + DRAIN_TIMEOUT_MS; !isClosed && performance.now() < endMs; ) await sleep(50)`

function ours(step: string, file: string): string {
  return programAfter(root, step).get(file) ?? expect.unreachable()
}

function planted(file: string, [find, replace]: Edit, text = other.get(file) ?? ''): string {
  expect(text).toContain(find)
  return text.replace(find, () => replace)
}

/** Runs only a task's direct check. The program is just that file, which is quick to compile. */
async function checkAlone(step: string, file: string, text: string, position = step) {
  const files = [...given, [file, text], ['main.ts', `import './${file}'`]] as const
  return (await check(files, { step, position, only: true, filter: `${file} keeps the rules` }))?.failure
}

function checkWith(position: string, file: string, text: string, step = position) {
  const options = { step, position, only: true, skipsShrinking: true, skipsRepeating: false }
  return check([...programAfter(root, position), [file, text]], options)
}

function unwrapped(text = ''): string {
  return text.replace(/\n */g, ' ')
}

describe.for(TASKS)('task $checkpoint in $file', { timeout: 120_000 }, (task) => {
  const { checkpoint, file, clauses } = task

  test('accepts our solution, and another that already keeps the later rules', async () => {
    expect(await checkAlone(checkpoint, file, ours(checkpoint, file))).toBeUndefined()
    expect(await checkAlone(checkpoint, file, other.get(file) ?? '')).toBeUndefined()
  })

  const previous = TASKS.slice(0, TASKS.indexOf(task)).findLast((each) => each.file === file)
  if (previous !== undefined) {
    test(
      'fails our previous solution, without blaming an earlier task',
      exhaustiveUnless(file === 'channel.ts'),
      async () => {
        const text = programBefore(root, checkpoint).get(file) ?? ''
        expect((await checkAlone(checkpoint, file, text))?.task).toEqual({ checkpoint, file })
        expect(await checkAlone(previous.checkpoint, file, text, checkpoint)).toBeUndefined()
      },
    )
  }

  test('quotes the clause that a mistake breaks', async () => {
    for (const { name, text } of clauses) {
      const edit = MISTAKES[keyOfTask(task)]?.[name]
      if (!edit) continue
      const failure = await checkAlone(checkpoint, file, planted(file, edit))
      expect.soft(failure?.violation, edit.join(' → ')).toMatchObject({ clause: name, rule: text })
      expect
        .soft(unwrapped(failure?.text))
        .toMatch(/\. Code: .+ Input: .+ Actual: .+ Expected: .+ Why: .+ Read \/.+ Rule: /)
      expect.soft(failure).toMatchObject({ task: { checkpoint, file }, place: { file } })
    }
  })
})

describe('a mistake that only a large or unusual input, or a long wait, shows', { timeout: 120_000 }, () => {
  test.for([...SIZE_MISTAKES, ...INPUT_MISTAKES, ...TIMEOUT_MISTAKES])(
    'breaks $clause in $file',
    async ({ checkpoint, file, clause, edit }) => {
      expect((await checkAlone(checkpoint, file, planted(file, edit)))?.violation?.clause).toBe(clause)
    },
  )
})

describe("a mistake in Raft's rules that only some inputs show", { timeout: 120_000 }, () => {
  test.for(RAFT_MISTAKES)('breaks $clause at $checkpoint', async ({ checkpoint, position, file, clause, edit }) => {
    expect((await checkAlone(checkpoint, file, planted(file, edit), position))?.violation?.clause).toBe(clause)
  })
})

describe('a harmless choice passes', { timeout: 120_000 }, () => {
  test.for(HARMLESS_CHOICES)('at %s: %s', async ([step, , file, ...edits]) => {
    const text = edits.reduce((before, edit) => planted(file, edit, before), other.get(file) ?? '')
    expect(await checkAlone(step, file, text)).toBeUndefined()
  })
})

describe('state that calls or instances share', { timeout: 120_000 }, () => {
  test.for(SHARING_MISTAKES)('is found in $file: $shared', async ({ checkpoint, file, shared, edits, advice }) => {
    const text = edits.reduce((before, edit) => planted(file, edit, before), other.get(file) ?? '')
    const failure = await checkAlone(checkpoint, file, `${shared}\n${text}`)
    expect(failure?.violation?.expected, failure?.text).toMatch(advice)
    expect(failure?.task).toEqual({ checkpoint, file })
  })

  test.for([
    ['6a.2', 'load-shedder.ts', 'this.free', 'free'],
    ['4a.1', 'supervisor.ts', 'const actor', 'actor'],
  ] as const)('passes at %s, where the program has only one', async ([checkpoint, file, find, name]) => {
    const text = planted(file, [find, name]).replaceAll(find, name)
    expect(await checkAlone(checkpoint, file, `let ${name};\n${text}`)).toBeUndefined()
  })
})

describe('when the system clock jumps', { timeout: 120_000 }, () => {
  const withClock = (file: string, clock: string) =>
    ours('7e', file)
      .replace('await Promise.race([closed, sleep(DRAIN_TIMEOUT_MS)])', POLLING_STOP)
      .replaceAll('performance.now()', clock)

  test.for([
    ['6b', 'retry.ts', 'oneDeadline'],
    ['6c', 'shutdown.ts', 'givesUp'],
    ['7c.2', 'retry.ts', 'oneDeadline'],
  ] as const)('task %s accepts only a monotonic clock', async ([step, file, clause]) => {
    const { violation } = (await checkAlone(step, file, withClock(file, 'Date.now()'))) ?? {}
    expect(violation).toMatchObject({ clause, expected: expect.stringContaining('not with Date.now()') })
    expect(
      await checkAlone(step, file, withClock(file, '(performance.timeOrigin + performance.now())')),
    ).toBeUndefined()
  })

  test('a deadline from Temporal.Now is reported as one from the wrong clock', async () => {
    const text = withClock('retry.ts', 'Temporal.Now.instant().epochMilliseconds')
    const { violation } = (await checkAlone('6b', 'retry.ts', text)) ?? {}
    expect(violation).toMatchObject({ clause: 'oneDeadline', expected: expect.stringContaining('or Temporal.Now') })
  })
})

test.for([
  ['2a.2', 'header.readUInt8(0)', 'new DataView(bytes.buffer).getUint8(offset)'],
  ['2a.2', 'header.readUInt32BE(9)', 'new DataView(header.buffer).getUint32(9)'],
  ['2b', 'bytes.subarray(0, end)', 'Buffer.from(bytes.buffer, 0, end)'],
] as const)('at %s, the report says that the input is a slice if %s becomes %s', async ([step, ...edit]) => {
  const failure = await checkAlone(step, 'record.ts', planted('record.ts', edit, ours('7e', 'record.ts')))
  expect(failure?.violation?.summary, failure?.text).toContain('The input is a slice of a larger buffer')
})

test('a decoder that is wrong on any buffer gets no advice on slices', async () => {
  const text = planted('record.ts', ['readUInt32BE(9)', 'readUInt32LE(9)'], ours('7e', 'record.ts'))
  expect((await checkAlone('2a.2', 'record.ts', text))?.text).toMatch(/^Undamaged records were not read back/)
})

test('a recovery that takes quadratic time is no endless loop', { tags: 'exhaustive' }, async () => {
  const edit: Edit = ['size -= 1;', 'bytes = Buffer.from(bytes.subarray(0, --size));']
  expect(await checkAlone('2b', 'record.ts', planted('record.ts', edit))).toBeUndefined()
})

test("a report tells two connections' promises apart", async () => {
  const text = `export async function serveConnection(socket, respond) {
    socket.on('data', async (chunk) => { for await (const piece of respond(chunk)) socket.write(piece) })
  }`
  const { violation } = (await checkAlone('3a.1', 'connection.ts', text)) ?? {}
  expect(violation?.actual).toMatch(/^The promise resolved; the promise for the other client resolved; respond/)
})

test.for([
  ['with', 'once("close", () => socket.errored ||'],
  ['without', 'once("error", () =>'],
] as const)('the report says when a reconnector misses a close %s an error', async ([how, listener]) => {
  const text = planted('reconnector.ts', ['once("close", () =>', listener])
  const { violation } = (await checkAlone('5a.3', 'reconnector.ts', text)) ?? {}
  expect(violation?.actual).toContain(`had closed ${how} an 'error' event`)
  expect(violation?.reason).not.toContain('error')
})

test('a report lists the functions that ran, because the mistake may be in one that the checked function calls', async () => {
  const text = planted('election.ts', [
    'if (tally(node, "candidate", voter))',
    'if (tally(node, "candidate", voter) || voter === node.id)',
  ])
  const failure = await checkAlone('5a.6', 'election.ts', text, '7e')
  expect(failure?.violation?.subject).toMatch(/^startElection\b.* onVote\b.* in election\.ts$/)
})

test('a send that wakes no receiver gets the blame, and not the rule on timers', async () => {
  const failure = await checkAlone('1b.1', 'channel.ts', planted('channel.ts', ['this.notify();', '']))
  expect(failure?.violation?.clause).toBe('takesAll')
  expect(failure?.violation?.subject).toBe('Channel.send, trySend or receive in channel.ts')
})

test('the report of a receive that sleeps beside a buffered message says which receive is waiting', async () => {
  const text = `export class Channel {
    buffer = []
    async send(message) { this.buffer.push(message); this.wake?.() }
    async receive() { await new Promise((resolve) => { this.wake = resolve }); return this.buffer.splice(0) }
  }`
  expect((await checkAlone('1b.1', 'channel.ts', text))?.violation).toMatchObject({
    summary: 'A receive kept waiting, although a message had been sent.',
    actual: 'The sends resolved; the first receive is still waiting.',
  })
})

test('the report of a follower that drops an entry names it', async () => {
  const text = planted('follower.ts', ['if (log.termAt(index) !== entry.term) ', ''], ours('5b.5', 'follower.ts'))
  expect((await checkAlone('5b.5', 'follower.ts', text))?.violation?.actual).toMatch(/; it dropped entry 2\.$/)
})

test.for<[string, string, string, Edit]>([
  ['never stores an entry', 'ownIndex', '5b.5', ['!== entry.term', '!== append.previousTerm']],
  ['rejects an append that fits', 'acceptsLate', '5b.4', ['> log.lastIndex) return', '>= log.lastIndex) return']],
])('a follower that %s breaks %s, and no clause of 5b.3', async ([, clause, position, edit]) => {
  const text = planted('follower.ts', edit, ours(position, 'follower.ts'))
  expect((await checkAlone('5b.3', 'follower.ts', text, position))?.violation?.clause).toBeUndefined()
  expect((await checkAlone('5b.4', 'follower.ts', text, position))?.violation?.clause).toBe(clause)
})

describe('a stub', { timeout: 120_000 }, () => {
  const appended = withStubs('election.ts', ours('5a.4', 'election.ts'), ours('5a.5', 'election.ts'), ['acceptTerm'])

  test('is reported as a task, before any scenario runs', async () => {
    const failed = await checkWith('5a.5', 'election.ts', `\ufeff${appended.replaceAll('\n', '\r\n')}`)
    const line = appended.split('\n').findIndex((each) => each.includes('TODO')) + 1
    expect(failed?.name).toBe('election.ts keeps the rules of task 5a.5')
    expect(failed?.failure).toMatchObject({ isUnwritten: true, place: { file: 'election.ts', line } })
    expect(failed?.failure?.text).toContain('Write acceptTerm in election.ts')
  })

  test("is no regression when an earlier checkpoint's scenario runs into it", async () => {
    const failed = await checkWith('2b', 'durable.ts', stubOf('durable.ts', ours('2b', 'durable.ts')), '2a.1')
    expect(failed?.failure).toMatchObject({ isUnwritten: true, task: { checkpoint: '2b', file: 'durable.ts' } })
  })

  test('is reported as a task when an earlier function calls it', async () => {
    const text = planted('election.ts', ['node.restartTimer()', 'acceptTerm(node, 0)'], appended)
    expect(await checkAlone('5a.4', 'election.ts', text, '5a.5')).toMatchObject({ isUnwritten: true })
  })

  test('is not blamed for a misspelt function', async () => {
    const solved = ours('5a.7', 'election.ts')
    const misspelt = planted('election.ts', ['onHeartbeat', 'onHeartBeat'], solved)
    for (const text of [misspelt, withStubs('election.ts', misspelt, solved, ['onHeartbeat'])]) {
      const failure = await checkAlone('5a.7', 'election.ts', text)
      expect(failure?.isUnwritten).toBeUndefined()
      expect(failure?.violation?.actual).toContain('onHeartBeat')
      expect(text.split('\n')[Number(failure?.place?.line) - 1]).toContain('onHeartBeat')
    }
  })

  test('counts as written if its line is unreachable, or a comment', async () => {
    const todo = "throw new Error('TODO 2b: write appendDurably in durable.ts')"
    const checkEnding = (ending: string) =>
      checkAlone('2b', 'durable.ts', planted('durable.ts', ['return file.sync();', ending]))
    expect(await checkEnding(`return file.sync(); ${todo}`)).toBeUndefined()
    expect((await checkEnding(`// ${todo}`))?.violation?.clause).toBe('survives')
  })
})

describe('a report', { timeout: 120_000 }, () => {
  test("keeps the scenario's failure and its run, and adds the clause", async () => {
    const { failure } = (await checkWith('5b.6', 'follower.ts', ours('5b.5', 'follower.ts'))) ?? {}
    expect(failure).toMatchObject({ canPlay: true, task: { checkpoint: '5b.6' }, place: { file: 'follower.ts' } })
    expect(failure?.text).toMatch(/^The follower committed more.*\nBroken promise/s)
    await expect(`${failure?.finding}\n`).toMatchFileSnapshot('../golden/direct-check.txt')
  })

  test("names an earlier task's file and function", { tags: 'exhaustive' }, async () => {
    const text = planted('frames.ts', ['count > this.length', 'count >= this.length'])
    const { failure } = (await checkWith('3b.4', 'frames.ts', text)) ?? {}
    expect(failure?.task).toEqual({ checkpoint: '3a.3', file: 'frames.ts' })
    expect(text.split('\n')[Number(failure?.place?.line) - 1]).toContain('takeLine()')
  })

  test('demands the earlier clauses of the same file, until they are replaced', async () => {
    const impatient = planted('election.ts', ['if (wasLeader)', ''])
    expect((await checkAlone('5b.7', 'election.ts', impatient))?.task?.checkpoint).toBe('5a.7')
    const idle = planted('commit.ts', ['log.commit(n)', ''])
    expect(await checkAlone('5b.3', 'commit.ts', idle, '5b.7')).toBeDefined()
    expect(await checkAlone('5b.3', 'commit.ts', idle, '5b.8')).toBeUndefined()
  })

  test.for([
    ['for (;;);', 'endless loop'],
    ['await new Promise(() => {})', 'never settled'],
    ['turn.safe()', 'TypeError'],
    ['process.exit(3)', 'exited'],
    ['console.log("hello")', 'It printed: hello'],
  ])('describes the body %s', async ([body, expected]) => {
    const failure = await checkAlone('5c', 'turn.ts', `\nexport async function finishTurn(turn) { ${body} }`)
    expect(unwrapped(failure?.text)).toContain(expected)
    expect(unwrapped(failure?.finding)).toMatch(/\. Code: .+ Actual: .+ Expected: .+ Why: .+ Read \//)
    expect(failure).toMatchObject({ task: { checkpoint: '5c' }, place: { file: 'turn.ts', line: 2 } })
  })

  test.for([
    ['return', 'It returned nothing'],
    ['null.length', 'thrown at commit.ts:1'],
  ])('still has the expected value if the body is %s', async ([body, actual]) => {
    const text = `export function reachedByMajority() { ${body} }\nexport function advanceCommitIndex() {}`
    const { violation } = (await checkAlone('5b.3', 'commit.ts', text)) ?? {}
    expect(violation?.actual).toContain(actual)
    expect(violation?.expected).toMatch(/^It should return 0/)
  })

  test("gives the clause's reason, unless the case does another kind of harm", async () => {
    const checkEnding = async (ending: string) =>
      (await checkAlone('2b', 'durable.ts', planted('durable.ts', ['return file.sync()', ending])))?.violation
    const early = await checkEnding('void file.sync()')
    expect(early?.actual).toContain('a sync had begun, but was not awaited')
    expect(early?.reason).toContain('a power failure would erase an acknowledged write')
    expect((await checkEnding('await file.sync(); await file.close()'))?.reason).toContain('the closed file')
  })

  test.for([
    ['log.commit(Math.max(...indexes))', /no majority has/, /few nodes/],
    ['log.commit(reachedByMajority(indexes))', /earlier term/, /later leader/],
    ['', /did not commit/, /keep waiting/],
    ['null.length', /unexpected error/, /exception/],
  ] as const)('tells the commit rule "%s" about its own mistake', async ([body, summary, reason]) => {
    const text = ours('5b.8', 'commit.ts').replace(/(function advanceCommitIndex.*\{)[\s\S]*/, `$1 ${body} }`)
    const { violation } = (await checkAlone('5b.8', 'commit.ts', text)) ?? {}
    expect(violation?.summary).toMatch(summary)
    expect(violation?.reason).toMatch(reason)
    expect(violation?.logs?.rows.map(({ label }) => label)).toEqual(['leader after', 'follower 1', 'follower 2'])
  })

  test('names a second vote, and shows only the fields that a request has at 5a.6', async () => {
    const text = ours('5a.6', 'election.ts').replace(/if \(votedFor !== null.*/, '')
    const { violation } = (await checkAlone('5a.6', 'election.ts', text)) ?? {}
    expect(violation?.summary).toBe('The node voted for two candidates in one term.')
    expect(violation?.input).toContain("{ type: 'voteRequest', from: 'b' }")
  })

  test('marks the entry that a follower should have replaced', async () => {
    const { violation } = (await checkAlone('5b.5', 'follower.ts', ours('5b.4', 'follower.ts'))) ?? {}
    expect(violation?.logs?.rows).toMatchObject([
      { label: 'log before', cells: [{ term: 2, isWrong: false }] },
      { label: 'append', cells: [{ term: 1, isWrong: false }] },
      { label: 'log after', cells: [{ term: 2, isWrong: true }] },
    ])
  })

  test('blames a buffer that all channels share, and not the capacity', { tags: 'exhaustive' }, async () => {
    const text = `const shared = []\n${planted('channel.ts', ['#buffer: T[] = []', '#buffer = shared'], ours('1b.1', 'channel.ts'))}`
    const { failure } = (await checkWith('1b.1', 'channel.ts', text)) ?? {}
    expect(failure?.violation?.expected).toContain('a buffer of its own')
    expect(failure?.text).toContain('Broken promise: each channel has its own messages')
  })

  test('finds the clause behind an endless loop in given code', { tags: 'exhaustive' }, async () => {
    const text = planted('frames.ts', ['? Infinity', '? 0'])
    const { failure } = (await checkWith('3a.4', 'frames.ts', text)) ?? {}
    expect(unwrapped(failure?.text)).toMatch(/Code: Frames.takeLine, .* in frames.ts.*endless loop/)
    expect(failure?.place?.file).toBe('frames.ts')
  })

  test('names a task even if no direct check fails', async () => {
    const text = planted('durable.ts', ['return file.sync()', 'if (bytes.length < 10) return file.sync()'])
    const { failure } = (await checkWith('2b', 'durable.ts', text)) ?? {}
    expect(unwrapped(failure?.text)).toContain('Our guess is that the mistake is in durable.ts.')
  })

  test('then goes by the stack, and by the lesson', () => {
    const tasks = tasksUpTo('5c')
    const failure = { text: '', lesson: LESSONS.ownTerm }
    const place = { file: 'raft-state.ts', line: 9 }
    const stack = [place, { file: 'follower.ts', line: 4 }, { file: 'raft.ts', line: 7 }]
    expect(suspectOf({ ...failure, place, stack }, '5c', tasks)?.place).toEqual({ file: 'follower.ts', line: 4 })
    expect(suspectOf(failure, '5c', tasks)?.task).toMatchObject({ checkpoint: '5b.8', file: 'commit.ts' })
  })

  test('has no direct check for a reader who writes everything', async () => {
    const text = planted('record.ts', ['[format.VERSION,', '[1,'])
    const files = [...programAfter(root, '2a.2'), ['record.ts', text] as const]
    expect(await check(files, { step: '2a.2', only: true, isCore: false })).toBeUndefined()
    expect((await check(files, { step: '2a.2', only: true }))?.failure?.task?.file).toBe('record.ts')
  })
})
