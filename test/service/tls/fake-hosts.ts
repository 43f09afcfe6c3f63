/** The nodes of a cluster folder as `renew` sees them over HTTPS. Nothing listens, and time is virtual. */
import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readCredentials } from '#key-value-service/client/credentials.node'
import type { Trust } from '#key-value-service/process/transports.node'
import type { Clock } from '#message-passing/clock'
import type { NodeStatus } from '#operations/admin/admin-client.node'
import { renew } from '#operations/rollout/renew.node'
import { nameOf, parseCertificates } from '#production/tls/certificate-files.node'
import { HOSTS } from '../deployment/cluster-folders.ts'

const IDS = ['a', 'b', 'c']

/** Each poll of `renew` reads and verifies certificates. With longer waits, it reaches its timeout in fewer polls. */
const WAIT_MIN_MS = 4_000

export class FakeHosts {
  /** The nodes that refuse connections. */
  readonly down = new Set<string>()
  /** The nodes that get new files only through `copy`. The others run from the cluster folder. */
  readonly remote = new Set<string>()
  members: readonly string[] = IDS
  retired: readonly string[] = []
  readonly loaded = new Map<string, Trust>()
  readonly #folder: string
  /** The content that each node read last. */
  readonly #files = new Map<string, string>()

  /** Starts the nodes with the files that the folder contains now, even if these have expired. */
  constructor(folder: string) {
    this.#folder = folder
    for (const id of IDS) this.copy(id)
  }

  /** Makes a node load the files in its folder, unless its certificate is not from a CA that it trusts. */
  copy(id: string): void {
    const read = (name: string) => readFileSync(join(this.#folder, id, name), 'utf8')
    const files = read('node.pem') + read('ca.pem')
    if (files === this.#files.get(id)) return
    this.#files.set(id, files)
    const [leaf, authorities] = [new X509Certificate(read('node.pem')), parseCertificates(read('ca.pem'))]
    const issuer = authorities.find((ca) => leaf.verify(ca.publicKey))
    if (issuer === undefined) return
    const [untilMs, caUntilMs] = [Date.parse(leaf.validTo), Date.parse(issuer.validTo)]
    this.loaded.set(id, { shows: nameOf(issuer), trusts: authorities.map(nameOf), untilMs, caUntilMs })
  }

  async renew(flags: { readonly authority?: string } = {}, clock = skippingClock(WAIT_MIN_MS)): Promise<void> {
    const withFakeNetwork = async (operator: string) => {
      const { pass } = await readCredentials(operator)
      const trusted = parseCertificates(String(pass.tls?.ca)).map(nameOf)
      return { pass: { ...pass, fetch: async (url: string) => this.#respond(url, trusted) } }
    }
    await renew(this.#folder, flags, {
      clock,
      readPass: withFakeNetwork,
    })
  }

  #respond(url: string, trusted: readonly string[]): Response {
    const id = IDS[HOSTS.indexOf(new URL(url).hostname)] ?? ''
    if (id === '' || this.down.has(id)) throw fetchError('ECONNREFUSED')
    if (!this.remote.has(id)) this.copy(id)
    const trust = this.loaded.get(id)
    if (trust === undefined || !trusted.includes(trust.shows)) throw fetchError('UNABLE_TO_VERIFY_LEAF_SIGNATURE')
    if (Math.min(trust.untilMs, trust.caUntilMs ?? Infinity) < Date.now()) throw fetchError('CERT_HAS_EXPIRED')
    const raft = { pid: 0, role: 'follower', leader: 'a', term: 1, commitIndex: 1, appliedIndex: 1 }
    const members = this.members.map((member) => ({ id: member }))
    return Response.json({ ...raft, id, members, retired: this.retired, trust } satisfies NodeStatus)
  }
}

/**
 * A clock that jumps to the end of each wait. It suits a command that waits for one thing at a time, and for real file
 * I/O. A wait takes at least `waitMinMs`.
 */
export function skippingClock(waitMinMs = 0): Clock {
  let nowMs = 0
  return {
    now: () => nowMs,
    schedule: (delayMs, wake) => {
      const immediate = setImmediate(() => {
        nowMs += Math.max(delayMs, waitMinMs)
        wake()
      })
      return () => clearImmediate(immediate)
    },
  }
}

/** An error as `fetch` reports it. */
export function fetchError(code: string): Error {
  return new TypeError('fetch failed', { cause: Object.assign(new Error(code), { code }) })
}
