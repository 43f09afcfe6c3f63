/**
 * Ends a run in which the nodes flood each other. Without it, such a run would compute for minutes before its limit of
 * events, or its first timeout.
 *
 * The limit is a token bucket that no working design empties: it allows a heartbeat and its reply every millisecond, and
 * bursts that grow with the number of the clients' commands.
 */
import { list, type Nodes } from '#minikv-checks/cluster/network.node'
import { CLIENT_HOST, type Lab } from '#minikv-checks/harness/lab.node'
import { Broken } from '#minikv-checks/harness/story'

/** The promise that a flood breaks. */
const NO_FLOOD = 'the nodes do not flood each other with messages'

const WRITES_PER_FOLLOWER_MS = 2.5
const BURST_WRITES = 4_000
/** Each command adds this many writes to the burst, and to each second. A leader may resend every entry on its own. */
const WRITES_PER_COMMAND = 100
/** A write counts several times if it is larger than this, plus a multiple of all that the clients have sent. */
const WRITE_BYTES = 1_000
const BYTES_PER_CLIENT_BYTE = 10

/** From now on, a flood fails the run. */
export function forbidFloods(lab: Lab, nodes: Nodes): void {
  const { world } = lab
  /** `excess` is what the bucket lacks, and `since` where it was last full. */
  let [position, clientBytes, excess, lastMs] = [0, 0, 0, 0]
  let since = { position, atMs: lastMs }
  lab.afterEachEvent(() => {
    if (position === world.recording.length) return
    const allowance = WRITES_PER_COMMAND * lab.calls.length
    excess -= (world.nowMs - lastMs) * (WRITES_PER_FOLLOWER_MS * (nodes.length - 1) + allowance / 1_000)
    lastMs = world.nowMs
    if (excess <= 0) [excess, since] = [0, { position, atMs: lastMs }]
    for (; position < world.recording.length; position++) {
      const entry = world.recording[position]
      if (entry?.kind !== 'write' || entry.flow.to === CLIENT_HOST) continue
      if (entry.flow.from === CLIENT_HOST) clientBytes += entry.bytes.length
      else excess += Math.max(1, entry.bytes.length / (WRITE_BYTES + BYTES_PER_CLIENT_BYTE * clientBytes))
    }
    if (excess > BURST_WRITES + allowance) lab.record(new Broken(NO_FLOOD, describe(lab, since), { topic: 'flood' }))
  })
}

function describe({ world }: Lab, since: { readonly position: number; readonly atMs: number }): string {
  const writes = world.recording
    .slice(since.position)
    .flatMap((entry) => (entry.kind === 'write' ? [entry] : []))
    .filter(({ flow }) => flow.from !== CLIENT_HOST && flow.to !== CLIENT_HOST)
  const senders = list([...new Set(writes.map(({ flow }) => flow.from))])
  const kilobytes = Math.round(writes.reduce((sum, { bytes }) => sum + bytes.length, 0) / 1_000)
  const amount = `${writes.length.toLocaleString('en')} messages (${kilobytes.toLocaleString('en')} KB)`
  const advice = 'Look for a message that is sent again as soon as its reply arrives.'
  return `${senders} sent ${amount} in ${Math.ceil(world.nowMs - since.atMs)} ms. ${advice}`
}
