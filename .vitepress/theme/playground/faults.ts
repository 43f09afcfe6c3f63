/** The buttons that cause and repair each stage's faults. They keep their places, so that the focus stays on them. */
import type { Action, Cuts, Message, NodeState } from '#minikv-checks/playground/protocol'
import { isCutOff } from './cluster-scene.ts'
import type { Aim } from './use-aim.ts'

/** A button. It is disabled if it has no action. */
export interface Fault {
  readonly text: string
  readonly action: Action | undefined
  readonly isCause: boolean
}

/** What the buttons depend on. */
export interface Moment {
  readonly stage: number
  readonly situation: string | undefined
  /** Whether the route has explained syncs and power failures by now. */
  readonly knowsSyncs: boolean
  readonly aim: Aim | undefined
  readonly states: readonly NodeState[]
  readonly links: Cuts['links']
  /** The oldest message in flight. */
  readonly message: Message | undefined
}

/** `main` is always visible, and `more` is folded. */
export interface Faults {
  readonly main: readonly Fault[]
  readonly more: readonly Fault[]
}

const cause = (text: string, isPossible: boolean, action: Action): Fault => ({
  text,
  action: isPossible ? action : undefined,
  isCause: true,
})
const repair = (text: string, isPossible: boolean, action: Action): Fault => ({
  ...cause(text, isPossible, action),
  isCause: false,
})

export function faultsOf(moment: Moment): Faults {
  return moment.stage >= 5 ? clusterFaults(moment) : serverFaults(moment)
}

function serverFaults({ stage, knowsSyncs, aim }: Moment): Faults {
  const isThere = aim !== undefined
  const disk = aim?.state.disk ?? 'working'
  const kill = cause('Kill the process', aim?.state.condition === 'up', { kind: 'kill' })
  const power = cause('Cut the power', isThere, { kind: 'power-failure' })
  const restart = repair('Restart', isThere, { kind: 'restart' })
  const fill =
    disk === 'full'
      ? repair('Free the disk', true, { kind: 'disk', state: 'working' })
      : cause('Fill the disk', isThere, { kind: 'disk', state: 'full' })
  const stall =
    disk === 'stalled'
      ? repair('Let syncs finish', true, { kind: 'disk', state: 'working' })
      : cause('Stall the disk', isThere, { kind: 'disk', state: 'stalled' })
  if (!knowsSyncs) return { main: [kill, restart], more: [] }
  if (stage === 3) return { main: aim?.state.condition === 'down' ? [restart] : [], more: [kill, power] }
  if (stage === 4) return { main: [fill, kill, power, restart], more: [stall] }
  return { main: [kill, power, restart], more: [fill, stall] }
}

function clusterFaults({ stage, situation, aim, states, links, message }: Moment): Faults {
  const node = aim?.target ?? 'leader'
  const who = aim?.label ?? 'the leader'
  const condition = aim?.state.condition
  const isRunning = condition === 'up' || condition === 'paused'
  const isConnected = aim !== undefined && !isCutOff(aim.state.node, states.length, links)
  const down = states.filter((state) => state.condition === 'down').map((state) => state.node)
  const paused = states.find((state) => state.condition === 'paused')?.node
  const pairs = states.flatMap(({ node: from }, at) => states.slice(at + 1).map(({ node: to }) => ({ from, to })))
  return {
    main: [
      ...(situation === 'lost-append' ? [cause('Lose the next append', true, { kind: 'drop-next' })] : []),
      cause(`Cut off ${who}`, isConnected, { kind: 'partition', nodes: [node] }),
      repair('Reconnect', links.length > 0, { kind: 'heal' }),
      cause(`Kill ${who}`, isRunning, { kind: 'kill', node }),
      repair(`Restart ${down.join(', ')}`.trim(), down.length > 0, { kind: 'restart', node: 'down' }),
    ],
    more: [
      cause(`Pause ${who}`, condition === 'up', { kind: 'pause', node }),
      repair(`Resume ${paused ?? ''}`.trim(), paused !== undefined, { kind: 'resume', node: paused ?? node }),
      cause(`Cut the power of ${who}`, aim !== undefined, { kind: 'power-failure', node }),
      repair(`Restart only ${who}`, aim !== undefined, { kind: 'restart', node }),
      ...(stage >= 6 ? [cause(`Send SIGTERM to ${who}`, condition === 'up', { kind: 'stop', node })] : []),
      ...pairs.map(({ from, to }) => linkFault(from, to, links)),
      {
        text: 'Drop a message in flight',
        action: message && { kind: 'drop', from: message.from, to: message.to },
        isCause: true,
      },
    ],
  }
}

/** Returns the button that cuts a link, or repairs it. */
export function linkFault(from: string, to: string, links: Cuts['links']): Fault {
  return links.some((link) => [from, to].includes(link.from) && [from, to].includes(link.to))
    ? repair(`Repair link ${from}–${to}`, true, { kind: 'repair', from, to })
    : cause(`Cut link ${from}–${to}`, true, { kind: 'cut', from, to })
}
