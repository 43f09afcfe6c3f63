/** The part of the lab that its programs and clients use. */
import type { Call } from '#minikv-checks/harness/call'
import type { Command } from '#minikv-checks/harness/reply'
import type { Broken } from '#minikv-checks/harness/story'
import type { Sim } from '#sim/api'
import type { FaultInjector } from '#sim/faults/injector'
import type { World } from '#sim/world.node'

/** `Lab` documents the members. */
export interface RunContext {
  readonly sim: Sim
  readonly world: World
  readonly injector: FaultInjector
  readonly calls: Call[]
  record(broken: Broken): void
  note(text: string, key?: string): void
  until(condition: () => boolean, timeoutMs: number): Promise<boolean>
  begin(client: string, command: Command): (reply?: string) => void
}
