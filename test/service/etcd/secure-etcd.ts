/** A real etcd that requires TLS and client certificates, and nodes with their own `--etcd-as` folders. */
import { generateKeyPairSync } from 'node:crypto'
import { EventEmitter, once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Backend } from '#key-value-service/node/extension'
import type { Query, Update } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import { fromBinaryString, toBinaryString } from '#key-value-service/store/binary-string'
import type { Watcher } from '#key-value-service/watch/watches'
import { RealClock } from '#message-passing/clock.node'
import {
  type CertificateAndKey,
  createAuthority,
  type Lifetime,
  saveSigned,
  sign,
} from '#operations/deployment/certificate-authority.node'
import { EtcdClient } from '#production/etcd/client.node'
import { loadEtcdCredentials } from '#production/etcd/credentials.node'
import { EtcdNode } from '#production/etcd/etcd-node.node'
import { prefixEnd } from '#production/etcd/key-layout'
import { method } from '#production/etcd/methods.node'
import { bytes, literal, string, struct } from '#serialization/schema'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { EtcdServers } from './etcd-server.ts'

const EMPTY = struct({})
const USER = struct({ name: string, password: string })
const GRANT = struct({ user: string, role: string })
const PERMISSION = struct({
  role: string,
  permission: struct({ type: literal('read', 'write', 'readwrite'), key: bytes, rangeEnd: bytes }),
})

/** Lines that arrive over time. */
class Lines {
  readonly #lines: string[] = []
  readonly #events = new EventEmitter()

  add(line: string): void {
    this.#lines.push(line)
    this.#events.emit('line')
  }

