/** Tactics against the code that runs after a timeout or a restart, when a node doesn't know what has happened. */
import type { Adversary } from '#challenges/adversary/adversary'
import { DELAY_MS_MAX, type Faults, REBOOT_MS, reboot, serve } from '#challenges/adversary/moves'
import type { Observation } from '#challenges/adversary/observer'

/** One request arrives after its sender has given up or restarted: just before the retry, or after later work. */
export async function delayRequests(adversary: Adversary): Promise<void> {
  const { random, nodes } = adversary
  if (random.chance(0.7)) adversary.silence(nodes) // other work would make the late request fail
  while (adversary.isActive) {
    const host = adversary.pick(nodes)
    adversary.probe(host, 1)
    const sent = await adversary.next((seen) => isInternal(seen, host) && random.chance(seen.isRare ? 0.7 : 0.15), 300)
    if (sent === undefined) continue
    const late = delayOne(adversary, host, sent.to)
    await adversary.sleep(1)
    if (adversary.allows('crash') && random.chance(0.5)) {
      reboot(adversary, [host])
      adversary.probe(host, 1, REBOOT_MS + 1)
    }
    if (random.chance(0.5))
      await adversary.next(({ from, to, type }) => from === host && to === sent.to && type === sent.type, DELAY_MS_MAX)
    else if (await adversary.next(({ from, audience }) => from === host && audience === 'client', DELAY_MS_MAX))
      await serve(adversary, adversary.pick(nodes), random.integer(0, 4), 120)
    adversary.heal(late)
    await adversary.sleep(20)
    await serve(adversary, adversary.pick(nodes), 2, 120)
  }
}

/** One reply is out of date when it arrives: other nodes have moved on, and a new request is waiting for it too. */
export async function delayReplies(adversary: Adversary): Promise<void> {
  const { random, nodes } = adversary
  adversary.silence(nodes)
  while (adversary.isActive) {
    const host = adversary.pick(nodes)
    adversary.probe(host, random.integer(0, 2))
    const sent = await adversary.next((seen) => isInternal(seen, host) && random.chance(0.5), 150)
    if (sent === undefined) continue
    const late = delayOne(adversary, sent.to, host)
    await adversary.sleep(10)
    await serve(adversary, adversary.others(host)[0] ?? host, 3, 250)
    adversary.probe(host, 1)
    await adversary.sleep(adversary.upTo(40))
    adversary.heal(late)
  }
}

/** A node returns with much to catch up on, and then loses some messages, or restarts again. */
export async function disturbRecovery(adversary: Adversary): Promise<void> {
  const { random } = adversary
  await adversary.sleep(adversary.remainingMs / 3)
  while (adversary.isActive) {
    const host = adversary.pick(adversary.nodes)
    const downMs = adversary.pick([REBOOT_MS, 400])
    reboot(adversary, [host], downMs)
    await adversary.sleep(downMs + 1)
    adversary.probe(host, 2)
    await adversary.next((seen) => isInternal(seen, host) && random.chance(0.1), 400)
    if (random.chance(0.2)) reboot(adversary, [host])
    else adversary.inject({ kind: 'loss', probability: 0.3 }, random.integer(10, 100))
    await adversary.sleep(random.integer(200, 800))
  }
}

/** One step of a request takes effect. Then no answer reaches the node in time, for so long that it may give up. */
export async function exhaustRetries(adversary: Adversary): Promise<void> {
  const { random, nodes } = adversary
  if (random.chance(0.7)) adversary.silence(nodes)
  await adversary.sleep(random.integer(1, 600))
  const starve = async (host: string): Promise<void> => {
    while (adversary.isActive) {
      for (let sent = 0; sent < 3; sent++) adversary.probe(host, 1, 8 * sent)
      const sent = await adversary.next((seen) => isInternal(seen, host) && random.chance(0.3), 300)
      const lengthMs = Math.min(adversary.pick([1_500, 2_500, 6_000]), adversary.remainingMs)
      if (sent?.audience === 'service') await slowDown(adversary, host, sent.to, lengthMs)
      else if (sent !== undefined) {
        const kind = adversary.allows('one-way partition') && random.chance(0.6) ? 'one-way partition' : 'partition'
        await adversary.sleep(adversary.upTo(20))
        adversary.inject({ kind, some: adversary.others(host).sort(), others: [host] }, lengthMs)
        await adversary.sleep(lengthMs)
      }
      await adversary.sleep(100)
    }
  }
  await Promise.all(adversary.others().slice(0, 2).map(starve))
}

/** Holds each direction of a link again and again. The requests get through just after the replies, so all are late. */
async function slowDown(adversary: Adversary, host: string, service: string, lengthMs: number): Promise<void> {
  for (let heldMs = 0; heldMs < lengthMs; heldMs += DELAY_MS_MAX) {
    adversary.inject({ kind: 'hold', from: service, to: host }, DELAY_MS_MAX)
    await adversary.sleep(20)
    adversary.inject({ kind: 'hold', from: host, to: service }, DELAY_MS_MAX)
    await adversary.sleep(DELAY_MS_MAX - 19)
  }
}

function isInternal({ from, audience }: Observation, host: string): boolean {
  return from === host && audience !== 'client'
}

function delayOne(adversary: Adversary, from: string, to: string): Faults {
  return [adversary.inject({ kind: 'hold', from, to, isStraggler: true }, DELAY_MS_MAX)]
}
