/** Answers a process's name lookups from the simulation's hosts, and keeps its UDP datagrams off the real network. */
import dgram from 'node:dgram'
import dns from 'node:dns'
import type { HostProcess } from '#sim/host-process.node'
import { nodeError } from '#sim/intercept/errors.node'
import { findCallback, type Patches } from '#sim/intercept/patches.node'

const LOOKUP_MS = 1
const QUERY = /^(?:lookup|resolve|reverse)/

/** Replaces all query functions of `node:dns`. Hosts have IPv4 addresses and no other records. */
export function patchDns(patches: Patches): void {
  const queriesOf = (owner: object) => Object.getOwnPropertyNames(owner).filter((name) => QUERY.test(name))
  for (const owner of [dns, dns.Resolver.prototype]) {
    for (const method of queriesOf(owner)) {
      patches.inHosts(owner, method, (process, args) => {
        const callback = findCallback(args)
        process.schedule(LOOKUP_MS, () => {
          const result = answer(process, method, args)
          if (result instanceof Error) callback?.(result)
          else if (Array.isArray(result)) callback?.(null, result)
          else callback?.(null, result.address, result.family)
        })
      })
    }
  }
  for (const owner of [dns.promises, dns.promises.Resolver.prototype]) {
    for (const method of queriesOf(owner)) {
      patches.inHosts(owner, method, async (process, args) => {
        await new Promise<void>((resolve) => process.schedule(LOOKUP_MS, resolve))
        const result = answer(process, method, args)
        if (result instanceof Error) throw result
        return result
      })
    }
  }
}

function answer(
  { os }: HostProcess,
  method: string,
  [name, option]: readonly unknown[],
): Error | unknown[] | dns.LookupAddress {
  const isForAddress =
    method === 'lookup' ||
    method === 'resolve4' ||
    (method === 'resolve' && (typeof option !== 'string' || option === 'A'))
  const address = isForAddress ? os?.lookUp(String(name)) : undefined
  if (address === undefined)
    return Object.assign(nodeError('getaddrinfo', 'ENOTFOUND', String(name)), { hostname: name })
  const { all, ttl }: { all?: boolean; ttl?: boolean } = Object(option)
  if (method !== 'lookup') return [ttl ? { address, ttl: 0 } : address]
  return all ? [{ address, family: 4 }] : { address, family: 4 }
}

/** UDP is not simulated. A datagram is lost, as UDP allows, so that a metrics client can run unchanged. */
export function patchUdp(patches: Patches): void {
  patches.inHosts(dgram.Socket.prototype, 'send', (process, args) => {
    process.schedule(0, () => findCallback(args)?.(null, 0))
  })
  for (const method of ['bind', 'bindSync', 'connect', 'connectSync']) {
    patches.inHosts(dgram.Socket.prototype, method, ({ name }) => {
      throw new Error(`${name} called ${method} on a UDP socket, but UDP is not simulated`)
    })
  }
}
