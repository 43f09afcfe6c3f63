/** Connects the steps of a node's shutdown to its servers and its backend. */
import type { PeerClient } from '#key-value-service/http/peer-client'
import type { RequestServer } from '#key-value-service/limits/request-server'
import type { Backend } from '#key-value-service/node/extension'
import { DRAIN_TIMEOUT_MS, Drain } from '#key-value-service/process/drain'
import type { ShutdownSteps } from '#key-value-service/process/shutdown'
import type { Clock } from '#message-passing/clock'

/** The parts of a node that its shutdown stops. */
export interface StoppingNode {
  readonly clock: Clock
  readonly backend: Backend
  readonly clients: readonly RequestServer[]
  readonly others: PeerClient
  /** Stops accepting connections and requests from clients. Resolves when all clients have disconnected. */
  disconnectClients(): Promise<unknown>
  /** Stops the node's own work, such as an event worker, which may still use the backend until this resolves. */
  stopWork(): Promise<unknown>
}

/** Returns the steps of the node's shutdown. Nothing stops until `refuse` is called. */
export function shutdownSteps(node: StoppingNode): ShutdownSteps {
  const { clock, backend, clients, others } = node
  const hasQuorum = () => backend.hasQuorum?.() ?? backend.service.status.leader !== undefined
  let drain: Drain
  let ended: Promise<void> | undefined
  const end = () => (ended ??= backend.stop())
  return {
    async refuse() {
      drain = new Drain({ clock, clients, peers: others, hasQuorum, disconnected: node.disconnectClients() })
    },
    answer: () => Promise.all([drain.answer(), node.stopWork()]),
    handOver: () => backend.handOver(),
    finish: () => drain.finish(),
    async close() {
      // Stopping the backend fails the requests that could not finish, so that their clients at least get an error.
      const failed = drain.isExecuting ? end() : undefined
      await Promise.all([failed, drain.close(), others.drain(DRAIN_TIMEOUT_MS)])
    },
    end,
  }
}
