/** The actions that are available in a given cluster state. */
import type { ClusterSnapshot, ServerSnapshot } from './scene.ts'
import type { RunSpec } from './setups.ts'
import { type Action, type Input, serverNames } from './setups.ts'

/** A button's label and action. The action is `undefined` while it is unavailable. */
export interface ButtonAction {
  readonly text: string
  readonly action: Action | undefined
  /** Whether the action triggers an outage. */
  readonly isCause?: boolean
}

/** Returns the most common actions: crash or restart, partition or reconnect, and send a command. */
export function defaultActions(scene: ClusterSnapshot): readonly ButtonAction[] {
  const leader = latestLeader(scene)?.id
  const down = scene.servers.find(({ condition }) => condition === 'down')?.id
  const stop: ButtonAction = {
    text: `Stop ${leader ?? ''}`.trimEnd(),
    action: leader === undefined ? undefined : { kind: 'crash', server: leader },
  }
  const cutOff: ButtonAction = {
    text: `Cut off ${leader ?? ''}`.trimEnd(),
    action: leader === undefined ? undefined : { kind: 'partition', servers: [leader] },
  }
  return [
    down === undefined ? stop : { text: `Restart ${down}`, action: { kind: 'restart', server: down } },
    scene.cuts.length === 0 ? cutOff : { text: 'Reconnect', action: { kind: 'repair' } },
    { text: 'Send a command', action: { kind: 'command' } },
  ]
}

/** Returns the running leader with the highest term. */
export function latestLeader({ servers }: Pick<ClusterSnapshot, 'servers'>): ServerSnapshot | undefined {
  const leaders = servers.filter(({ condition, role }) => condition === 'up' && role === 'leader')
  return leaders.toSorted((a, b) => b.term - a.term)[0]
}

/** Adapts inputs to a changed setup: removes actions on servers that no longer exist, and all message drops. */
export function changed({ setup, inputs }: RunSpec): RunSpec {
  const names = new Set(serverNames(setup.servers))
  const remains = (input: Input) => input.action.kind !== 'lose' && concerned(input).every((id) => names.has(id))
  return { setup, inputs: inputs.filter(remains) }
}

function concerned({ action }: Input): readonly string[] {
  if (action.kind === 'partition') return action.servers
  return 'server' in action && action.server !== undefined ? [action.server] : []
}
