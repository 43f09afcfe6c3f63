/** Resolves the options of `connect` to the nodes' addresses and the credentials for them. */
import { createSecureContext } from 'node:tls'
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import type { ConnectOptions, Data, TlsOptions } from '#client/api'
import { invalid, requireDefined, requireKnown, requireNonEmpty, toBytes } from '#client/arguments'
import { parseAddress } from '#key-value-service/address'
import { checkNodeIdentity, isValidToken, readCredentials } from '#key-value-service/client/credentials.node'
import type { WatchCredentials } from '#key-value-service/client/watch.node'
import { parseMembers } from '#key-value-service/config/node-config'
import { errorMessage } from '#message-passing/error-message'
import type { Address } from '#networking/transport'

/** Where a cluster is, and how to authenticate with it. */
export interface Endpoint {
  readonly addresses: readonly Address[]
  readonly credentials: WatchCredentials
}

/**
 * Resolves the options to an endpoint, and reads the credentials folder if one is given. The other options take
 * precedence over the files in that folder.
 */
export async function resolveEndpoint(options: ConnectOptions): Promise<Endpoint> {
  const { nodes, credentials, token, tls } = options
  if (credentials !== undefined) requireNonEmpty(credentials, 'credentials')
  const folder = credentials === undefined ? undefined : await readCredentials(credentials, 'credentials')
  if (token !== undefined && !isValidToken(token))
    throw invalid('token must consist of printable ASCII characters without spaces; check it for a trailing line break')
  const fromFolder = 'token' in options ? undefined : folder?.pass.headers
  const headers = token === undefined ? (fromFolder ?? {}) : { authorization: `Bearer ${token}` }
  const secure = tls === undefined ? folder?.pass.tls : tlsSettingsOf(tls)
  if (secure === undefined && 'authorization' in headers)
    for (const name of ['tls', 'credentials'])
      requireDefined(options, name, 'give it a value, or omit the option to send the token unencrypted')
  if (nodes !== undefined && !Array.isArray(nodes))
    throw invalid(`nodes must be an array of addresses, got ${JSON.stringify(nodes)}`)
  const listed = () =>
    folder?.nodes === undefined ? [] : [...parseMembers(folder.nodes, `${credentials}/nodes`).values()]
  const addresses = nodes?.map((node) => addressOf(node, secure !== undefined)) ?? listed()
  if (addresses.length === 0)
    throw invalid(
      "no node address was given; set nodes, such as ['127.0.0.1:8380'], or use a credentials folder that lists them",
    )
  return { addresses, credentials: { headers, ...(secure && { tls: secure }) } }
}

/**
 * Parses `host:port` or a URL. A URL's scheme must match the TLS options, so that a token is not sent unencrypted by
 * mistake.
 */
function addressOf(node: string, hasTls: boolean): Address {
  const [, scheme, address = ''] = /^(?:(https?):\/\/)?(.*?)\/?$/s.exec(String(node).trim()) ?? []
  if (scheme === 'https' && !hasTls) throw invalid(`${node} needs the cluster's CA; set tls.ca or credentials`)
  if (scheme === 'http' && hasTls) throw invalid(`${node} is not encrypted, but TLS is configured; use https://`)
  return parseAddress(address, 'each address in nodes')
}

function tlsSettingsOf(tls: TlsOptions): NonNullable<WatchCredentials['tls']> {
  requireKnown(tls, ['ca', 'cert', 'key'])
  const { ca, cert, key } = tls
  if ((cert === undefined) !== (key === undefined)) throw invalid('tls.cert and tls.key must be set together')
  const own =
    cert === undefined || key === undefined ? {} : { cert: pemOf(cert, 'tls.cert'), key: pemOf(key, 'tls.key') }
  const settings = { ca: pemOf(ca, 'tls.ca'), ...own }
  try {
    createSecureContext(settings)
  } catch (error) {
    throw invalid(`tls.cert and tls.key can't be used: ${errorMessage(error)}`)
  }
  return { ...settings, checkServerIdentity: checkNodeIdentity }
}

function pemOf(data: Data, name: string): string {
  const text = legacyHookDecode(toBytes(data, name))
  if (!text.includes('-----BEGIN '))
    throw invalid(`${name} is not in PEM format; pass the file's contents, not its path`)
  return text
}
