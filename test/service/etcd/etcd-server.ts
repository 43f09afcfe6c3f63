/** Runs etcd for tests on free local ports: a single server, or a cluster of several. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { openSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { parseAddress } from '#key-value-service/address'
import { type Address, formatAddress } from '#networking/transport'
import { membersAt, NODE_NAMES } from '#operations/local-cluster/options'
import { EtcdClient, type EtcdClientOptions } from '#production/etcd/client.node'
import { range } from '#production/etcd/methods.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { freePort } from '../cluster-command.ts'

/** The reason for skipping a test that needs etcd. */
export const NO_ETCD = 'etcd is not on the PATH, so nothing was tested: install etcd-server'

/** Flags that give separate servers the same IDs, as etcd's defaults do. A single member never calls this URL. */
export const ALIKE = ['--initial-advertise-peer-urls=http://127.0.0.1:1', '--initial-cluster=m0=http://127.0.0.1:1']

/** These timeouts elect a leader within a second, even on a busy machine. */
const TIMES = ['--heartbeat-interval=50', '--election-timeout=500']

/** A range request for a key that does not exist. */
const NO_KEY = {
  ...{ key: Uint8Array.of(0), rangeEnd: new Uint8Array(0), limit: 0, revision: 0 },
  ...{ keysOnly: false, countOnly: false },
}

/** On a busy machine, etcd can take longer to start than one request may take. */
const START_ATTEMPTS_MAX = 6

type Credentials = Pick<EtcdClientOptions, 'encryption'>

interface Member {
  readonly name: string
  readonly client: string
  readonly peer: string
}

export class EtcdServers implements AsyncDisposable {
  readonly #folder: string
  readonly #members: readonly Member[]
  readonly #processes = new Map<string, ChildProcess>()
  readonly #flags: readonly string[]
  readonly #credentials: Credentials

  private constructor(members: readonly Member[], flags: readonly string[], credentials: Credentials) {
    this.#credentials = credentials
    this.#folder = temporaryFolder('etcd')
    this.#members = members
    this.#flags = flags
  }

  /** Starts `count` servers. Resolves with `undefined` if etcd is not installed. */
  static async start(
    count = 1,
    flags: readonly string[] = [],
    credentials: Credentials = {},
  ): Promise<EtcdServers | undefined> {
    const scheme = credentials.encryption === undefined ? 'http' : 'https'
    const places = membersAt(await freePort(count), NODE_NAMES.slice(0, count))
    const members = places.map(({ forClients, forPeers }, place) => ({
      name: `m${place}`,
      client: `${scheme}://${formatAddress(forClients)}`,
      peer: `http://${formatAddress(forPeers)}`,
    }))
    const servers = new EtcdServers(members, flags, credentials)
    const areHere = await Promise.all(members.map(({ name }) => servers.startMember(name)))
    if (areHere.every((isHere) => isHere)) return servers
    await servers[Symbol.asyncDispose]()
    return undefined
  }

  get names(): readonly string[] {
    return this.#members.map(({ name }) => name)
  }

  get addresses(): readonly Address[] {
    return this.#members.map(addressIn)
  }

  /** Starts or restarts a member. Resolves with `true` once it serves clients, or `false` if etcd is not installed. */
  async startMember(name: string): Promise<boolean> {
    const member = this.#members.find((each) => each.name === name)
    if (member === undefined) throw new Error(`there is no member ${name}`)
    const cluster = this.#members.map(({ name: each, peer }) => `${each}=${peer}`).join()
    const child = spawn(
      'etcd',
      [
        ...[`--name=${name}`, `--data-dir=${join(this.#folder, name)}`, `--initial-cluster=${cluster}`],
        ...[`--listen-client-urls=${member.client}`, `--advertise-client-urls=${member.client}`],
        ...[`--listen-peer-urls=${member.peer}`, `--initial-advertise-peer-urls=${member.peer}`],
        ...TIMES,
        ...this.#flags,
      ],
      { stdio: ['ignore', 'ignore', openSync(join(this.#folder, `${name}.log`), 'a')] }, // a pipe could fill up unread
    )
    this.#processes.set(name, child)
    const isMissing = once(child, 'error').then(() => false)
    const client = new EtcdClient({ ...this.#credentials, addresses: [addressIn(member)] })
    try {
      return await Promise.race([isMissing, untilServing(client).then(() => true)])
    } finally {
      client.close()
    }
  }

  /** Kills a member with SIGKILL. */
  async kill(name: string): Promise<void> {
    const child = this.#processes.get(name)
    if (child === undefined || !this.#processes.delete(name)) return
    if (child.exitCode !== null || child.pid === undefined) return
    const ended = once(child, 'exit')
    child.kill('SIGKILL')
    await ended
  }

  /** Suspends a member with SIGSTOP while `work` runs. Its connections stay open. */
  async whilePaused(name: string, work: () => Promise<void>): Promise<void> {
    const child = this.#processes.get(name)
    if (child === undefined) throw new Error(`the member ${name} is not running`)
    child.kill('SIGSTOP')
    try {
      await work()
    } finally {
      child.kill('SIGCONT')
    }
  }

  /** Returns the name of the leader. */
  async leader(): Promise<string> {
    for (const { name, client } of this.#members) {
      if (!this.#processes.has(name)) continue
      const { header, leader } = await ask(client, 'maintenance/status', {})
      if (header.member_id === leader) return name
    }
    throw new Error('etcd has no leader')
  }

  /** Compacts etcd's history up to its current revision. */
  async compact(): Promise<void> {
    const [{ client } = { client: '' }] = this.#members
    const { header } = await ask(client, 'kv/range', { key: 'AA==' })
    await ask(client, 'kv/compaction', { revision: header.revision, physical: true })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.names.map((name) => this.kill(name)))
    rmSync(this.#folder, { recursive: true, force: true })
  }
}

async function untilServing(client: EtcdClient): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return void (await client.call(range, NO_KEY))
    } catch (error) {
      if (attempt === START_ATTEMPTS_MAX) throw error
    }
  }
}

/** Returns a member's client address. */
function addressIn({ client }: Member): Address {
  return parseAddress(client.replace(/^https?:\/\//, ''), 'etcd')
}

/** The fields of etcd's JSON responses that are used here. Numbers are encoded as strings. */
interface JsonResponse {
  readonly header: { readonly member_id: string; readonly revision: string }
  readonly leader?: string
}

async function ask(client: string, method: string, body: object): Promise<JsonResponse> {
  const response = await fetch(`${client}/v3/${method}`, { method: 'POST', body: JSON.stringify(body) })
  if (!response.ok) throw new Error(`etcd returned ${response.status} for ${method}: ${await response.text()}`)
  return (await response.json()) as JsonResponse // every etcd response has a header
}
