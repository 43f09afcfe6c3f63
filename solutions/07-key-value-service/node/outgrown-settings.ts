/**
 * Keeps a cluster from outgrowing the settings that protect a founder against a lost data directory, and warns a founder
 * whose cluster has done so.
 *
 * A founder with an empty directory bootstraps a cluster once all nodes in its settings have reported that they are
 * empty too (see `bootstrapOrJoin`). It does not wait for members that joined later, because only the lost log named
 * them. A sole founder therefore bootstraps at once, and acknowledges writes until one of those members rejects it.
 */
import type { NodeConfig } from '#key-value-service/config/node-config'
import type { Status } from '#key-value-service/service'
import { errorMessage } from '#message-passing/error-message'
import { type Configuration, type MembersChange, serversIn } from '#raft/core/configuration'

/** The settings that decide whether a node with an empty directory bootstraps a cluster. */
export type FounderSettings = Pick<NodeConfig, 'id' | 'founders' | 'members' | 'mustExist'>

/** With this many nodes in its settings, a founder is as safe as in a cluster that began with three nodes. */
const NAMED_MIN = 3

/**
 * Returns why a sole founder must not add this member, or `undefined` if it may. `reread` returns the settings that the
 * node's next start would have, so that the operator can correct `node.json` without a restart.
 */
export function rejectUnsafeGrowth(
  settings: FounderSettings,
  reread: () => FounderSettings,
  change: MembersChange,
  { members, learners = [] }: Pick<Status, 'members' | 'learners'>,
): string | undefined {
  const { id } = settings
  const isGrowth = change.kind === 'add' && ![...members, ...learners].includes(change.id)
  if (!isGrowth || members.some((member) => member !== id) || !bootstrapsAlone(settings)) return undefined
  const risk = `${id} founded the cluster alone, and would start a second cluster if it lost its data directory`
  try {
    if (!bootstrapsAlone(reread())) return undefined
  } catch (error) {
    return `${risk}. It needs the setting "existing", but cannot read its settings: ${errorMessage(error)}`
  }
  return `${risk}. Add "existing": true to the node.json on its machine, or start it with --existing, and try again`
}

function bootstrapsAlone({ id, founders, members, mustExist }: FounderSettings): boolean {
  return !mustExist && [...founders, ...members.keys()].every((named) => named === id)
}

/**
 * Returns a function that observes the cluster's configurations, and calls `warn` at most once. It does not warn if
 * `reread` shows that the operator has corrected the settings since the node started.
 */
export function outgrownSettingsCheck(
  { id, founders, members, mustExist }: FounderSettings,
  reread: () => FounderSettings,
  warn: (text: string) => void,
): (configuration: Configuration) => void {
  const named = new Set([...founders, ...members.keys()])
  let isWatching = !mustExist && founders.includes(id) && named.size < NAMED_MIN
  return (configuration) => {
    if (!isWatching || serversIn(configuration).every((server) => named.has(server))) return
    isWatching = false
    try {
      const next = reread()
      if (next.mustExist || serversIn(configuration).every((server) => next.members.has(server))) return
    } catch {
      // Settings that cannot be read are no reason to omit the warning.
    }
    const loss =
      named.size === 1 ? 'it lost its data directory' : `${[...named].join(' and ')} lost their data directories`
    warn(
      `the cluster has outgrown the settings of ${id}, which would start a second cluster if ${loss}. Before its next start, add --existing to its command, or "existing": true to its node.json`,
    )
  }
}
