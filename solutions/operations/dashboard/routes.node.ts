/**
 * The routes of the dashboard, a page that shows the whole cluster. The page queries one node at a time, and that node
 * queries the others. If that node fails, the page switches to another one, which `dashboard/cors-policy` allows.
 */

import { empty, json } from '#key-value-service/http/message'
import { forwardToLeader, withoutForwardedMark } from '#key-value-service/http/peer-client'
import { problem } from '#key-value-service/http/problem'
import type { Handler, Routes } from '#key-value-service/http/route'
import { toBinaryString } from '#key-value-service/store/binary-string'
import { type ClusterPoller, OVERVIEW_PATH, type PollerOptions } from '#operations/dashboard/cluster-poller.node'
import { memberOrigins } from '#operations/dashboard/cors-policy'
import { faultInjectionRoutes } from '#operations/dashboard/fault-injection/routes.node'
import { dashboardFiles } from '#operations/dashboard/files.node'
import { loadedModules } from '#operations/dashboard/loaded-modules.node'
import type { ServerId } from '#raft/core/messages'
import { explain } from '#serialization/codec/decoded'
import { json as jsonCodec } from '#serialization/json/json'
import { string, struct } from '#serialization/schema'

/** The node that the dashboard displays and controls. */
export interface DashboardOptions extends PollerOptions {
  /** Transfers leadership to another node. Throws a `RangeError` if that node cannot become the leader. */
  handOver(to: ServerId): Promise<void>
  /** The handler of `GET /keys`, as the node's clients see it. */
  readonly listKeys?: Handler | undefined
}

const Leadership = jsonCodec(struct({ to: string }))

/** Returns the routes for the page's files, its data and its actions. */
export function dashboardRoutes(options: DashboardOptions, poller: ClusterPoller): Routes {
  const { id, service, playground, listKeys } = options

  const overview: Handler = ({ headers }, respond) =>
    void poller
      .poll(headers.authorization)
      .then(json, (error: Error) => problem('not-done', error.message))
      .then(respond)

  const leadership: Handler = async ({ body }, respond) => {
    const decoded = Leadership.decode(body)
    if (!decoded.ok) return respond(problem('bad-request', explain(decoded.error)))
    const { to } = decoded.value
    const { leader } = service.status
    const { members } = poller
    if (!members.includes(to)) return respond(problem('bad-request', `unknown node ${to}; members: ${members}`))
    if (leader === to) return respond(empty(204))
    if (leader !== id)
      return respond(problem('not-done', leader === undefined ? 'there is no leader' : `the leader is ${leader}`))
    await options.handOver(to)
    respond(
      service.status.role === 'leader'
        ? problem('not-done', `the leadership transfer to ${to} did not complete`)
        : empty(204),
    )
  }

  return {
    ...dashboardFiles(() => memberOrigins(options)),
    ...poller.routes,
    [OVERVIEW_PATH]: { GET: overview },
    '/dashboard/modules': { GET: (_, respond) => respond(json(loadedModules())) },
    ...(listKeys && { '/dashboard/keys/{node}': { GET: keysThrough(options, listKeys) } }),
    '/leadership': { POST: forwardToLeader(leadership) },
    ...(playground && { '/playground': { POST: faultInjectionRoutes(options, playground, poller) } }),
  }
}

/** Lists keys through the node named in the path, as a client of that node would see them. */
function keysThrough({ id, service }: PollerOptions, listKeys: Handler): Handler {
  return async (call, respond) => {
    const node = toBinaryString(call.key)
    const target = `/keys?${call.query}` // the target to use if the listing queries other nodes
    if (node === id) return listKeys({ ...withoutForwardedMark(call), target }, respond)
    respond(
      (await service.others?.forward(node, call)) ?? problem('not-done', `cannot forward the request to node ${node}`),
    )
  }
}
