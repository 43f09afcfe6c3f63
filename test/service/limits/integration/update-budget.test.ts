/** What one log entry may cost, in a simulated cluster with a value type that knows nothing about budgets. */
import { expect, test } from 'vitest'
import type { Step, Update, Write } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import { moveSteps } from '#key-value-service/store/move'
import type { ValueType } from '#key-value-service/store/value-type'
import type { Clock } from '#message-passing/clock'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { gateRuns } from '../../../harness/exhaustive.ts'
import { ConfiguredCluster, NODES } from '../../configured-cluster.ts'

/** The version that release 0.1.0 announces. */
const OLD = 9
const NOT_KEPT = { kind: 'refused', reason: 'answer not kept' }

/** A counter. A change adds 1, and both changes and queries return as many KiB as their two bytes multiply to. */
function counterType(onLook: () => void = () => {}): ValueType<number> {
  const answerTo = ([one = 0, other = 0]: Uint8Array) =>
    ({ kind: 'value', value: new Uint8Array(1_024 * one * other) }) as const
  return {
    change: (count = 0, change) => ({ answer: answerTo(change), value: count + 1, isOther: true }),
    look(_, question) {
      onLook()
      return answerTo(question)
    },
    summary: (count) => fromText(String(count)),
    capture: (count) => Array.from({ length: count }, () => Uint8Array.of(0, 0)),
  }
}

const key = fromText('n')
const look = (kib: number): Step => ({
  kind: 'look',
  keys: [key],
  type: 'counter',
  question: Uint8Array.of(kib / 32, 32),
})
const count = (kib: number) => ({ kind: 'other', key, type: 'counter', change: Uint8Array.of(kib / 32, 32) }) as const
const transaction = (...steps: Step[]): Write => ({ kind: 'transaction', guards: [], steps, otherwise: [] })
const times = <T>(length: number, item: T): T[] => Array.from({ length }, () => item)
const inSession = (session: number, serial: number, write: Write, firstOpen = 1): Update => ({
  kind: 'inSession',
  session,
  serial,
  firstOpen,
  write,
})

/** The kind of each step's result, or the reason for its refusal. */
function resultsOf(outcome: Outcome | undefined): readonly string[] {
  if (outcome?.kind !== 'transaction') return expect.fail(`expected a transaction, got ${JSON.stringify(outcome)}`)
  return outcome.answers.map((each) => (each.kind === 'refused' ? each.reason : each.kind))
}

/** Starts a cluster in which node c announces `version`, and counts the queries that each node runs. */
async function start(version?: number) {
  const looks = { a: 0, b: 0, c: 0 }
  const cluster = await ConfiguredCluster.start(
    NODES.map((id) => ({
      types: { counter: counterType(() => (looks[id] += 1)) },
      ...(id === 'c' && version !== undefined && { version }),
    })),
  )
  await cluster.update(count(0))
  const counts = async () => {
    const found: string[] = []
    for (const id of NODES) {
      const outcome = await cluster.read({ kind: 'entry', key }, id)
      found.push(outcome?.kind === 'entry' ? new TextDecoder().decode(outcome.entry?.value) : 'failed')
    }
    return found
  }
  return { cluster, looks, counts }
}

gateRuns().describe.each([undefined, OLD])(
  'the queries of a transaction, if one node announces version %s',
  (version) => {
    test('run only on the node that owes the reply, and not in a replay', async () => {
      const { cluster, looks, counts } = await start(version)
      expect(resultsOf(await cluster.update(transaction(look(32), count(0), look(32)), 'b'))).toEqual(times(3, 'value'))
      await cluster.restart('b')
      expect(looks).toEqual({ a: 0, b: 2, c: 0 })
      expect(await counts()).toEqual(times(3, '2'))
    })

    test('stop when their results are too large, and the changes still take effect', async () => {
      const { cluster, looks, counts } = await start(version)
      const results = resultsOf(await cluster.update(transaction(...times(100, look(4_096)), count(0))))
      expect(results).toEqual([...times(7, 'value'), ...times(93, 'reply too large'), 'value'])
      expect(looks.a).toBe(7)
      expect(await counts()).toEqual(times(3, '2'))
    })

    test('leave the same saved response on every node', { tags: 'exhaustive' }, async () => {
      const { cluster } = await start(version)
      const opened = await cluster.update({ kind: 'openSession' })
      const session = opened?.kind === 'number' ? Number(opened.number) : 0
      const writes = [
        transaction(look(32)),
        transaction(look(32), look(32), look(0)),
        transaction(...times(20, look(4_096))),
      ]
      for (const [at, write] of writes.entries()) {
        const first = await cluster.update(inSession(session, at + 1, write))
        expect(resultsOf(first)[0]).toBe('value')
        for (const id of NODES)
          expect(await cluster.update(inSession(session, at + 1, write), id), id).toEqual(at === 0 ? first : NOT_KEPT)
      }
    })
  },
)

test('every replica refuses the same costly changes, but only after the last node is upgraded', async () => {
  const { cluster, counts } = await start(OLD)
  const costly = transaction(...times(5, count(1_024)))
  expect(resultsOf(await cluster.update(costly))).toEqual(times(5, 'value'))
  await cluster.restart('c', { types: { counter: counterType() } })
  await cluster.update({ kind: 'nothing' })
  expect(resultsOf(await cluster.update(costly))).toEqual([...times(2, 'value'), ...times(3, 'too much work')])
  await cluster.restart('b') // replays both entries, each by the rules of its version
  expect(await counts()).toEqual(times(3, '8'))
})

test('costly updates that share an entry are applied in order, in separate turns', { tags: 'exhaustive' }, async () => {
  const { cluster, counts } = await start()
  const { adapt } = cluster.service
  let clock: Clock | undefined
  cluster.service.adapt = (options) => {
    clock = options.clock
    return adapt(options)
  }
  await cluster.restart('a')
  const order: (number | 'turn')[] = []
  for (let at = 0; at < 3; at++)
    cluster.node('a').update(count(1_024), () => {
      order.push(at)
      clock?.schedule(0, () => order.push('turn'))
    })
  await cluster.pass()
  expect(order.filter((each) => each !== 'turn')).toEqual([0, 1, 2])
  expect(order.indexOf('turn')).toBeLessThan(order.indexOf(2))
  expect(await counts()).toEqual(times(3, '4'))
})

test('a move waits for the last node of the older release', async () => {
  const { cluster } = await start(OLD)
  expect(await cluster.update(transaction(...moveSteps(key, fromText('m'))))).toMatchObject({
    kind: 'not done',
    reason: expect.stringContaining('c runs an older release'),
  })
})
