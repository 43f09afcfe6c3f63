/** Three etcd servers with default settings, which sync every write, as the benchmark's servers. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { fetchDirect } from '#networking/http/direct-fetch.node'
import { PATIENCE_MS, retry } from '../cluster/membership.ts'
import { addressOf, FIRST_IDS } from '../cluster/node-flags.ts'
import type { ProcessGroup } from '../cluster/process-group.ts'
import { GrpcConnection } from './grpc-connection.ts'
import { type Client, type Servers, VALUE } from './load.ts'

/** One server of a new cluster. */
export interface EtcdMember {
  readonly name: string
  /** Its address for the other servers, as `HOST:PORT`. */
  readonly peer: string
  /** Its address for clients. */
  readonly client: string
}

const VALUE_BYTES = Buffer.from(VALUE)
const METRICS_MS_MAX = 2_000
/** Field 2 of a `PutRequest`, with its length as a varint of two bytes. */
const VALUE_FIELD = Buffer.from([0x12, (VALUE.length & 0x7f) | 0x80, VALUE.length >> 7, ...VALUE_BYTES])

/** Returns the version of the `etcd` on the `PATH`, or `undefined` if there is none. Windows finds `etcd.exe`. */
export function installedEtcd(): string | undefined {
  try {
    const text = execFileSync('etcd', ['--version'], { encoding: 'utf8', env: environment(), stdio: 'pipe' })
    return /\d+\.\d+\.\d+/.exec(text)?.[0]
  } catch {
    return undefined
  }
}

/** Returns the command that starts one of the members. */
export function etcdCommand(
  { name, peer, client }: EtcdMember,
  all: readonly EtcdMember[],
  directory: string,
): string[] {
  return [
    ...['etcd', '--name', name, '--data-dir', directory, '--logger', 'zap', '--log-level', 'error'],
    ...['--initial-cluster', all.map((member) => `${member.name}=http://${member.peer}`).join(',')],
    ...['--listen-peer-urls', `http://${peer}`, '--initial-advertise-peer-urls', `http://${peer}`],
    ...['--listen-client-urls', `http://${client}`, '--advertise-client-urls', `http://${client}`],
  ]
}

/** Starts the servers, and resolves when they have a leader. */
export async function etcdServers(group: ProcessGroup): Promise<Servers> {
  const members = await Promise.all(
    FIRST_IDS.map(async (name) => {
      const port = await group.freePort()
      return { name, port, client: addressOf(port), peer: addressOf(await group.freePort()) }
    }),
  )
  const servers = members.map((member) => {
    const command = etcdCommand(member, members, join(group.folder, member.name))
    return group.start(`etcd ${member.name}`, command, { env: environment() })
  })
  const leader = async () => {
    const found = await retry(group.signal, async () => {
      const claims = await Promise.all(members.map(({ client }) => isLeader(client)))
      return claims.includes(undefined) ? undefined : members[claims.indexOf(true)]
    })
    if (found === undefined) throw new Error(`etcd had no leader within ${PATIENCE_MS / 1_000} s.`)
    return found
  }
  await leader()
  return {
    pids: () => servers.map(({ pid }) => pid),
    async connect(count) {
      const { port } = await leader()
      return Promise.all(Array.from({ length: count }, async () => clientOf(await GrpcConnection.open(port))))
    },
  }
}

/** etcd takes any flag from a variable, and the user's variables may describe a real cluster. */
function environment(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^ETCD_(?!UNSUPPORTED_ARCH$)/.test(name)))
}

/** Returns `undefined` if the server doesn't answer yet. */
async function isLeader(address: string): Promise<boolean | undefined> {
  try {
    const response = await fetchDirect(`http://${address}/metrics`, { signal: AbortSignal.timeout(METRICS_MS_MAX) })
    return /^etcd_server_is_leader 1$/m.test(await response.text())
  } catch {
    return undefined
  }
}

/** Both requests have the key as field 1. A `Range` is linearizable by default. */
function clientOf(connection: GrpcConnection): Client {
  const keyField = (key: string) => Buffer.from(`\x0a${String.fromCharCode(key.length)}${key}`, 'latin1')
  return {
    put: async (key) => (await connection.call('/etcdserverpb.KV/Put', keyField(key), VALUE_FIELD)) !== undefined,
    async get(key) {
      const reply = await connection.call('/etcdserverpb.KV/Range', keyField(key))
      if (reply?.includes(VALUE_BYTES) === false) throw new Error(`etcd did not return the value of ${key}`)
      return reply !== undefined
    },
    close: () => connection.close(),
  }
}
