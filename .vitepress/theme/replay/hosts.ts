/** Each host's status, state, disk and log at any event of a run, with what the event's step changed. */
import { type DiskEntry, isFault, type ReplayEvent } from '#message-passing/simulation/replay'
import { countUpToEvent, lastUpToEvent } from '../sorted.ts'
import { changesOf, fieldsOf, formatValue } from './changes.ts'

type Indexed<T> = T & { readonly index: number }
type Condition = 'up' | 'down' | 'paused'

export interface HostSnapshot {
  readonly host: string
  readonly condition: Condition
  /** The hosts to which its link is cut. */
  readonly cutFrom: readonly string[]
  /** The last state that the host reported since it started. */
  readonly state: readonly { readonly name: string; readonly value: string; readonly isNew: boolean }[]
  readonly changes: readonly string[]
  /** Unsynced keys first, and then the most recently changed. */
  readonly disk: readonly (DiskEntry & { readonly isNew: boolean })[]
  readonly log: readonly Indexed<{ readonly atMs: number; readonly text: string }>[]
}

interface History {
  readonly conditions: Indexed<{ readonly condition: Condition }>[]
  readonly states: Indexed<{ readonly state: unknown }>[]
  readonly links: Map<string, Indexed<{ readonly isCut: boolean }>[]>
  readonly disk: Map<string, Indexed<DiskEntry>[]>
  readonly log: HostSnapshot['log'][number][]
}

const LOG_LINES_MAX = 3
const CONDITION_AFTER: Readonly<Partial<Record<ReplayEvent['kind'], Condition>>> = {
  crash: 'down',
  restart: 'up',
  pause: 'paused',
  resume: 'up',
}

export class HostTimeline {
  readonly #hosts: ReadonlyMap<string, History>
  /** The first event of each step: a message, a timer, a sync or a fault, with all that the host does at once in response. */
  readonly #steps: Indexed<object>[] = []
  #previous: ReplayEvent | undefined

  constructor(hosts: readonly string[]) {
    this.#hosts = new Map(
      hosts.map((host) => [host, { conditions: [], states: [], links: new Map(), disk: new Map(), log: [] }]),
    )
  }

  /** Whether any host ever reports its state. */
  get hasState(): boolean {
    return [...this.#hosts.values()].some(({ states }) => states.some(({ state }) => state !== undefined))
  }

  /** Indexes the next event. */
  add(event: ReplayEvent, index: number): void {
    if (startsStep(event, this.#previous)) this.#steps.push({ index })
    this.#previous = event
    const history = event.kind === 'broken' ? undefined : this.#hosts.get(event.host)
    if (history === undefined) return
    const condition = CONDITION_AFTER[event.kind]
    const isDown = history.conditions.at(-1)?.condition === 'down'
    if (condition !== undefined && (!isDown || event.kind === 'restart')) history.conditions.push({ index, condition })
    if (event.kind === 'crash') history.states.push({ index, state: undefined })
    if (event.kind === 'state' && !isDown) history.states.push({ index, state: event.state })
    if (event.kind === 'note' && event.topic === undefined)
      history.log.push({ index, atMs: event.atMs, text: event.text })
    if (event.kind === 'cut' || event.kind === 'repair')
      append(history.links, event.to, { index, isCut: event.kind === 'cut' })
    for (const entry of event.disk ?? []) append(history.disk, entry.key, { ...entry, index })
  }

  /** Returns the state that a host had after the event at `index`. */
  stateAt(host: string, index: number): unknown {
    return lastUpToEvent(this.#hosts.get(host)?.states ?? [], index)?.state
  }

  /** Returns the hosts after the step that contains the event at `index`. */
  at(index: number): readonly HostSnapshot[] {
    const step = countUpToEvent(this.#steps, index)
    const [first, last] = [this.#steps[step - 1]?.index ?? 0, (this.#steps[step]?.index ?? Infinity) - 1]
    return [...this.#hosts].map(([host, { conditions, links, disk, log }]) => {
      const [before, after] = [this.stateAt(host, first - 1), this.stateAt(host, last)]
      const earlier = fieldsOf(before)
      const logged = countUpToEvent(log, last)
      return {
        host,
        condition: lastUpToEvent(conditions, last)?.condition ?? 'up',
        cutFrom: [...links].filter(([, changes]) => lastUpToEvent(changes, last)?.isCut).map(([to]) => to),
        state: [...fieldsOf(after)].map(([name, value]) => ({
          name,
          value: formatValue(value),
          isNew: changesOf(earlier.get(name), value).length > 0,
        })),
        changes: [
          ...(before === undefined || after === undefined ? [] : changesOf(before, after)),
          ...diskChanges(disk, first, last),
        ],
        disk: [...disk.values()]
          .flatMap((entries) => lastUpToEvent(entries, last) ?? [])
          .filter((entry) => entry.value !== undefined || entry.unsynced !== undefined || entry.index >= first)
          .sort((one, other) => Number(!one.unsynced) - Number(!other.unsynced) || other.index - one.index)
          .map(({ index, ...entry }) => ({ ...entry, isNew: index >= first })),
        log: log.slice(Math.max(0, logged - LOG_LINES_MAX), logged),
      }
    })
  }
}

/** Describes how the events from `first` to `last` changed the values of existing keys. */
function diskChanges(disk: History['disk'], first: number, last: number): readonly string[] {
  return [...disk].flatMap(([key, entries]) => {
    const [before, after] = [lastUpToEvent(entries, first - 1)?.value, lastUpToEvent(entries, last)?.value]
    return before === undefined || before === after
      ? []
      : changesOf(parsed(before), after && parsed(after), `disk ${key}`)
  })
}

function parsed(value: string): unknown {
  try {
    return JSON.parse(value)
  } catch {
    return value // abridged, or plain text
  }
}

/** Whether two consecutive events are the same change to different links, as in a partition. */
export function isSameFault(event: ReplayEvent, previous: ReplayEvent | undefined): boolean {
  return isFault(event) && 'to' in event && event.kind === previous?.kind && event.atMs === previous.atMs
}

function startsStep(event: ReplayEvent, previous: ReplayEvent | undefined): boolean {
  if (previous === undefined || previous.kind === 'broken' || event.kind === 'broken') return true
  if (isFault(event)) return !isSameFault(event, previous)
  return (
    event.kind === 'receive' || event.topic === 'sync' || event.host !== previous.host || event.atMs !== previous.atMs
  )
}

function append<T>(lists: Map<string, T[]>, key: string, item: T): void {
  const list = lists.get(key) ?? []
  list.push(item)
  lists.set(key, list)
}
