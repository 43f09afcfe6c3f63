import { describe, expect, test } from 'vitest'
import type { Answer, Change, Precondition, Step, Update, Write } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import type { Committed, Plan, ReadSet } from '#production/etcd/read-set'
import { answerAt, outcomesOf, plan } from '#production/etcd-plan'
import { formatValue, fromText, inText } from '../07-key-value-service/fixtures/store-bytes.ts'
import { Steps, showOnFailure } from '../harness/input.ts'
import { EtcdModel } from './fixtures/etcd-model.ts'
import { ask, readForUpdates } from './fixtures/stepped-gateway.ts'

const a = fromText('a')
const b = fromText('b')
const c = fromText('c')

/** Returns a read set at revision 10. A key whose value is `undefined` was read, but does not exist. */
function found(values: Readonly<Record<string, string | undefined>>, expiresAtMs?: number): ReadSet {
  const entries = Object.entries(values).flatMap(([key, value], at) =>
    value === undefined
      ? []
      : [
          {
            key: fromText(key),
            value: fromText(value),
            created: 2,
            modified: 5 + at,
            ...(expiresAtMs && { expiresAtMs }),
          },
        ],
  )
  return { revision: 10, keys: Object.keys(values).map(fromText), entries, sessions: [], lastSession: 0 }
}

const set = (key: Uint8Array, value: string, condition?: Precondition): Change => ({
  kind: 'set',
  key,
  value: fromText(value),
  ...(condition && { condition }),
})
const add = (key: Uint8Array, by = 1n): Change => ({ kind: 'increment', key, by })
const claim = (key: Uint8Array, value: string) => set(key, value, { kind: 'absent' })
const transaction = (...steps: readonly Step[]): Write => ({
  kind: 'transaction',
  guards: [],
  steps,
  otherwise: [],
})

/** Returns a transaction that runs the steps from its `otherwise` branch, provided that c does not exist. */
const otherwise = (...steps: readonly Step[]): Write => ({
  kind: 'transaction',
  guards: [{ key: c, condition: { kind: 'present' } }],
  steps: [],
  otherwise: steps,
})
const batch = (...steps: readonly Step[]): Write => ({
  kind: 'batch',
  guards: [],
  transactions: [{ guards: [], steps, otherwise: [] }],
})

/** Formats up to four updates, one on each line. */
function formatUpdates(updates: readonly Update[]): string {
  const more = updates.length > 4 ? [`and ${updates.length - 4} more`] : []
  return [...updates.slice(0, 4).map(formatValue), ...more].map((line) => `\n     ${line}`).join('')
}

/** Calls `plan`, and shows its arguments if the check fails. */
function planFor(updates: readonly Update[], read: ReadSet, nowMs: number): Plan {
  showOnFailure(
    () => `Input: at ${nowMs} ms, the entries ${formatValue(read.entries)} and the updates:${formatUpdates(updates)}`,
  )
  return plan(updates, read, nowMs)
}

/** Returns an empty etcd, and functions that run updates on it. A failed check shows those updates. */
function newEtcd() {
  const [etcd, steps] = [new EtcdModel(), new Steps(() => 'On an empty etcd:')]
  /** `between` are the updates that another node commits between this node's read and its commit. */
  const send = (updates: readonly Update[], between?: readonly Update[]) => {
    steps.add(() => `a node sends:${formatUpdates(updates)}`)
    if (between === undefined) return ask(etcd, updates)
    steps.add(() => `between its read and its commit, another node sends:${formatUpdates(between)}`)
    return ask(etcd, updates, { meanwhile: () => ask(etcd, between) })
  }
  const read = (updates: readonly Update[]) => {
    steps.add(() => `a node reads, and later tries once to commit:${formatUpdates(updates)}`)
    return readForUpdates(etcd, updates)
  }
  return { etcd, send, read }
}

/** Returns a key's value in etcd. */
function valueIn(etcd: EtcdModel, key: Uint8Array): string | undefined {
  const entry = etcd.entries.get(`k/${inText(key)}`)
  return entry && inText(entry.value)
}

/** Returns the revision in a transaction's response. */
function revisionIn(outcome: Outcome | undefined): number {
  if (outcome?.kind !== 'transaction') throw new Error(`expected a transaction result, got ${outcome?.kind}`)
  return outcome.revision
}

