/** Tests the space-time figures: their runs, their diagrams, and the happened-before relation. */
import { describe, expect, test } from 'vitest'
import { uniform } from '#message-passing/distributions'
import { compareHybrid } from '#message-passing/hybrid-clock'
import { Simulation } from '#message-passing/simulation'
import { Trace, type TraceEvent } from '#message-passing/simulation/trace'
import { withAction } from '../../.vitepress/theme/figures/inputs.ts'
import { clockVerdictOf, verdictOf } from '../../.vitepress/theme/figures/space-time/caption.ts'
import { chain, isLogical, relation, stampsOf } from '../../.vitepress/theme/figures/space-time/causality.ts'
import { progressAt } from '../../.vitepress/theme/figures/space-time/count-to-ten.ts'
import { Diagram, OUTSIDE } from '../../.vitepress/theme/figures/space-time/diagram.ts'
import { sidesOf } from '../../.vitepress/theme/figures/space-time/labels.ts'
import { nameOf, OPENING } from '../../.vitepress/theme/figures/space-time/note-and-fix.ts'
import { PRESETS } from '../../.vitepress/theme/figures/space-time/presets.ts'
import {
  CLOCKS_END_MS,
  FAULTS_END_MS,
  type Input,
  type Setup,
} from '../../.vitepress/theme/figures/space-time/setups.ts'
import { simulate } from '../../.vitepress/theme/figures/space-time/simulate.ts'
import { simulate as simulateClocks } from '../../.vitepress/theme/figures/space-time/simulate-clocks.ts'
import { gateRuns } from '../harness/exhaustive.ts'

async function run(setup: Setup, inputs: readonly Input[] = []): Promise<readonly TraceEvent[]> {
  let events: readonly TraceEvent[] = []
  const [play, endMs] = setup.show === 'clocks' ? [simulateClocks, CLOCKS_END_MS] : [simulate, FAULTS_END_MS]
  await play(setup, inputs, endMs, (all, _, trouble) => {
    expect(trouble).toBeUndefined()
    events = all
    return true
  })
  return events
}

/** Returns the index of the event at which the named message is sent or received. */
function place(events: readonly TraceEvent[], kind: 'send' | 'receive', name: string): number {
  return events.findIndex((event) => event.kind === kind && nameOf(event) === name)
}

const moved = (name: string, latencyMs: number): Setup => ({
  ...OPENING,
  latencyMs: { ...OPENING.latencyMs, [name]: latencyMs },
})

describe('the run of the note and its correction', () => {
  test('delivers every message within the diagram, and is deterministic', async () => {
    const events = await run(OPENING)
    expect(await run(OPENING)).toEqual(events)
    const arrived = events.filter((event) => event.kind === 'receive').map(nameOf)
    expect(arrived.toSorted()).toEqual(Object.keys(OPENING.latencyMs).toSorted())
  })

  test('delivers a message at the time that the reader sets', async () => {
    const events = await run(moved('note, ada to alan', 101))
    expect(events[place(events, 'receive', 'note, ada to alan')]).toMatchObject({ host: 'alan', atMs: 139 })
  })

  test('delays a reply when the message that causes it is delayed', async () => {
    const early = await run(OPENING)
    const late = await run(moved('note, ada to grace', 54))
    const sendingOf = (events: readonly TraceEvent[]) => events[place(events, 'send', 'fix, grace to ada')]?.atMs ?? 0
    expect(sendingOf(late) - sendingOf(early)).toBe(20)
  })
})

describe('the happened-before relation', () => {
  test('follows messages and the order of events on a host', async () => {
    const events = await run(OPENING)
    const diagram = Diagram.of(events)
    const from = place(events, 'send', 'note, ada to grace')
    const to = place(events, 'receive', 'fix, grace to alan')
    const path = chain(diagram, from, to)?.map((index) => events[index]?.kind)
    expect(path).toEqual(['send', 'receive', 'send', 'receive'])
    expect(chain(diagram, to, from)).toBeUndefined()
    expect(relation(stampsOf(events), from, to)).toBe('before')
  })

  test('changes when a message arrives after the event that it used to precede', async () => {
    const name = 'lunch?, alan to ada'
    const question = async (latencyMs: number) => {
      const events = await run(moved(name, latencyMs))
      const diagram = Diagram.of(events)
      const picked = [place(events, 'send', name), place(events, 'send', 'yes, ada to alan')]
      const [one = 0, other = 0] = picked
      return {
        diagram,
        stamps: stampsOf(events),
        picked,
        chain: chain(diagram, one, other) ?? chain(diagram, other, one),
      }
    }
    const before = await question(36)
    expect(verdictOf(before)).toBe(
      '“alan sends ‘lunch?’ to ada” happened before “ada sends ‘yes’ to alan”, via one message.',
    )
    expect(clockVerdictOf(before, 'lamport')).toContain('agree, as they must')
    const apart = await question(120)
    expect(verdictOf(apart)).toContain('are concurrent')
    expect(clockVerdictOf(apart, 'vector')).toContain('each have an entry that is greater')
    expect(clockVerdictOf(apart, 'hybrid')).toContain("can't tell")
  })

  gateRuns().each([3, 30])('agrees with vector clocks, and contradicts no other clock, in %i runs', async (runs) => {
    for (let seed = 1; seed <= runs; seed++) {
      const events = await gossip(seed)
      const diagram = Diagram.of(events)
      const stamps = stampsOf(events)
      for (const [one, a] of stamps) {
        for (const [other, b] of stamps) {
          if (one === other) continue
          const isBefore = relation(stamps, one, other) === 'before'
          expect(chain(diagram, one, other) !== undefined, `seed ${seed}: ${one} and ${other}`).toBe(isBefore)
          if (!isBefore) continue
          expect(a.lamport).toBeLessThan(b.lamport)
          expect(compareHybrid(a.hybrid, b.hybrid)).toBeLessThan(0)
        }
      }
    }
  })
})

