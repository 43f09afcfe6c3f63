/**
 * Stops a replica that lacks a value type or a command version which its log or its snapshot needs. If the replica skipped such
 * an entry, or applied it by older rules, its state would silently differ from that of the other replicas.
 */
import type { LogOperation } from '#key-value-service/operation'
import { COMMAND_VERSION_MAX, SETTINGS_VERSION } from '#key-value-service/peers/messages'
import { UnreadableCommand } from '#key-value-service/replica/log-command'
import type { Store } from '#key-value-service/store'
import { MOVE_TYPE } from '#key-value-service/store/move'
import { someStep } from '#key-value-service/store/steps'
import { findType } from '#key-value-service/store/value-type'

/** The only value type that was shipped with command version 7. */
export const VERSION_7_TYPE = 'stream'

/** Returns the first value type that the update uses and that passes the test. */
export function findTypeName(update: LogOperation, test: (name: string) => boolean): string | undefined {
  let found: string | undefined
  someStep(update, (step) => {
    if ((step.kind === 'other' || step.kind === 'look') && step.type !== MOVE_TYPE && test(step.type)) found = step.type
    return found !== undefined
  })
  return found
}

/**
 * Throws `UnreadableCommand` if a committed update uses a value type that the store lacks.
 *
 * Before `SETTINGS_VERSION`, a client could put any type name into the log, and all replicas refused the step. Those
 * old entries must still replay. For an old entry, this function therefore throws only if the missing type really
 * exists: if the type was shipped with command version 7, or if a peer has it.
 */
export function requireTypes(store: Store, update: LogOperation, isOnPeer: (name: string) => boolean): void {
  const missing = findTypeName(
    update,
    (name) =>
      findType(store.types, name) === undefined &&
      (store.commandVersion >= SETTINGS_VERSION || name === VERSION_7_TYPE || isOnPeer(name)),
  )
  if (missing !== undefined) throw missingType(missing)
}

/** Returns the error that stops a replica when it lacks this value type. */
export function missingType(name: string): UnreadableCommand {
  return new UnreadableCommand(
    `this program does not support the value type ${JSON.stringify(name)}; start the node with the program that wrote the data`,
  )
}

/** Throws `UnreadableCommand` if this release does not know the rules of a command version. */
export function requireVersion(version: number): void {
  if (version > COMMAND_VERSION_MAX)
    throw new UnreadableCommand(
      `written by a newer release: command version ${version}; this one supports up to ${COMMAND_VERSION_MAX}. Start the node with the newer release`,
    )
}
