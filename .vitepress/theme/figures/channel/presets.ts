/** Presets for the channel figure. */
import type { Action, Input, Setup } from './events.ts'

type PresetName = 'backpressure' | 'rendezvous' | 'balance' | 'starved'

export interface Preset {
  readonly name: PresetName
  readonly label: string
  readonly setup: Setup
}

const backpressure: Setup = { seed: 3, capacity: 4, producers: 3, consumers: 2, produceMs: 1_200, consumeMs: 1_800 }

export const FIRST_PRESET: Preset = { name: 'backpressure', label: 'Faster producers', setup: backpressure }

export const PRESETS: readonly Preset[] = [
  FIRST_PRESET,
  {
    name: 'starved',
    label: 'Faster consumers',
    setup: { ...backpressure, producers: 2, consumers: 4, produceMs: 1_600 },
  },
  {
    name: 'balance',
    label: 'Balanced',
    setup: { ...backpressure, capacity: 6, produceMs: 1_800, consumers: 3, consumeMs: 1_800 },
  },
  {
    name: 'rendezvous',
    label: 'Rendezvous',
    setup: { ...backpressure, capacity: 0, producers: 2, produceMs: 1_400 },
  },
]

/** minikv's mailbox. At its highest speed, the one consumer outruns the producers. */
export const MAILBOX: Preset = {
  name: 'backpressure',
  label: 'A mailbox',
  setup: { ...backpressure, consumers: 1, produceMs: 1_800, consumeMs: 1_500 },
}

/** The time that the figure shows initially. */
export const OPENING_MS = 6_000

/** Returns the settings in effect at `nowMs`: the setup with all earlier inputs applied. */
export function conditionsAt(setup: Setup, inputs: readonly Input[], nowMs: number): Setup {
  const changes = inputs.filter((input) => input.atMs <= nowMs).map(({ action }) => changeOf(action))
  return Object.assign({}, setup, ...changes)
}

function changeOf(action: Action): Partial<Setup> {
  switch (action.kind) {
    case 'producers':
      return { producers: action.count }
    case 'consumers':
      return { consumers: action.count }
    case 'produce':
      return { produceMs: action.everyMs }
    case 'consume':
      return { consumeMs: action.everyMs }
    default:
      return {}
  }
}

/**
 * Appends an action at `nowMs`, and discards all later inputs. Dragging a slider while playback is paused produces a
 * single input.
 */
export function withAction(inputs: readonly Input[], nowMs: number, action: Action): readonly Input[] {
  const atMs = Math.round(nowMs)
  const before = inputs.filter((input) => input.atMs <= atMs)
  const last = before.at(-1)
  const dragged = last?.atMs === atMs && last.action.kind === action.kind && !action.kind.startsWith('cancel')
  return [...(dragged ? before.slice(0, -1) : before), { atMs, action }]
}
