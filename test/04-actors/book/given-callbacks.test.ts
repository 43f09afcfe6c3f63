/** Tests that an error in a user-supplied callback does not affect other callbacks or actors. */
import { afterEach, describe, expect, test } from 'vitest'
import type { ActorRef } from '#actors/actor-ref'
import { DeadLetters } from '#actors/dead-letters'
import { ActorSystem } from '#actors/system'
import { VirtualClock } from '#message-passing/virtual-clock'
import { settle } from '../../harness/observe.ts'

afterEach(settle)

const fail = (message: string) => {
  throw new Error(message)
}

describe('a watcher', () => {
  test('is notified even if another watcher throws, and that error is reported', async () => {
    const failures: unknown[] = []
    const system = new ActorSystem({ clock: new VirtualClock(), onFailure: ({ error }) => failures.push(error) })
    const worker = system.spawn('worker', () => () => {})
    let notifications = 0
    worker.watch(() => fail('the first watcher failed'))
    worker.watch(() => {
      notifications += 1
    })
    await worker.stop()
    expect(notifications).toBe(1)
    expect(failures.map(String)).toEqual(['Error: the first watcher failed'])
  })
})

test('an actor is still restarted if both `decide` and `onFailure` throw', async () => {
  const clock = new VirtualClock()
  const lines: string[] = []
  const decide = () => fail('decide failed')
  const onFailure = () => fail('onFailure failed')
  const system = new ActorSystem({ clock, onFailure, supervision: { decide } })
  const worker = system.spawn<string>(
    'worker',
    () => (message) => (message === 'bad' ? fail('bad') : lines.push(message)),
  )
  for (const message of ['bad', 'good']) worker.tell(message)
  await clock.advance(1_000)
  expect(lines).toEqual(['good'])
})

describe('an actor whose start has failed', () => {
  /** Returns the log of an actor whose start number `broken` fails with an error that maps to `resume`. */
  async function logOf(broken: number, messages: readonly string[]): Promise<readonly string[]> {
    const clock = new VirtualClock()
    const lines: string[] = []
    const decide = (error: unknown) => (String(error).includes('no database') ? 'resume' : 'restart')
    const system = new ActorSystem({ clock, onFailure: () => {}, supervision: { decide } })
    let lives = 0
    const worker = system.spawn<string>('worker', () => {
      lives += 1
      const life = lives
      if (life === broken) throw new Error('no database')
      return (message) => (message === 'fail' ? fail('broken') : lines.push(`${message} in life ${life}`))
    })
    for (const message of messages) worker.tell(message)
    await clock.advance(60_000)
    return lines
  }

  test('is restarted instead of resumed, and then handles its messages', async () => {
    expect(await logOf(1, ['tea', 'milk'])).toEqual(['tea in life 2', 'milk in life 2'])
  })

  test('does not resume with the state of an earlier incarnation', async () => {
    expect(await logOf(2, ['before', 'fail', 'after'])).toEqual(['before in life 1', 'after in life 3'])
  })

  test('stops if it never starts successfully, and its messages become dead letters', async () => {
    const clock = new VirtualClock()
    const system = new ActorSystem({ clock, onFailure: () => {}, supervision: { decide: () => 'resume' } })
    const worker = system.spawn<string>('worker', () => fail('no database'))
    worker.tell('tea')
    await clock.advance(60_000)
    expect(system.deadLetters.takeAll()).toEqual([{ to: '/worker', message: 'tea', reason: 'stopped' }])
  })
})

describe('a dead letter', () => {
  test('caused by the dead letter callback is counted, but does not trigger the callback again', async () => {
    let log: ActorRef<string> | undefined
    const onDeadLetter = ({ to }: { readonly to: string }) => void log?.tell(`lost: a message to ${to}`)
    const system = new ActorSystem({ clock: new VirtualClock(), onFailure: () => {}, onDeadLetter })
    const lines: string[] = []
    log = system.spawn<string>('log', () => (line) => lines.push(line))
    const worker = system.spawn<string>('worker', () => () => {})
    await worker.stop()
    worker.tell('one')
    await log.stop()
    worker.tell('two')
    expect(lines).toEqual(['lost: a message to /worker'])
    expect(system.deadLetters.count, 'one, two, and the log message about two').toBe(3)
  })

  test('does not throw to the sender if the callback throws', () => {
    const deadLetters = new DeadLetters(() => fail('the callback failed'))
    deadLetters.add('/worker', 'one', 'stopped')
    expect(deadLetters.count).toBe(1)
  })
})
