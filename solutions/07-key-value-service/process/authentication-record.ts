/**
 * Keeps a forgotten flag from opening a cluster. A node that authenticates its clients records that fact beside the data,
 * and a node that finds the record does not start without authentication. The list of users can't serve as that record:
 * it may be empty, and reading it needs a leader.
 */
import type { SettingSpecs, SettingValues } from '#key-value-service/config/setting-spec'

/** The content of the record. Only its existence matters, so a damaged or newer record keeps the node closed too. */
export const AUTHENTICATION_RECORD: Uint8Array = new TextEncoder().encode('{ "format": 1 }\n')

/** Where the record is stored: in the data directory, or in an external store. */
export interface AuthenticationRecord {
  exists(): Promise<boolean>
  /** Resolves when the record is durable. */
  write(): Promise<void>
  remove(): Promise<void>
  /** Returns the error that stops the node. `reason` continues a sentence that begins with the data's location. */
  refusal(reason: string): Error
}

/** What a node's settings say about authentication. With `omitted`, they neither require it nor switch it off. */
export type AuthenticationMode = 'required' | 'disabled' | 'omitted'

/** Returns the mode of a node that has no authorizer. */
export function modeWithoutAuthorizer(specs: SettingSpecs, values: SettingValues): AuthenticationMode {
  return Object.keys(values).some((name) => specs[name]?.disablesAuthentication) ? 'disabled' : 'omitted'
}

const REASON =
  'has been served with authentication, and would now be open to every client: pass --operator as before, or switch authentication off with --disable-authentication'

/** Brings the record up to date. Rejects if the node would serve protected data without authentication. */
export async function enforceAuthentication(record: AuthenticationRecord, mode: AuthenticationMode): Promise<void> {
  if (!(await record.exists())) return mode === 'required' ? record.write() : undefined
  if (mode === 'omitted') throw record.refusal(REASON)
  if (mode === 'disabled') await record.remove()
}
