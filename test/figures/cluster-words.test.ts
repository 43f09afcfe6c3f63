/** Tests the cluster figure's captions, text alternative and links. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { captionOf, descriptionOf, latestOf } from '../../.vitepress/theme/figures/cluster/caption.ts'
import { MISTAKES } from '../../.vitepress/theme/figures/cluster/mistakes.ts'
import { PRESETS } from '../../.vitepress/theme/figures/cluster/presets.ts'
import type { ClusterSnapshot, Flight } from '../../.vitepress/theme/figures/cluster/scene.ts'
import { type Action, LOSS_PERCENT_MAX, RUN_MS, serverNames } from '../../.vitepress/theme/figures/cluster/setups.ts'
import {
  LINK_CHARS_MAX,
  readLink,
  SEED_MAX,
  type UrlState,
  writeLink,
} from '../../.vitepress/theme/figures/cluster/url-state.ts'
import { checkProperty } from '../harness/property.ts'

describe('the description of the latest action', () => {
  const inputs = [
    { atMs: 700, action: { kind: 'partition', servers: ['a', 'b'] } },
    { atMs: 900, action: { kind: 'repair' } },
    { atMs: 900, action: { kind: 'campaign', server: 'c' } },
    { atMs: 950, action: { kind: 'command' } },
  ] as const

  test.each([
    [699, ''],
    [700, 'At 700 ms: a and b are cut off.'],
    [949, 'At 900 ms: the partition heals and c starts an election.'],
    [950, 'At 950 ms: the leader receives a command.'],
  ])('at %d ms', (nowMs, text) => {
    expect(latestOf(inputs, nowMs)).toBe(text)
  })
})

describe('the caption', () => {
  const server = {
    id: 'a',
    condition: 'up',
    role: 'follower',
    term: 2,
    votedFor: undefined,
    terms: [1],
    firstIndex: 1,
    commitIndex: 1,
    waitLeft: 1,
  } as const
  const scene = (...changes: readonly object[]): ClusterSnapshot => {
    const servers = ['a', 'b', 'c'].map((id, n) => ({ ...server, id, ...changes[n] }))
    return { atMs: 0, servers, flights: [], cuts: [], broken: undefined }
  }
  const down = { condition: 'down' }
  const leader = { role: 'leader', votedFor: 'a' }

  test.each<readonly [string, ClusterSnapshot]>([
    ['There is no leader. The first server to time out will start an election.', scene()],
    ['b is a candidate in term 2, and has only its own vote.', scene({}, { role: 'candidate', votedFor: 'b' })],
    [
      'b is a candidate in term 2, and has 2 of 3 votes.',
      scene({ votedFor: 'b' }, { role: 'candidate', votedFor: 'b' }),
    ],
    [
      'a, b and c are candidates in term 2. Of 3 votes, a has 1, b has 1 and c has 1: the vote is split.',
      scene(...['a', 'b', 'c'].map((votedFor) => ({ role: 'candidate', votedFor }))),
    ],
    ['a leads term 2. All logs match, and the only entry is committed.', scene(leader)],
    ['a leads term 2. The running servers’ logs match, and the only entry is committed.', scene(leader, {}, down)],
    ['a leads term 2. Its entry 2 is on 1 of 3 servers, and not committed yet.', scene({ ...leader, terms: [1, 2] })],
    [
      'a leads term 2. Its entry 2 is on 2 of 3 servers, but a is still waiting for replies.',
      scene({ ...leader, terms: [1, 2] }, { terms: [1, 2] }),
    ],
    [
      'a leads term 2. Its entry 1, from term 1, is on 3 of 3 servers, but still not committed.',
      scene({ ...leader, terms: [1, 2], commitIndex: 0 }),
    ],
    [
      'a leads term 2. The log of b still has conflicting entries.',
      scene({ ...leader, terms: [1, 2], commitIndex: 2 }, { terms: [1, 1] }),
    ],
    [
      'a leads term 2. b and c are still missing some of its entries.',
      scene({ ...leader, terms: [1, 2], commitIndex: 2 }),
    ],
    ['a leads term 2. It has committed entry 1, and will notify the followers.', scene(leader, { commitIndex: 0 })],
    ['b still believes that it leads term 2, while a leads term 4.', scene({ ...leader, term: 4 }, { role: 'leader' })],
    [
      'a leads term 2. Its entry 2, a configuration, is on 1 of 3 servers, and not committed yet.',
      scene({ ...leader, terms: [1, 2], lists: [2] }),
    ],
    [
      'b still believes that it leads term 2, while a leads term 4. The new configuration, b’s entry 2, is not committed.',
      scene({ ...leader, term: 4 }, { role: 'leader', terms: [1, 2], lists: [2] }),
    ],
    ['a leads term 2, but can’t commit: only 1 of 3 servers is up.', scene(leader, down, down)],
    ['Only 1 of 3 servers is up: no leader can be elected.', scene({}, down, down)],
    ['All servers are down. The state on their disks survives.', scene(down, down, down)],
    [
      'Invariant violated: one leader a term. Observed: there were two.',
      { ...scene(), broken: { atMs: 0, rule: 'one leader a term', seen: 'there were two' } },
    ],
  ])('%s', (sentence, shown) => {
    expect(captionOf(shown)).toBe(sentence)
  })

  test('has a text alternative that covers every part of the picture', () => {
    const flight: Flight = {
      id: 1,
      message: 1,
      from: 'a',
      to: 'b',
      kind: 'vote',
      entries: 0,
      isYes: true,
      term: 2,
      share: 0.2,
      isLost: true,
    }
    const shown = {
      ...scene({ ...leader, terms: [1, 2], firstIndex: 9, commitIndex: 9 }, down),
      flights: [flight],
      cuts: [{ from: 'a', to: 'b' }],
    }
    expect(descriptionOf(shown)).toBe(
      'a: leader, term 2, voted for itself, a log with 8 entries and then terms 1 2, committed up to 9. ' +
        'b: down, term 2, no vote cast, a log with terms 1, committed up to 1. ' +
        'c: follower, term 2, no vote cast, a log with terms 1, committed up to 1. ' +
        '1 message is in flight, 1 of which is lost. The link from a to b is cut.',
    )
  })
})

describe('a link', () => {
  const saved = fc.integer({ min: 3, max: 7 }).chain((servers): fc.Arbitrary<UrlState> => {
    const name = fc.constantFrom(...serverNames(servers))
    const action: fc.Arbitrary<Action> = fc.oneof(
      fc.record({
        kind: fc.constantFrom('crash' as const, 'restart' as const, 'campaign' as const, 'command' as const),
        server: name,
      }),
      fc.record({ kind: fc.constantFrom('repair' as const, 'command' as const) }),
      fc.record({
        kind: fc.constantFrom('partition' as const, 'members' as const),
        servers: fc.uniqueArray(name, { minLength: 1 }),
      }),
      fc
        .tuple(fc.uniqueArray(name, { minLength: 2, maxLength: 2 }), fc.nat(99_999))
        .map(([[from = 'a', to = 'b'], message]) => ({ kind: 'lose' as const, from, to, message })),
    )
    const moment = fc.integer({ min: 0, max: RUN_MS })
    return fc.record({
      setup: fc.record({
        seed: fc.nat(SEED_MAX),
        servers: fc.constant(servers),
        lossPercent: fc.nat(LOSS_PERCENT_MAX),
        mistake: fc.constantFrom(undefined, ...MISTAKES.map(({ id }) => id)),
      }),
      inputs: fc
        .array(fc.record({ atMs: moment, action }), { maxLength: 12 })
        .map((inputs) => inputs.toSorted((a, b) => a.atMs - b.atMs)),
      atMs: moment,
    })
  })

  test('round-trips, and needs no URL escaping', () =>
    checkProperty(saved, 300, async (example, story) => {
      const link = writeLink(example)
      story.record(link)
      expect(link).toMatch(/^[a-z0-9.-]+$/)
      expect(readLink(link)).toEqual({ ok: true, saved: example })
    }))

  test('is human-readable', () => {
    const { setup, inputs } = PRESETS.find(({ name }) => name === 'stale-leader') ?? { setup: undefined, inputs: [] }
    if (setup === undefined) throw new Error('the preset stale-leader is missing')
    expect(writeLink({ setup: { ...setup, lossPercent: 5, mistake: 'any-log' }, inputs, atMs: 1_234.4 })).toBe(
      '5-servers.seed-5.loss-5.mistake-any-log.at-1234.500-command.700-cut-ab.800-command-a.1200-command.1700-repair',
    )
  })

  test.each([
    ['', 'it must start with the number of servers, got “”'],
    ['hello', 'it must start with the number of servers, got “hello”'],
    ['9-servers.seed-1', 'servers must be an integer from 3 to 7, got “9”'],
    ['3-servers', 'it has no seed'],
    ['3-servers.seed-1.seed-2', 'it specifies seed twice'],
    ['3-servers.seed-x', 'seed must be an integer from 0 to 999999999, got “x”'],
    ['3-servers.seed-1.loss-90', 'loss must be an integer from 0 to 40, got “90”'],
    ['3-servers.seed-1.at-99999', `at must be an integer from 0 to ${RUN_MS}, got “99999”`],
    ['3-servers.seed-1.mistake-none', 'it names the unknown mistake “none”'],
    ['3-servers.seed-1.100-explode-a', '“100-explode-a” is not a valid action'],
    ['3-servers.seed-1.100-crash', '“100-crash” is not a valid action'],
    ['3-servers.seed-1.100-cut-aa', '“100-cut-aa” is not a valid action'],
    ['3-servers.seed-1.100-lose-ab', '“100-lose-ab” is not a valid action'],
    ['3-servers.seed-1.100-lose-aa-5', '“100-lose-aa-5” is not a valid action'],
    ['3-servers.seed-1.100-crash-a-5', '“100-crash-a-5” is not a valid action'],
    ['3-servers.seed-1.100-crash-d', '“100-crash-d” names the unknown server d; the servers are a, b, c'],
    ['3-servers.seed-1.200-repair.100-repair', '“100-repair” is out of chronological order'],
    ['3-servers.seed-1.20000-repair', `the time of “20000-repair” must be an integer from 0 to ${RUN_MS}, got “20000”`],
    ['3-servers.seed-1.<b>', '“<b>” is not a valid parameter'],
    [`3-servers.${'x'.repeat(50)}`, `“${'x'.repeat(30)}…” is not a valid parameter`],
  ])('“%s” is rejected with a message', (text, problem) => {
    expect(readLink(text)).toEqual({ ok: false, sentence: `This link can't be opened: ${problem}.` })
  })

  test('that is too long is rejected', () => {
    const problem = `it is longer than ${LINK_CHARS_MAX} characters`
    expect(readLink('x'.repeat(LINK_CHARS_MAX + 1))).toMatchObject({ sentence: expect.stringContaining(problem) })
  })

  test('with arbitrary text is either parsed or rejected', () => {
    const garbled = fc.tuple(saved, fc.nat(60), fc.string()).map(([example, at, text]) => {
      const link = writeLink(example)
      return link.slice(0, at) + text + link.slice(at + text.length)
    })
    return checkProperty(fc.oneof(fc.string(), garbled), 500, async (text, story) => {
      story.record(JSON.stringify(text))
      const read = readLink(text)
      if (read.ok) expect(readLink(writeLink(read.saved))).toEqual(read)
      else expect(read.sentence).toMatch(/^This link can't be opened: .+\.$/s)
    })
  })
})
