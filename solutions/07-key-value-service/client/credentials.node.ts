/**
 * Reads the credentials for a protected cluster from a folder, as written by `npm run kv init`.
 *
 * | file | content |
 * |---|---|
 * | `token` | the secret that authenticates the user |
 * | `ca.pem` | the CA that issued the nodes' certificates; without it, connections are not encrypted |
 * | `user.pem`, `user.key` | the user's client certificate and its key |
 * | `nodes` | the nodes' HTTP addresses: `a=10.0.0.1:8380,b=10.0.0.2:8380`, or one node per line |
 */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createSecureContext } from 'node:tls'
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import { Agent, fetch as fetchBy } from 'undici'
import { UsageError } from '#key-value-service/address'
import type { WatchCredentials } from '#key-value-service/client/watch.node'
import { errorMessage } from '#message-passing/error-message'
import { fetchDirect } from '#networking/http/direct-fetch.node'
import { parseUriNames } from '#networking/transport/subject-names'

/** The credentials that are sent with each request. */
export interface Credentials extends WatchCredentials {
  /** The token with which Redis clients authenticate. */
  readonly token?: string
  fetch(url: string, init: RequestInit): Promise<Response>
}

/**
 * Reads a credentials folder. In the result, `nodes` is the text of the folder's `nodes` file, if that file exists.
 * Error messages mention `option`, the option that named the folder.
 */
export async function readCredentials(
  folder: string,
  option = '--as',
): Promise<{ readonly pass: Credentials; readonly nodes: string | undefined }> {
  const textOf = async (name: string) => {
    const bytes = await readFile(join(folder, name)).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return undefined
      throw new UsageError(`${option}: ${join(folder, name)} can't be read: ${error.code}`)
    })
    return bytes && legacyHookDecode(bytes).trim()
  }
  const names = ['token', 'ca.pem', 'user.pem', 'user.key', 'nodes'] as const
  const [token, ca, cert, key, nodes] = await Promise.all(names.map(textOf))
  if (token === undefined && ca === undefined)
    throw new UsageError(`${option} must be a folder with a token or ca.pem, but ${folder} has neither`)
  if (token !== undefined && !isValidToken(token))
    throw new UsageError(
      `${join(folder, 'token')} is not a valid token: it must be one word of printable ASCII characters`,
    )
  if ((cert === undefined) !== (key === undefined))
    throw new UsageError(`${folder} has only one of user.pem and user.key; it needs both or neither`)
  const known = token === undefined ? { headers: {} } : { token, headers: { authorization: `Bearer ${token}` } }
  if (ca === undefined) return { pass: { ...known, fetch: fetchDirect }, nodes }
  const tls = { ca, ...(cert && { cert }), ...(key && { key }), checkServerIdentity: checkNodeIdentity }
  return { pass: { ...known, tls, fetch: fetchOver(tls, folder) }, nodes }
}

/** Whether a token can be sent in an HTTP header. */
export function isValidToken(token: string): boolean {
  return /^[\x21-\x7e]+$/.test(token)
}

/**
 * Checks that the server's certificate is a node certificate. Without this check, any holder of a certificate from the
 * same CA could pose as a node and receive the token.
 */
export function checkNodeIdentity(
  host: string,
  { subjectaltname = '' }: { readonly subjectaltname?: string },
): Error | undefined {
  const names = parseUriNames(subjectaltname)
  if (names.length === 1 && names.every((name) => /^spiffe:\/\/[^/]+\/node\/[^/]+$/.test(name))) return undefined
  return new Error(
    `the server at ${host} presented a certificate for ${names.join(' and ') || 'no identity'}, not for a node`,
  )
}

/** Returns a `fetch` that uses these TLS settings. Node's built-in `fetch` does not accept certificates. */
function fetchOver(tls: NonNullable<Credentials['tls']>, folder: string): Credentials['fetch'] {
  if (!String(tls.ca).includes('-----BEGIN CERTIFICATE-----'))
    throw new UsageError(`${join(folder, 'ca.pem')} contains no PEM certificate`)
  try {
    createSecureContext(tls)
  } catch (error) {
    const reason = errorMessage(error)
    throw new UsageError(`user.pem and user.key in ${folder} can't be used: ${reason}`)
  }
  const dispatcher = new Agent({ connect: tls })
  type UndiciInit = NonNullable<Parameters<typeof fetchBy>[1]>
  return async (url, init) =>
    // Both are undici's `fetch`, in two versions that differ only in their types.
    (await fetchBy(url, { ...(init as unknown as UndiciInit), dispatcher })) as unknown as Response
}