describe('a plan', () => {
  test('contains the store’s responses', () => {
    const { answers } = planFor([add(a), transaction({ kind: 'get', key: b })], found({ a: '6', b: 'text' }), 0)
    expect(answers, 'the responses').toMatchObject([
      { kind: 'number', number: 7n },
      { kind: 'transaction', answers: [{ kind: 'value', value: fromText('text') }] },
    ])
  })

  test('writes the keys that the updates change, and not those that they only read', () => {
    const updates: Update[] = [add(a), { kind: 'delete', keys: [b] }, transaction({ kind: 'get', key: c })]
    const { puts, deletes } = planFor(updates, found({ a: '6', b: 'text', c: 'text' }), 0)
    expect(
      puts.map(({ key, value }) => `${inText(key)} = ${inText(value)}`),
      '`puts`',
    ).toEqual(['a = 7'])
    expect(deletes.map(inText), '`deletes`').toEqual(['b'])
  })

  test('keeps a key’s expiration time', () => {
    const [put] = planFor([add(a)], found({ a: '6' }, 5_000), 1_000).puts
    expect(put?.expiresAtMs, 'an increment must not remove the TTL').toBe(5_000)
  })

  test('compares the revision of every key that was read', () => {
    const { compare } = planFor([transaction({ kind: 'get', key: a }, set(b, 'x'))], found({ a: '6', b: 'text' }), 0)
    const rule = '`compare` (a response may depend on a key that is not written)'
    expect(new Map(compare.map(({ key, revision }) => [inText(key), revision])), rule).toEqual(
      new Map([
        ['a', 5],
        ['b', 6],
      ]),
    )
  })

  test('compares the stored revision of a key that has expired', () => {
    const { compare } = planFor([add(a)], found({ a: '6' }, 500), 1_000)
    const rule = '`compare` must have the revision that was read, because etcd still stores the expired key'
    expect(
      compare.map(({ key, revision }) => `${inText(key)} at ${revision}`),
      rule,
    ).toEqual(['a at 5'])
  })

  test('does not modify the read set', () => {
    const own = found({ a: '6' })
    expect(planFor([add(a)], own, 0), 'two plans for the same read set must be equal').toEqual(
      planFor([add(a)], own, 0),
    )
  })
})

describe('when two nodes write concurrently', () => {
  test('the second increment builds on the first', () => {
    const { etcd, send } = newEtcd()
    send([set(a, '5')])
    expect(send([add(a)], [add(a)]), 'the response').toEqual([{ kind: 'number', number: 7n }])
    expect(valueIn(etcd, a), 'the value of a').toBe('7')
  })

  test('only one creates a missing key', () => {
    const { etcd, send } = newEtcd()
    const response = send([claim(a, 'ada')], [claim(a, 'ben')])
    expect(response, 'ben created the key first').toEqual([{ kind: 'absent' }])
    expect(valueIn(etcd, a), 'the value of a').toBe('ben')
  })

  test('there is no conflict if they write different keys', () => {
    const { send, read } = newEtcd()
    const commit = read([add(a)])
    send([add(b)])
    expect(commit(0).outcomes, 'no compared key has changed').toEqual([{ kind: 'number', number: 1n }])
  })

  test('an unconditional set needs no read and no comparison', () => {
    const { etcd, send, read } = newEtcd()
    send([set(a, 'old')])
    const commit = read([set(a, 'new')])
    expect(commit(0).outcomes, 'the key was not read, so its revision must not be compared').toEqual([{ kind: 'done' }])
    expect(valueIn(etcd, a), 'the value of a').toBe('new')
  })
})

describe('batched updates', () => {
  test('share a transaction if their keys differ', () => {
    const keys = Array.from({ length: 50 }, (_, at) => fromText(`key ${at}`))
    const { answers } = planFor(
      keys.map((key) => add(key)),
      { ...found({}), keys },
      0,
    )
    expect(answers.length, '50 independent updates must fit in one transaction').toBe(50)
  })

  test('share a transaction if they only read the same key', () => {
    const looks = Array.from({ length: 50 }, () => transaction({ kind: 'get', key: a }))
    expect(planFor(looks, found({ a: '6' }), 0).answers.length, 'the number of updates in the plan').toBe(50)
  })

  test('take effect in order, once each', () => {
    const { etcd, send } = newEtcd()
    const append = (value: string): Change => ({ kind: 'append', key: a, value: fromText(value) })
    const response = send([append('x'), append('y'), add(b), append('z')])
    const rule = 'each client must get the response to its own update'
    expect(response, rule).toEqual([1, 2, 1n, 3].map((number) => ({ kind: 'number', number })))
    expect(valueIn(etcd, a), 'the value of a').toBe('xyz')
  })

  test('never give two changes of one key the same revision', () => {
    const { etcd, send } = newEtcd()
    const [ada] = send([transaction(set(a, 'ada')), transaction(set(a, 'ben'))])
    const condition = { kind: 'unchanged', revision: revisionIn(ada) } as const
    const rule = 'if ben’s change has the same revision as ada’s, her conditional write silently overwrites it'
    expect(send([set(a, 'ada again', condition)]), rule).toEqual([{ kind: 'absent' }])
    expect(valueIn(etcd, a), 'the value of a').toBe('ben')
  })
})