/** Simulates four hosts that forward messages at random, with loss, duplication and reordering. */
async function gossip(seed: number): Promise<readonly TraceEvent[]> {
  const trace = new Trace()
  const link = { latencyMs: uniform(1, 30), loss: 0.1, duplication: 0.2 }
  const simulation = new Simulation<number>({ seed, trace, link })
  const names = ['a', 'b', 'c', 'd']
  for (const name of names) {
    simulation.host(name, (host) => {
      const pass = (hops: number) => {
        const to = names.filter((other) => other !== name)[host.random.integer(0, 3)] ?? name
        if (hops > 0) host.send(to, hops - 1)
      }
      host.clock.schedule(host.random.integer(0, 10), () => pass(3))
      host.onMessage((_, hops) => pass(hops))
    })
    simulation.jump(name, simulation.random.integer(-50, 50))
  }
  await simulation.run(200)
  return trace.events().filter((event) => isLogical(event) || event.kind === 'jump' || event.kind === 'lose')
}

describe('a diagram', () => {
  test('tracks a duplicated message, a lost message and a message still in flight', () => {
    const events: TraceEvent[] = [
      { atMs: 1, kind: 'send', host: 'a', to: 'b', id: 1, message: 'x' },
      { atMs: 1, kind: 'send', host: 'a', to: 'b', id: 2, message: 'y' },
      { atMs: 1, kind: 'lose', host: 'a', to: 'b', id: 2, why: 'lost' },
      { atMs: 4, kind: 'receive', host: 'b', from: 'a', id: 1, message: 'x' },
      { atMs: 5, kind: 'send', host: 'b', to: 'a', id: 3, message: 'z' },
      { atMs: 6, kind: 'receive', host: 'b', from: 'a', id: 1, message: 'x' },
    ]
    const ways = Diagram.of(events).passages.map(({ id, sent, end, lost }) => [id, sent, end, lost])
    expect(ways).toEqual([
      [1, 0, 3, undefined],
      [2, 1, 2, 'lost'],
      [3, 4, OUTSIDE, undefined],
      [1, 0, 5, undefined],
    ])
  })

  test('draws a receive whose send was dropped from the trace', () => {
    const [way] = Diagram.of([{ atMs: 4, kind: 'receive', host: 'b', from: 'a', id: 7, message: 'x' }]).passages
    expect(way).toMatchObject({ sent: OUTSIDE, end: 0, from: 0, to: 1 })
  })

  test('ends a pause when its host crashes', () => {
    const { spans } = Diagram.of([
      { atMs: 1, kind: 'pause', host: 'a' },
      { atMs: 2, kind: 'crash', host: 'a' },
      { atMs: 3, kind: 'restart', host: 'a' },
    ])
    expect(spans.map(({ kind, begin, end }) => [kind, begin, end])).toEqual([
      ['paused', 0, 1],
      ['down', 1, 2],
    ])
  })
})

describe('labels', () => {
  test('change sides when they would overlap', () => {
    const at = (along: number, prefer: 1 | -1, lane = 0) => ({ lane, along, prefer, letters: 7 })
    expect(sidesOf([at(0, 1), at(20, 1), at(60, 1), at(30, -1, 1)], 'wide')).toEqual([1, -1, 1, -1])
    expect(sidesOf([at(0, -1), at(10, -1), at(60, -1)], 'narrow')).toEqual([-1, 1, -1])
  })
})

describe('the run that counts to ten', () => {
  const situation = (name: string) => {
    const found = PRESETS.find((each) => each.name === name)
    if (found === undefined) throw new Error(`unknown scenario "${name}`)
    return found
  }
  const endOf = async (name: string) => {
    const { setup, inputs } = situation(name)
    return progressAt(await run(setup, inputs), FAULTS_END_MS)
  }

  test('counts to ten on both sides when no message is lost', async () => {
    expect(await endOf('calm')).toMatchObject({ told: 10, counted: 10 })
  })

  test('overcounts when replies are lost or late', async () => {
    for (const name of ['loss', 'late']) {
      const { told, counted } = await endOf(name)
      expect(told).toBe(10)
      expect(counted).toBeGreaterThan(10)
    }
  })

  test('loses the server’s count in a crash', async () => {
    const { told, counted } = await endOf('crash')
    expect(told).toBe(10)
    expect(counted).toBeLessThan(10)
  })

  test('is unchanged before the time of an added action', async () => {
    const { setup } = situation('loss')
    const inputs = withAction<Input['action']>([], 300, { kind: 'crash', host: 'server' })
    const past = (events: readonly TraceEvent[]) => events.filter((event) => event.atMs < 300)
    expect(past(await run(setup, inputs))).toEqual(past(await run(setup)))
  })

  test('ignores actions that no longer apply', async () => {
    const twice: Input[] = [1, 2].map((n) => ({ atMs: 100 * n, action: { kind: 'crash', host: 'server' } }))
    expect((await run(situation('calm').setup, twice)).filter((event) => event.kind === 'crash')).toHaveLength(1)
  })
})
