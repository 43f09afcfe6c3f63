/** A minikv cluster as the benchmark's servers. */
import type { Reply } from '#networking/resp/reply'
import { oneLine } from '#sim/report/message'
import { Connection, textOf } from '../cluster/connection.ts'
import type { TemporaryCluster } from '../cluster/temporary-cluster.ts'
import { type Client, type Servers, VALUE } from './load.ts'

/** Returns the cluster's nodes, with clients that speak Redis' protocol. */
export function minikvServers(cluster: TemporaryCluster): Servers {
  return {
    pids: () => cluster.nodes.map(({ server }) => server?.pid),
    async connect(count) {
      const { port } = await cluster.leader()
      return Promise.all(Array.from({ length: count }, async () => clientOf(await Connection.open(port))))
    },
  }
}

function clientOf(connection: Connection): Client {
  return {
    async put(key) {
      const reply = await connection.send('SET', key, VALUE)
      return (reply.kind === 'simple' && reply.text === 'OK') || requireRefusal(`SET ${key}`, reply)
    },
    async get(key) {
      const reply = await connection.send('GET', key)
      return (reply.kind === 'bytes' && reply.bytes.length === VALUE.length) || requireRefusal(`GET ${key}`, reply)
    },
    close: () => connection.close(),
  }
}

function requireRefusal(command: string, reply: Reply): false {
  if (reply.kind === 'error' && ['NOTDONE', 'UNCERTAIN'].includes(reply.code)) return false
  throw new Error(`${command} got the wrong reply: ${oneLine(textOf(reply).slice(0, 80))}`)
}
