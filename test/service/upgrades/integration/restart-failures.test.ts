/** `restart` when a node fails meanwhile, the command is interrupted, or it runs twice. The cluster is simulated. */
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import type { Clock } from '#message-passing/clock'
import { AdminClient, type NodeStatus } from '#operations/admin/admin-client.node'
import { restartAll } from '#operations/rollout/restart.node'
import { captureOutput, HOSTS } from '../../deployment/cluster-folders.ts'
import { fetchError, skippingClock } from '../../tls/fake-hosts.ts'

const IDS = ['a', 'b', 'c']
const SLOW = { timeout: 120_000 }

/** How long the supervisor takes to start a node again. */
const START_MS = 300

/** Three nodes on other machines. A node that is asked to stop comes back with the release `two`. */
class FakeCluster {
  /** When each stopped node responds again. */
  readonly downUntilMs = new Map<string, number>()
  /** The nodes that were asked to stop, in order. */
  readonly stopped: string[] = []
  /** The versions of the nodes that don't run 0.18.0. */
  readonly versions = new Map<string, string>()
  /** The most nodes that were down at once. */
  downMax = 0
  /** Called after each request has taken effect. It may replace the response, or throw to lose it. */
  intercept: (id: string, path: string) => Response | undefined = () => undefined
  readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
  }

  /**
   * Returns a client for one command. After `requestsMax` requests, the command counts as killed and reaches no node.
   */
  connect(requestsMax = Infinity, onKilled = () => {}): AdminClient {
    let count = 0
    const fetch = async (url: string) => {
      const { hostname, pathname } = new URL(url)
      const id = IDS[HOSTS.indexOf(hostname)] ?? ''
      if (count++ >= requestsMax) {
        onKilled()
        throw new Error('the command was killed')
      }
      if (this.#isDown(id)) throw fetchError('ECONNREFUSED')
      const response = this.#respond(id, pathname)
      return this.intercept(id, pathname) ?? response
    }
    const nodes = IDS.map((id) => ({ id, forHttp: { host: HOSTS[IDS.indexOf(id)] ?? '', port: 8380 } }))
    return new AdminClient(6380, undefined, { pass: { headers: {}, fetch }, nodes })
  }

  #isDown(id: string): boolean {
    return (this.downUntilMs.get(id) ?? 0) > this.clock.now()
  }

  #respond(id: string, path: string): Response {
    const down = IDS.filter((each) => this.#isDown(each)).length
    if (path === '/cluster') return Response.json(this.#statusOf(id))
    if (path === '/cluster/nodes') return Response.json({ nodes: IDS.map((each) => ({ id: each, seen: {} })) })
    if (path === '/dashboard/node') return Response.json({ process: 'on another machine' })
    if (path === '/shards') return Response.json({ shards: [{ shard: 1, nodes: IDS, leader: 'a' }] })
    if (path === '/cluster/stop') {
      this.stopped.push(id)
      this.downUntilMs.set(id, this.clock.now() + START_MS)
      this.downMax = Math.max(this.downMax, down + 1)
    } else if (down > 1) return unavailable('no majority')
    return Response.json({})
  }

  #statusOf(id: string): NodeStatus {
    const starts = this.stopped.filter((each) => each === id).length
    const members = IDS.map((each) => ({ id: each }))
    const raft = { role: 'follower', leader: 'a', term: 1, commitIndex: 1, appliedIndex: 1, members, learners: [] }
    const release = starts > 0 ? 'two' : 'one'
    const version = this.versions.get(id) ?? '0.18.0'
    return { ...raft, id, pid: 2 ** 31 - 1, startedMs: starts, version, release, shards: 2, retired: [] }
  }
}

function unavailable(detail: string): Response {
  return Response.json({ title: 'The request was not applied', detail }, { status: 503 })
}

beforeEach(() => {
  captureOutput()
  const kill = vi.spyOn(process, 'kill').mockImplementation(() => expect.fail('no node runs on this machine'))
  onTestFinished(() => kill.mockRestore())
})

