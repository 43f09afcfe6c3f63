/** Tests that an actor's timers, watches, tasks, children and name last only as long as the actor. */
import { afterEach, describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { settle } from '../../harness/observe.ts'
import { ActorFixture } from '../fixtures/actor-fixture.ts'

afterEach(settle)

const NO_BACKOFF = { backoffMs: 0 }

test.each([
  ['none', [], []],
  ['one', ['file'], ['Error: file']],
  ['two', ['file', 'lock'], ['AggregateError: stop hooks failed: file; lock']],
])(
  'all stop hooks run, one at a time and the newest first, if %s of them fail',
  async (_, failing: string[], errors) => {
    const { system, clock, log, lines, failures } = new ActorFixture()
    const worker = system.spawn('worker', ({ onStop }) => {
      for (const name of ['lock', 'file']) {
        onStop(async () => {
          await sleep(clock, 10)
          log(`${name} at ${clock.now()} ms`)
          if (failing.includes(name)) throw new Error(name)
        })
      }
      return () => {}
    })
    const stopped = worker.stop()
    await clock.advance(100)
    await stopped // a failing hook must not keep the actor from stopping
    expect(lines).toEqual(['file at 10 ms', 'lock at 20 ms'])
    expect(failures.map(({ error }) => String(error))).toEqual(errors)
  },
)

describe('a timer', () => {
  test('sends its actor a message', async () => {
    const { system, clock, log, lines } = new ActorFixture()
    system.spawn<string>('worker', ({ schedule }) => {
      schedule(50, 'wake up')
      return log
    })
    await clock.advance(49)
    expect(lines).toEqual([])
    await clock.advance(1)
    expect(lines).toEqual(['wake up'])
  })

  test('set before a restart does not fire after it', async () => {
    const { system, clock, log, lines } = new ActorFixture(NO_BACKOFF)
    let lives = 0
    const worker = system.spawn<string>('worker', ({ schedule }) => {
      lives += 1
      if (lives === 1) schedule(50, 'from the first life')
      return (message) => {
        if (message === 'fail') throw new Error('a bad message')
        log(message)
      }
    })
    worker.tell('fail')
    await clock.advance(1_000)
    expect([lives, lines]).toEqual([2, []])
  })

  test('that fired before a restart is dropped, even if its message is already queued', async () => {
    const fixture = new ActorFixture(NO_BACKOFF)
    let lives = 0
    const worker = fixture.system.spawn<string>('worker', ({ schedule }) => {
      lives += 1
      if (lives === 1) schedule(5, 'from the first life')
      return async (message) => {
        await fixture.pause(10)
        if (message === 'fail') throw new Error('a bad message')
        fixture.log(message)
      }
    })
    worker.tell('fail')
    worker.tell('after it')
    await fixture.clock.advance(1_000)
    expect([lives, fixture.lines]).toEqual([2, ['after it']])
  })

  test('that was cancelled does not fire', async () => {
    const { system, clock, log, lines } = new ActorFixture()
    system.spawn<string>('worker', ({ schedule }) => {
      schedule(50, 'wake up')()
      return log
    })
    await clock.advance(100)
    expect([lines, clock.pending]).toEqual([[], 0])
  })
})

describe('a reference', () => {
  test('to a stopped actor never reaches a new actor of the same name', async () => {
    const fixture = new ActorFixture()
    const first = fixture.system.spawn<string>('worker', () => fixture.log)
    await first.stop()
    const second = fixture.system.spawn<string>('worker', () => fixture.log)
    first.tell('for the first')
    second.tell('for the second')
    await settle()
    expect(fixture.lines).toEqual(['for the second'])
    expect(fixture.lost).toEqual(['for the first to /worker: stopped'])
  })
})

describe('a name', () => {
  test('is in use until its actor has stopped', async () => {
    const { system } = new ActorFixture()
    const worker = system.spawn('worker', () => () => {})
    expect(() => system.spawn('worker', () => () => {})).toThrow('actor /worker already exists')
    await worker.stop()
    expect(system.spawn('worker', () => () => {}).path).toBe('/worker')
  })

  test.each(['', 'a/b', 'a b', 'x'.repeat(101)])('is rejected if it would make an invalid path: "%s"', (name) => {
    expect(() => new ActorFixture().system.spawn(name, () => () => {})).toThrow(RangeError)
  })
})

describe('a death watch', () => {
  test('notifies its actor after all messages from the watched actor', async () => {
    const fixture = new ActorFixture()
    fixture.system.spawn<string>(
      'parent',
      ({ self, spawn, watch }) => {
        const child = spawn<string>('child', () => (text) => void self.tell(text))
        watch(child, 'the child has ended')
        for (const text of ['one', 'two', 'three']) child.tell(text)
        void child.stop()
        return async (message) => {
          await fixture.pause(10)
          fixture.log(message)
        }
      },
      { capacity: 1 },
    )
    await fixture.clock.advance(100)
    expect(fixture.lines, 'the order must hold although the mailbox was full').toEqual([
      'one',
      'two',
      'three',
      'the child has ended',
    ])
  })
})

describe('a task', () => {
  test('is cancelled and awaited when its actor stops', async () => {
    const { system, clock, log, lines } = new ActorFixture()
    const worker = system.spawn('worker', ({ run, onStop }) => {
      run('ticks', async (signal) => {
        await sleep(clock, 1_000, signal).finally(() => log('the task ends'))
      })
      onStop(() => log('the actor ends'))
      return () => {}
    })
    await settle()
    await worker.stop()
    expect(lines).toEqual(['the task ends', 'the actor ends'])
  })

  test('that fails makes its actor fail', async () => {
    const { system, clock, failures } = new ActorFixture({ decide: () => 'stop' })
    system.spawn('worker', ({ run }) => {
      run('reader', async () => {
        throw new Error('the file is gone')
      })
      return () => {}
    })
    await clock.advance(100)
    expect(failures.map(({ actor, error, directive }) => `${actor} ${error} ${directive}`)).toEqual([
      '/worker Error: the file is gone stop',
    ])
  })
})

describe('a start', () => {
  test('may be asynchronous, and messages wait for it', async () => {
    const fixture = new ActorFixture()
    const worker = fixture.system.spawn<string>('worker', async () => {
      await fixture.pause(50)
      return fixture.log
    })
    worker.tell('one')
    await fixture.clock.advance(49)
    expect(fixture.lines).toEqual([])
    await fixture.clock.advance(1)
    expect(fixture.lines).toEqual(['one'])
  })

  test('that fails is retried', async () => {
    const { system, clock, log, lines } = new ActorFixture()
    let tries = 0
    const worker = system.spawn<string>('worker', () => {
      tries += 1
      if (tries < 3) throw new Error('the database is down')
      return log
    })
    worker.tell('one')
    await clock.advance(1_000)
    expect([tries, lines]).toEqual([3, ['one']])
  })
})

test('a system stops all its actors, children first', async () => {
  const { system, log, lines } = new ActorFixture()
  system.spawn('shop', ({ spawn, onStop }) => {
    spawn('orders', (context) => {
      context.onStop(() => log('orders'))
      return () => {}
    })
    onStop(() => log('shop'))
    return () => {}
  })
  await settle()
  await system.stop()
  expect(lines).toEqual(['orders', 'shop'])
  expect(() => system.spawn('late', () => () => {})).toThrow('has stopped')
})