describe('an update that changes a key which an earlier update read', () => {
  const rule =
    'ada reads a at revision 11 and watches from there, so she would miss ben’s change if it got revision 11 too'

  test('waits for the next transaction', () => {
    const forms = [transaction, otherwise, batch]
    const looks = forms.map((form) => form({ kind: 'get', key: a }, set(b, '1')))
    const changes = [set(a, 'ben'), ...forms.map((form) => form(set(a, 'ben')))]
    for (const look of looks) {
      for (const change of changes)
        expect(planFor([look, change], found({ a: 'old', c: undefined }), 0).answers.length, rule).toBe(1)
    }
  })

  test('also waits if the earlier update changed nothing itself', () => {
    const updates = [set(c, '1'), transaction({ kind: 'get', key: a }), set(a, 'ben')]
    expect(planFor(updates, found({ a: 'old' }), 0).answers.length, rule).toBeLessThan(3)
  })
})

describe('a response contains', () => {
  const response = (revision: number): Answer => ({
    kind: 'transaction',
    isHeld: true,
    answers: [{ kind: 'revisions', revisions: [0, 7, revision] }],
    revision,
  })

  test('the revision that etcd assigned, even if other nodes wrote in between', () => {
    expect(
      answerAt(response(11), 10, 25),
      'a response with the revisions 0, 7 and 11, planned at 10 and committed at 25',
    ).toEqual(response(25))
  })

  test('the revisions of earlier changes, unchanged', () => {
    expect(
      answerAt(response(10), 10, 25),
      'a response with the revisions 0, 7 and 10, planned at 10 and committed at 25',
    ).toEqual(response(10))
  })

  test('a revision that a later conditional write matches', () => {
    const { send } = newEtcd()
    const [first] = send([transaction(set(a, '1'), { kind: 'get', key: b })], [set(c, 'x')])
    const condition = { kind: 'unchanged', revision: revisionIn(first) } as const
    expect(send([set(a, '2', condition)]), 'the last write uses the revision from the first response').toEqual([
      { kind: 'done' },
    ])
  })

  test('the original revision when a session command is retried on any node', () => {
    const { etcd, send } = newEtcd()
    const [opened] = send([{ kind: 'openSession' }])
    const session = opened?.kind === 'number' ? Number(opened.number) : 0
    const command: Update = { kind: 'inSession', session, serial: 1, firstOpen: 1, write: transaction(add(a)) }
    const [first] = send([command])
    send([set(b, 'x')])
    const rule = 'the retry changed nothing, so it must return the stored revision'
    expect(send([command]), rule).toEqual([first])
    expect(send([command]), 'a second retry').toEqual([first])
    expect(valueIn(etcd, a), 'the command must take effect once').toBe('1')
  })
})

describe('after a transaction', () => {
  const answers: readonly Answer[] = [
    { kind: 'number', number: 7n },
    { kind: 'transaction', isHeld: true, answers: [{ kind: 'done' }], revision: 11 },
  ]
  const planned: Plan = { answers, compare: [], puts: [], deletes: [], sessions: [] }
  const outcomesAfter = (committed: Committed) => {
    showOnFailure(
      () =>
        `Input: the responses ${formatValue(answers)} were planned at 10, and etcd reports ${formatValue(committed)}`,
    )
    return outcomesOf(planned, 10, committed)
  }

  test('that committed, each client gets its response', () => {
    const [first, second] = answers
    expect(outcomesAfter({ kind: 'done', revision: 25 }), 'the outcomes').toEqual([first, { ...second, revision: 25 }])
  })

  test('whose comparisons failed, the updates are planned again', () => {
    const rule = 'nothing was written, so retrying is safe'
    expect(outcomesAfter({ kind: 'conflict' }), rule).toBe('plan again')
  })

  test('that etcd rejected, each client gets `not done`', () => {
    const refusal = { kind: 'not done', reason: 'no space' } as const
    expect(outcomesAfter(refusal), 'the outcomes').toEqual([refusal, refusal])
  })

  test('without a response, each client gets `perhaps done`, and nothing is retried', () => {
    const silence = { kind: 'perhaps done', reason: 'no answer in time' } as const
    const rule = 'the transaction may have committed, so a retry could apply an increment twice'
    expect(outcomesAfter(silence), rule).toEqual([silence, silence])
  })
})
