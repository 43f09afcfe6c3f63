/** The run that the replay page shows until the reader opens one of their own. */
import { RuleBroken } from '#message-passing/simulation/invariants'
import { Trace } from '#message-passing/simulation/trace'
import { countToTen, progressAt } from '../../.vitepress/theme/figures/space-time/count-to-ten.ts'
import type { Input } from '../../.vitepress/theme/figures/space-time/setups.ts'

/** Returns the first run that survives a short pause and a short hold, and then fails because a response is lost. */
export async function exampleRun(): Promise<string> {
  for (let seed = 1; ; seed++) {
    const lines = await failureOf(seed, 350)
    if (lines !== undefined) return lines
  }
}

const inputs: readonly Input[] = [
  { atMs: 105, action: { kind: 'pause', host: 'server' } },
  { atMs: 128, action: { kind: 'resume', host: 'server' } },
  { atMs: 205, action: { kind: 'hold', from: 'server', to: 'client' } },
  { atMs: 232, action: { kind: 'release', from: 'server', to: 'client' } },
]

async function failureOf(seed: number, noSoonerMs: number): Promise<string | undefined> {
  const trace = new Trace()
  const simulation = countToTen({ show: 'faults', seed, loss: 0.06 }, inputs, trace)
  simulation.rules.always('no request is counted twice', () => {
    const { told, counted } = progressAt(trace.events(), simulation.nowMs)
    if (counted <= told + 1) return true
    return `the server has counted ${counted}, and the client was told of ${told} and asked for one more`
  })
  const broken = await simulation.run(800).then(
    () => false,
    (error: unknown) => error instanceof RuleBroken,
  )
  if (!broken || simulation.nowMs < noSoonerMs) return undefined
  return trace.toJsonLines({ check: 'a client counts to ten', seed, hosts: ['client', 'server'] })
}