async function simulate(scenario: (cluster: FakeCluster) => Promise<void>): Promise<void> {
  await scenario(new FakeCluster(skippingClock()))
}

/** Runs `restart`, and cuts it off after `requestsMax` requests. Returns whether it needed more. */
async function restartUntilKilled(cluster: FakeCluster, requestsMax: number): Promise<boolean> {
  // From the first lost request on, the command's own clock races ahead, so it ends without time passing for the
  // cluster.
  let aheadMs = 0
  const clock: Clock = {
    now: () => cluster.clock.now() + aheadMs,
    schedule: (delayMs, wake) => cluster.clock.schedule(aheadMs > 0 ? 0 : delayMs, wake),
  }
  const nodes = cluster.connect(requestsMax, () => {
    aheadMs += 60_000
  })
  await restartAll(nodes, '', { release: 'two' }, clock).catch((error: unknown) => {
    if (aheadMs === 0) throw error
  })
  return aheadMs > 0
}

describe('restart', SLOW, () => {
  const restart = (cluster: FakeCluster, nodes = cluster.connect()) =>
    restartAll(nodes, '', { release: 'two' }, cluster.clock)

  test('says which nodes it has restarted if another node fails meanwhile', { tags: 'exhaustive' }, () =>
    simulate(async (cluster) => {
      cluster.intercept = (_, path) => void (path === '/cluster/stop' && cluster.downUntilMs.set('c', Infinity))
      await expect(restart(cluster)).rejects.toThrow(/no response from c .* Restarted: b$/)
      expect(cluster.stopped).toEqual(['b'])
    }),
  )

  test.each(['0.17.1', '0.9.0'])('stops no node if one of them runs %s', (version) =>
    simulate(async (cluster) => {
      cluster.versions.set('c', version)
      await expect(restart(cluster)).rejects.toThrow(/^c runs a release before 0.18.0: .* No node was restarted$/)
      expect(cluster.stopped).toEqual([])
    }),
  )

  test('stops no second node if the first does not come back', { tags: 'exhaustive' }, () =>
    simulate(async (cluster) => {
      cluster.intercept = (id, path) => void (path === '/cluster/stop' && cluster.downUntilMs.set(id, Infinity))
      await expect(restart(cluster)).rejects.toThrow(/^b is not back after 60 s.* Asked to stop but not back yet: b$/)
      expect(cluster.stopped).toEqual(['b'])
    }),
  )

  test('continues if a node stops before it has responded to the request', () =>
    simulate(async (cluster) => {
      cluster.intercept = (_, path) => {
        if (path === '/cluster/stop') throw fetchError('ECONNRESET')
        return undefined
      }
      await restart(cluster)
      expect(cluster.stopped).toEqual(['b', 'c', 'a'])
    }))

  test('signals no local process if a listed node does not identify its process', () =>
    simulate(async (cluster) => {
      cluster.intercept = (_, path) => {
        if (path === '/dashboard/node') throw fetchError('ECONNRESET')
        return undefined
      }
      await expect(restart(cluster)).rejects.toThrow('b stopped responding before it could be restarted')
      cluster.intercept = (_, path) => (path === '/dashboard/node' ? unavailable('busy') : undefined)
      await restart(cluster)
      expect(cluster.stopped).toEqual(['b', 'c', 'a'])
    }))

  test('restarts each node once, wherever it is interrupted and however often it runs', {
    tags: 'exhaustive',
  }, async () => {
    let wasKilled = true
    for (let requestsMax = 0; wasKilled; requestsMax++)
      await simulate(async (cluster) => {
        wasKilled = await restartUntilKilled(cluster, requestsMax)
        await restart(cluster)
        await restart(cluster)
        expect(cluster.stopped, `killed after ${requestsMax} requests`).toEqual(['b', 'c', 'a'])
        expect(cluster.downMax).toBe(1)
      })
  })
})
