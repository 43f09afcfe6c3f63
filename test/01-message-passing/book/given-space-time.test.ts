import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { constant } from '#message-passing/distributions'
import type { LinkSettings } from '#message-passing/link'
import { Simulation } from '#message-passing/simulation'
import { drawSpaceTime, type SpaceTimeOptions } from '#message-passing/simulation/space-time'
import { Trace } from '#message-passing/simulation/trace'

type Message = string | { readonly kind: string; readonly term: number }

/** A simulation whose hosts send only the messages that the test schedules. */
class Scene {
  readonly trace = new Trace()
  readonly simulation: Simulation<Message>
  readonly #senders = new Map<string, (to: string, message: Message) => void>()

  constructor(hosts: readonly string[], link: Partial<LinkSettings> = { latencyMs: constant(10) }) {
    this.simulation = new Simulation<Message>({ seed: 1, trace: this.trace, link })
    for (const name of hosts) {
      this.simulation.host(name, (host) => {
        host.onMessage(() => {})
        this.#senders.set(name, (to, message) => host.send(to, message))
      })
    }
  }

  sendAt(atMs: number, from: string, to: string, message: Message): this {
    this.simulation.at(atMs, () => this.#senders.get(from)?.(to, message))
    return this
  }

  async draw(untilMs: number, options: SpaceTimeOptions = {}): Promise<string> {
    await this.simulation.run(untilMs).catch(() => {})
    const drawing = drawSpaceTime(this.trace.events(), options)
    expect(drawing.split('\n').filter((line) => line.length > (options.columns ?? 80))).toEqual([])
    return drawing
  }
}

describe('a space-time diagram shows', () => {
  test('messages in both directions that pass another host, cross and overtake each other', async () => {
    const scene = new Scene(['ann', 'bob', 'cid'])
    const { simulation } = scene
    simulation.at(20, () => simulation.network.link('ann', 'cid').change({ latencyMs: constant(30) }))
    simulation.at(25, () => simulation.network.link('ann', 'cid').change({ latencyMs: constant(5.04) }))
    scene.sendAt(0, 'ann', 'bob', 'hello').sendAt(1, 'bob', 'ann', 'hello yourself')
    scene.sendAt(21, 'ann', 'cid', { kind: 'vote', term: 3 }).sendAt(26, 'ann', 'cid', { kind: 'vote', term: 4 })
    scene.sendAt(27, 'cid', 'ann', 'a message that is much too long for the line that it stands on')
    await expect(await scene.draw(100)).toMatchFileSnapshot('../golden/space-time-messages.txt')
  })

  test('messages that are lost, partitioned, sent to a crashed host, duplicated, held or still in flight', async () => {
    const scene = new Scene(['a', 'b', 'c'])
    const { simulation } = scene
    const { network } = simulation
    simulation.at(10, () => network.link('a', 'b').change({ loss: 1 }))
    scene.sendAt(11, 'a', 'b', 'lost')
    simulation.at(20, () => network.partition(['b'], ['a', 'c']))
    scene.sendAt(21, 'b', 'a', 'cut off')
    simulation.at(30, () => network.repair())
    simulation.at(31, () => simulation.crash('c'))
    scene.sendAt(32, 'a', 'c', 'anybody there?').sendAt(33, 'b', 'c', 'hello?')
    simulation.at(50, () => simulation.restart('c'))
    simulation.at(51, () => network.link('c', 'b').change({ duplication: 1 }))
    scene.sendAt(52, 'c', 'b', 'twice')
    simulation.at(70, () => network.hold('c', 'a'))
    scene.sendAt(71, 'c', 'a', 'held')
    simulation.at(90, () => network.release('c', 'a'))
    simulation.at(91, () => network.partitionOneWay(['a'], ['b']))
    scene.sendAt(95, 'b', 'c', 'not yet')
    await expect(await scene.draw(100)).toMatchFileSnapshot('../golden/space-time-losses.txt')
  })

  test('host faults, notes and a violated invariant', async () => {
    const scene = new Scene(['a', 'b'])
    const { simulation } = scene
    simulation.host('c', async (host) => {
      await sleep(host.clock, 5)
      host.note('a word to the left, where there is room for it')
      host.state({ role: 'is not drawn' })
    })
    simulation.at(10, () => simulation.pause('a'))
    scene.sendAt(11, 'b', 'a', 'wake up')
    simulation.at(40, () => simulation.resume('a'))
    simulation.at(50, () => simulation.drift('b', 1.05))
    simulation.at(51, () => simulation.jump('b', -300))
    simulation.at(60, () => simulation.crash('b'))
    simulation.at(70, () => simulation.restart('b'))
    simulation.rules.never('no run takes 80 ms', () => simulation.nowMs >= 80)
    await expect(await scene.draw(100)).toMatchFileSnapshot('../golden/space-time-faults.txt')
  })
})

describe('a partial diagram', () => {
  const scene = () => {
    const chosen = new Scene(['a', 'b', 'c'])
    for (const n of [0, 20, 40]) chosen.sendAt(n, 'a', 'b', `to b ${n}`).sendAt(n + 5, 'c', 'a', `to a ${n}`)
    return chosen
  }

  test('shows the selected hosts in the given order, and names other hosts in its labels', async () => {
    await expect(await scene().draw(100, { hosts: ['b', 'a'], columns: 40 })).toMatchFileSnapshot(
      '../golden/space-time-some.txt',
    )
  })

  test('shows the last rows, including arrivals of messages sent before them', async () => {
    await expect(await scene().draw(100, { rowsMax: 5, columns: 60 })).toMatchFileSnapshot(
      '../golden/space-time-last.txt',
    )
  })

  test('shows which hosts were already down or paused at its first row', async () => {
    const chosen = scene()
    chosen.simulation.at(1, () => chosen.simulation.crash('c'))
    chosen.simulation.at(2, () => chosen.simulation.pause('b'))
    const drawing = await chosen.draw(30, { rowsMax: 1, columns: 60 })
    expect(drawing.split('\n')[1]).toBe('      20  ●─ to b 20 ───┐ ░')
  })

  test('has only a header for an empty trace', () => {
    expect(drawSpaceTime([], { hosts: ['a'] })).toBe('      ms  a\n')
    expect(drawSpaceTime([])).toBe('      ms\n')
  })
})

test('too many hosts for the width are rejected with an error that suggests a fix', () => {
  const hosts = Array.from({ length: 9 }, (_, index) => `n${index}`)
  expect(() => drawSpaceTime([], { hosts })).toThrow(
    "9 hosts don't fit into 80 columns: select fewer with the hosts option",
  )
})
