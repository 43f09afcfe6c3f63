/**
 * The fault injection endpoint of `--playground`. Each node applies network and disk faults to itself. A request to
 * kill or pause a node can be carried out by any node on the same machine.
 */

import { empty, type HttpResponse } from '#key-value-service/http/message'
import { problem } from '#key-value-service/http/problem'
import type { Handler } from '#key-value-service/http/route'
import { isLocalProcess } from '#key-value-service/process/data-directory-process.node'
import { errorMessage } from '#message-passing/error-message'
import { CAN_PAUSE, type ClusterPoller, type PollerOptions } from '#operations/dashboard/cluster-poller.node'
import type { FaultInjector } from '#operations/dashboard/fault-injection/fault-injector.node'
import type { ServerId } from '#raft/core/messages'
import { explain } from '#serialization/codec/decoded'
import { json } from '#serialization/json/json'
import { literal, optional, string, struct, u53 } from '#serialization/schema'

const FaultRequest = json(
  struct({
    node: string,
    act: literal('pause', 'resume', 'kill', 'cut', 'join', 'fill'),
    /** For `cut` and `join`: the other end of the link. If absent, all of the node's links are affected. */
    from: optional(string),
    /** For `fill`: the free space to leave, in bytes. */
    room: optional(u53),
  }),
)

/** Returns the handler for fault injection requests. */
export function faultInjectionRoutes(
  { id, service, eventLog }: PollerOptions,
  playground: FaultInjector,
  poller: ClusterPoller,
): Handler {
  return async (call, respond) => {
    const decoded = FaultRequest.decode(call.body)
    if (!decoded.ok) return respond(problem('bad-request', explain(decoded.error)))
    const { node, act, from, room = 0 } = decoded.value
    if (!poller.members.includes(node)) return respond(problem('bad-request', `unknown node ${node}`))
    if (act === 'pause' || act === 'resume' || act === 'kill') return respond(await sendSignal(node, act, id, poller))
    if (node !== id) {
      const forward = async () =>
        (await service.others?.forward(node, call)) ?? problem('not-done', `cannot forward the request to node ${node}`)
      const response = await forward()
      // A cut can abort the connection that carries its own response. The retry then uses the node's client port.
      return respond(act === 'cut' && response.status >= 500 ? await forward() : response)
    }
    // The retry of a forwarded cut finds the node cut off already, and is no second event.
    if (act === 'cut' && from === undefined && playground.network.isCut) return respond(empty(204))
    if (act === 'fill') {
      eventLog.record({ atMs: Date.now(), text: `${id} has a full disk for five seconds` })
      await poller.shareEvents() // the next write ends this process, and its event log with it
      playground.fillDisk(room)
    } else {
      eventLog.record({ atMs: Date.now(), text: setLinks(id, playground, act === 'cut', from) })
    }
    respond(empty(204))
  }
}

/** Cuts or restores this node's links, and returns the event text. Both ends of a link produce the same text. */
function setLinks(id: ServerId, playground: FaultInjector, isCut: boolean, from: ServerId | undefined): string {
  if (from === undefined) {
    playground.network.isCut = isCut
    return `${id} was ${isCut ? 'cut off' : 'reconnected'}`
  }
  playground.cutLink(from, isCut)
  return `${[id, from].sort().join(' – ')} was ${isCut ? 'cut' : 'restored'}`
}

const SIGNALS = { pause: 'SIGSTOP', resume: 'SIGCONT', kill: 'SIGKILL' } as const

/** The delay before a node signals its own process, so that the response is sent first. */
const REPLY_MS = 50

async function sendSignal(
  node: ServerId,
  act: keyof typeof SIGNALS,
  own: ServerId,
  { processes }: ClusterPoller,
): Promise<HttpResponse> {
  if (act !== 'kill' && !CAN_PAUSE) return problem('not-done', 'Windows has no signal that pauses a process')
  if (node === own) {
    setTimeout(() => process.kill(process.pid, SIGNALS[act]), REPLY_MS)
    return empty(204)
  }
  const known = processes.of(node)
  if (known === undefined)
    return problem('not-done', `the process ID of ${node} is unknown, because it has not responded yet`)
  if (!(await isLocalProcess(known.pid, known.process)))
    return problem('not-done', `${node} is not running on this machine`)
  try {
    process.kill(known.pid, SIGNALS[act])
    return empty(204)
  } catch (error) {
    return problem('not-done', `${own} cannot signal the process of ${node}: ${errorMessage(error)}`)
  }
}
