/** What the direct checks of the three tasks in `connection.ts` share. */
import type * as Connection from '#minikv/connection'
import { type Contract, contractsOf, type Demands } from '#minikv-checks/contracts/contract'
import type { Probe } from '#minikv-checks/contracts/probe.node'
import { type Serve, type ServedConnection, serving } from '#minikv-checks/contracts/served-connection.node'
import type { Id } from '#minikv-checks/steps'

/** The reader's function. */
export const NAME = 'serveConnection'
/** In bytes. */
export const KIB = 1024
/** One of these reaches a socket's high-water mark. */
export const LARGE_PIECE_BYTES: number = 64 * KIB
/** Begins the input of a case that fills the socket. */
export const NOT_READING = "a client sends one chunk, and doesn't read. respond yields pieces of 64 KiB"

/** What each part of a check gets. */
export type Context<At extends Id> = Demands<At> & { readonly probe: Probe; readonly serve: Serve }
/** A way in which a connection ends abruptly. */
export type Ending = readonly [text: string, happen: (served: ServedConnection) => void]

/** What a client that crashes causes. */
export const RESET: Ending = ['the client resets the connection', ({ client }) => client.resetAndDestroy()]

/** Holds up a call of `respond` until the check opens it. */
export function gate(): { readonly opened: Promise<void>; open(): void } {
  const { promise: opened, resolve: open } = Promise.withResolvers<void>()
  return { opened, open }
}

/** Declares a check whose parts run in turn, with one listener. */
export function contract<At extends Id>(
  checkpoint: At,
  options: { allowHalfOpen: boolean },
  parts: readonly ((context: Context<At>) => Promise<void>)[],
): Contract {
  return contractsOf<typeof Connection>('connection.ts')(checkpoint, (probe, module, demands) =>
    serving(probe, module, options, async (serve) => {
      for (const check of parts) await check({ ...demands, probe, serve })
    }),
  )
}