  /** Resolves with all lines so far, once one of them contains `text`. */
  async until(text: string): Promise<readonly string[]> {
    while (!this.#lines.some((line) => line.includes(text))) await once(this.#events, 'line')
    return [...this.#lines]
  }
}

/** A running node. */
export interface TestNode {
  /** What it has logged. */
  readonly log: Lines
  /** The keys that its watch has reported, as `key=value` or `key deleted`. */
  readonly changes: Lines
  set(key: string, expiresAfterMs?: number): Promise<Outcome>
  read(query: Query): Promise<Outcome>
  readonly backend: Backend
  stop(): Promise<void>
}

export class SecureEtcd implements AsyncDisposable {
  readonly servers: EtcdServers
  /** A client for the user root. */
  readonly root: EtcdClient
  readonly #folder: string
  readonly #authority: CertificateAndKey
  readonly #nodes: Backend[] = []

  private constructor(servers: EtcdServers, folder: string, authority: CertificateAndKey) {
    this.servers = servers
    this.#folder = folder
    this.#authority = authority
    this.root = new EtcdClient({ ...loadEtcdCredentials(join(folder, 'root')), addresses: servers.addresses })
  }

  /**
   * Resolves to `undefined` if etcd is not installed. With `tokenTtl`, such as `2s`, etcd issues JWTs instead of simple
   * tokens.
   */
  static async start(tokenTtl?: string): Promise<SecureEtcd | undefined> {
    const folder = temporaryFolder('secure-etcd')
    const path = (name: string) => join(folder, name)
    const authority = await createAuthority('etcd', { fromMs: Date.now() - 60 * 60 * 1_000 })
    const server = await sign(authority, { cluster: 'etcd', kind: 'node', name: 'etcd' }, { hosts: ['127.0.0.1'] })
    await saveSigned(folder, 'node', server, [authority.certificate])
    await saveClient(path('root'), authority, 'root')
    const flags = [
      ...[`--cert-file=${path('node.pem')}`, `--key-file=${path('node.key')}`],
      ...['--client-cert-auth', `--trusted-ca-file=${path('ca.pem')}`, '--bcrypt-cost=4'],
    ]
    if (tokenTtl !== undefined) {
      const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
      writeFileSync(path('jwt.key'), privateKey.export({ type: 'sec1', format: 'pem' }))
      flags.push(`--auth-token=jwt,priv-key=${path('jwt.key')},sign-method=ES256,ttl=${tokenTtl}`)
    }
    const servers = await EtcdServers.start(1, flags, loadEtcdCredentials(path('root')))
    if (servers === undefined) return void rmSync(folder, { recursive: true })
    const etcd = new SecureEtcd(servers, folder, authority)
    await etcd.#addUser('root', 'root')
    return etcd
  }

  /** The `--etcd-as` folder of a cluster. */
  folderOf(cluster: string): string {
    return join(this.#folder, cluster)
  }

  /** Creates a user who may read and write only this cluster's prefix, and the cluster's `--etcd-as` folder. */
  async addCluster(cluster: string, lifetime: Lifetime = {}): Promise<void> {
    await this.#addUser(cluster, 'first')
    const key = fromBinaryString(`${cluster}/`)
    const grant = { role: cluster, permission: { type: 'readwrite', key, rangeEnd: prefixEnd(key) } } as const
    await this.root.call(method('Auth/RoleGrantPermission', PERMISSION, EMPTY, false), grant)
    await this.issueCertificate(cluster, lifetime)
    writeFileSync(join(this.folderOf(cluster), 'login'), `${cluster}:first\n`)
  }

  /**
   * Writes a new client certificate into the cluster's folder. It names no etcd user, so only the login grants access.
   */
  issueCertificate(cluster: string, lifetime: Lifetime = {}): Promise<void> {
    return saveClient(this.folderOf(cluster), this.#authority, 'unknown', lifetime)
  }

  async setAuthentication(state: 'Enable' | 'Disable'): Promise<void> {
    await this.root.call(method(`Auth/Auth${state}`, EMPTY, EMPTY, false), {})
  }

  /** Changes the password in etcd only. */
  async changePassword(name: string, password: string): Promise<void> {
    await this.root.call(method('Auth/UserChangePassword', USER, EMPTY, false), { name, password })
  }

  /** Kills etcd, which closes all connections, runs `meanwhile`, and starts etcd again. */
  async restart(meanwhile?: () => Promise<unknown>): Promise<void> {
    await this.servers.kill('m0')
    await meanwhile?.()
    await this.servers.startMember('m0')
  }

  async startNode(cluster: string): Promise<TestNode> {
    const [log, changes] = [new Lines(), new Lines()]
    const tell = (line: string) => log.add(line)
    const place = { ...loadEtcdCredentials(this.folderOf(cluster), tell), addresses: this.servers.addresses }
    const node = new EtcdNode({ ...place, id: 'a', members: ['a'], cluster, clock: new RealClock(), log: tell })
    const backend = await node.open()
    const { service: core, feeds } = backend
    this.#nodes.push(backend)
    const watches = feeds.find(fromBinaryString(''))
    if (!('open' in watches)) throw new Error('the node cannot watch all keys')
    let revision = core.status.appliedIndex
    const watcher: Watcher = {
      take(batch) {
        revision = batch.revision
        for (const { key, value } of batch.updates.flatMap((update) => update.changes))
          changes.add(
            value === undefined ? `${toBinaryString(key)} deleted` : `${toBinaryString(key)}=${toBinaryString(value)}`,
          )
        return true
      },
      // On a busy machine, etcd can restart so slowly that the node ends its watches. A client then resumes its watch.
      end: (reason) => (reason === 'cut off' ? queueMicrotask(resume) : changes.add(reason)),
    }
    const resume = () => void watches.open(fromBinaryString(''), revision, watcher)
    resume()
    const update = (asked: Update) => new Promise<Outcome>((resolve) => core.update(asked, resolve))
    return {
      ...{ log, changes, backend, stop: () => backend.stop() },
      set: (key, expiresAfterMs) =>
        update({
          kind: 'set',
          key: fromBinaryString(key),
          value: fromBinaryString('x'),
          ...(expiresAfterMs && { expiresAfterMs }),
        }),
      read: (query) => new Promise((resolve) => core.read(query, resolve)),
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.stop()))
    this.root.close()
    await this.servers[Symbol.asyncDispose]()
    rmSync(this.#folder, { recursive: true })
  }

  /** Creates a user, and a role of the same name. */
  async #addUser(name: string, password: string): Promise<void> {
    await this.root.call(method('Auth/UserAdd', USER, EMPTY, false), { name, password })
    await this.root.call(method('Auth/RoleAdd', struct({ name: string }), EMPTY, false), { name })
    await this.root.call(method('Auth/UserGrantRole', GRANT, EMPTY, false), { user: name, role: name })
  }
}

/** For a request without a token, etcd takes `name` as the user. */
async function saveClient(
  folder: string,
  authority: CertificateAndKey,
  name: string,
  lifetime: Lifetime = {},
): Promise<void> {
  const signed = await sign(authority, { cluster: 'etcd', kind: 'user', name }, lifetime)
  await saveSigned(folder, 'user', signed, [authority.certificate])
}
