/** Network addresses, as people write them. */

export type Address = { host: string; port: number }

/** A node of a cluster, and where it listens for its peers. */
export type Member = { id: string; address: Address }

/** Parses `a=127.0.0.1:6501`. An IPv6 host is written in brackets: `a=[::1]:6501`. */
export function parseMember(text: string): Member {
  const [, id, host, port] = /^([\w-]+)=\[?(.+?)\]?:([^:]+)$/.exec(text) ?? []
  if (!id || !host || !port)
    throw new Error(`a peer must have the form ID=HOST:PORT, got "${text}"`)
  return { id, address: { host, port: parsePort(port) } }
}

export function isSameAddress(one: Address, other: Address): boolean {
  return one.host === other.host && one.port === other.port
}

/** Throws unless the text is a number from 1 to 65535. */
export function parsePort(text: string): number {
  const port = /^\d+$/.test(text) ? Number(text) : 0
  if (port < 1 || port > 65_535)
    throw new Error(`a port must be a number from 1 to 65535, got "${text}"`)
  return port
}
