/** Routes that report the cluster's status. Clients use them to find the leader. */

import { decodeBody, type HttpResponse, json } from '#key-value-service/http/message'
import type { RouteContext, Routes } from '#key-value-service/http/route'
import type { NodeHealth } from '#key-value-service/service'
import type { ServerId } from '#raft/core/messages'

/** Returns this node's current view of the cluster. */
function clusterView({ service, pid }: RouteContext): object {
  const {
    id,
    role,
    leader = null,
    term,
    commitIndex,
    appliedIndex,
    members,
    learners,
    retired,
    shards,
    transactionMax,
    storage = [],
    notServing,
  } = service.status
  const quotas = storage.map((each) => each.quotaBytes).filter((bytes) => bytes > 0)
  const quotaBytes = quotas.length === 0 ? undefined : Math.min(...quotas)
  const asObjects = (ids: readonly ServerId[] | undefined) => ids?.map((member) => ({ id: member }))
  const known = { members: asObjects(members), learners: asObjects(learners), retired }
  const dataBytes = service.status.storage?.reduce((sum, { usedBytes }) => sum + usedBytes, 0)
  const sizes = { transactionMax, quotaBytes, dataBytes }
  return { id, pid, role, leader, term, commitIndex, appliedIndex, ...known, shards, ...sizes, notServing }
}

/** A node that doesn't respond within this time is reported as unresponsive. */
const STATUS_TIMEOUT_MS = 2_000

/** The same limit if the node checks its health first, which can take it four seconds. */
const HEALTH_TIMEOUT_MS = 6_000

/** The query with which a status route also checks each node, and adds the result as the field `health`. */
export const WITH_HEALTH = 'health=true'

/** Returns the status routes. `about` adds fields to the node's status, such as its release. */
export function statusRoutes(about: () => object = () => ({}), check?: () => Promise<NodeHealth>): Routes {
  const viewOf = (call: RouteContext) => ({ ...clusterView(call), ...about() })
  const checkedViewOf = async (call: RouteContext) => {
    const health = wantsHealth(call) ? await check?.() : undefined
    return { ...viewOf(call), health }
  }
  return {
    '/cluster': {
      GET: async (call, respond) => respond(json(wantsHealth(call) ? await checkedViewOf(call) : viewOf(call))),
    },
    '/cluster/nodes': { GET: (call, respond) => void collectViews(call, checkedViewOf(call)).then(respond) },
  }
}

function wantsHealth({ query }: RouteContext): boolean {
  return query.split('&').includes(WITH_HEALTH)
}

/** Queries every member for its view of the cluster. */
async function collectViews(call: RouteContext, localView: Promise<object>): Promise<HttpResponse> {
  const { others, status } = call.service
  const { id: own, members, learners = [] } = status
  const [target, timeoutMs] = wantsHealth(call)
    ? [`/cluster?${WITH_HEALTH}`, HEALTH_TIMEOUT_MS]
    : ['/cluster', STATUS_TIMEOUT_MS]
  const request = { method: 'GET', target, authorization: call.headers.authorization }
  const fetchView = async (id: ServerId) => {
    if (id === own) return localView
    const answer = await others?.request(id, request, timeoutMs)
    return answer?.status === 200 ? JSON.parse(decodeBody(answer.body)) : null
  }
  const all = [...members, ...learners].map(async (id) => ({ id, seen: await fetchView(id) }))
  return json({ from: own, nodes: await Promise.all(all) })
}
