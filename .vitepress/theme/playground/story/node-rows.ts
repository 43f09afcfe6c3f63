/** What the nodes' rows show at one time. All of it is what the nodes have published. */
import type { Cuts, NodeState, Run } from '#minikv-checks/playground/protocol'
import { HUES, hueOf } from '../../figures/cluster/view-model.ts'
import { isCutOff, membersOf } from '../cluster-scene.ts'
import type { Note } from '../key-events/run-queries.ts'
import { isPreCandidate, lastIndexOf } from '../narration.ts'
import { valueOn } from './client.ts'

/** An entry, or a snapshot. Columns count from 0. */
export interface Cell {
  readonly column: number
  readonly span: number
  readonly heading: string
  readonly text: string
  /** All that it shows, in words. */
  readonly title: string
  readonly classes: readonly string[]
}

export interface NodeRow {
  readonly node: string
  /** Its role and term. */
  readonly status: string
  readonly isLeader: boolean
  readonly isDown: boolean
  /** What is wrong with the node or its links. */
  readonly fault: string | undefined
  readonly cells: readonly Cell[]
  /** Why there are no cells, or what precedes them. */
  readonly remark: string | undefined
  /** It is null if the key isn't set, and undefined if the node doesn't tell. */
  readonly value: string | null | undefined
  readonly notes: readonly (Note & { readonly column: number })[]
  readonly classes: readonly (string | false)[]
}

/** What the rows depend on. */
export interface Moment {
  readonly run: Run
  readonly states: readonly NodeState[]
  readonly links: Cuts['links']
  readonly key: string | undefined
  readonly notes: readonly Note[]
  readonly cellCount: number
}

/** Returns the class of a term's hue. */
type Palette = (term: number) => string

/** Returns the index of the first column, so that the longest log's end is visible. */
export function firstIndexOf({ states, cellCount }: Pick<Moment, 'states' | 'cellCount'>): number {
  return Math.max(1, ...states.map((state) => lastIndexOf(state) - cellCount + 1))
}

/** Whether the entries have their commands. Otherwise an entry with only a term says nothing about what it holds. */
export function hasCommands({ states }: Run): boolean {
  return states.some(({ commands }) => commands?.some(Boolean))
}

/** Entries with the same index are in the same column of every row. */
export function nodeRowsOf(moment: Moment): readonly NodeRow[] {
  const { states, links, key, notes, cellCount } = moment
  const first = firstIndexOf(moment)
  const members = membersOf(states)
  const palette = paletteOf(moment)
  return states.map((state) => {
    const { node, condition, term } = state
    const isOutside = members?.includes(node) === false && state.role !== 'leader'
    const role = isOutside ? 'not a member' : isPreCandidate(state) ? 'pre-vote' : state.role
    const status = [
      (condition !== 'down' || isOutside) && role,
      condition !== 'down' && !isOutside && term && `term ${term}`,
    ]
    const columnOf = ({ index }: Note) => Math.max(0, Math.min(cellCount - 1, (index ?? first) - first))
    // A note on an earlier entry points at the snapshot, if that is drawn.
    const isInSight = ({ index = first }: Note) => Math.max(index, state.snapshotIndex ?? 0) >= first
    return {
      node,
      status: status.filter(Boolean).join(', '),
      isLeader: state.role === 'leader' && condition !== 'down',
      isDown: condition === 'down',
      fault: faultOf(state, states.length, links),
      cells: [...snapshotOf(moment, state, first), ...entriesOf(moment, state, first, palette)],
      remark: remarkOf(moment, state, first),
      value: valueOn(state, key),
      notes: notes
        .filter((note) => note.node === node && isInSight(note))
        .map((note) => ({ ...note, column: columnOf(note) })),
      classes: [
        `is-${condition}`,
        palette(term ?? 0),
        isOutside && 'is-outside',
        notes.some((note) => note.node === node) && 'has-note',
      ],
    }
  })
}

/**
 * Terms cycle through a few hues. So that the entries of two terms don't look alike, a term whose hue is taken by the
 * entries of another gets one that no entry has, while there is one.
 */
function paletteOf({ run, states }: Moment): Palette {
  const nowMs = Math.max(...states.map(({ atMs }) => atMs))
  const terms = run.states.flatMap(({ atMs, terms = [] }) => (atMs <= nowMs ? terms : []))
  const logged = new Map<number, string>()
  const choose = (term: number) => {
    const taken = [...logged.values()]
    const hues = Array.from({ length: HUES }, (_, offset) => hueOf(term + offset))
    return logged.get(term) ?? hues.find((hue) => !taken.includes(hue)) ?? hueOf(term)
  }
  for (const term of new Set(terms)) logged.set(term, choose(term))
  return choose
}

function faultOf({ node, condition, disk }: NodeState, nodeCount: number, links: Cuts['links']): string | undefined {
  if (condition !== 'up') return condition
  if (isCutOff(node, nodeCount, links)) return 'cut off'
  if (links.filter(({ to }) => to === node).length === nodeCount - 1) return 'receives nothing'
  return disk === 'working' ? undefined : `disk ${disk}`
}

/** Whether a node runs again, and has published nothing since. */
function isStarting({ states }: Run, state: NodeState): boolean {
  if (state.condition !== 'up' || state.role !== undefined || state.terms !== undefined) return false
  return states.some(({ node, atMs, condition }) => node === state.node && atMs <= state.atMs && condition === 'down')
}

function remarkOf({ run }: Moment, state: NodeState, first: number): string | undefined {
  if (isStarting(run, state)) return 'has restarted'
  const last = lastIndexOf(state)
  if (state.terms === undefined || last >= first) return undefined
  return last === 0 ? 'no entries' : `its log ends at entry ${last}`
}

/** A snapshot has the value that its node published while it had applied just that snapshot. */
function snapshotOf({ run, key }: Moment, state: NodeState, first: number): readonly Cell[] {
  const { node, atMs, snapshotIndex = 0 } = state
  if (snapshotIndex < first) return []
  const loaded = run.states.findLast(
    (each) =>
      each.node === node &&
      each.atMs <= atMs &&
      each.snapshotIndex === snapshotIndex &&
      each.appliedIndex === snapshotIndex,
  )
  const value = loaded && valueOn({ ...loaded, condition: 'up' }, key)
  const text = typeof value === 'string' ? `${key} = ${value}` : `up to ${snapshotIndex}`
  const title = `a snapshot up to entry ${snapshotIndex}`
  return [{ column: 0, span: snapshotIndex - first + 1, heading: 'snapshot', text, title, classes: ['is-snapshot'] }]
}

function entriesOf({ run }: Moment, state: NodeState, first: number, palette: Palette): readonly Cell[] {
  const { terms = [], commands = [], firstIndex = 1, commitIndex } = state
  const knowsCommands = hasCommands(run)
  return terms.flatMap((term, at) => {
    const index = firstIndex + at
    if (index < first) return []
    const command = knowsCommands ? commands[at] : undefined
    const members = /^members (.*)/.exec(command ?? '')?.[1]
    const commit = commitIndex === undefined ? undefined : index <= commitIndex ? 'committed' : 'not committed'
    const content = command === '' ? 'no-op' : (command ?? '')
    return {
      column: index - first,
      span: 1,
      heading: members === undefined ? `term ${term}` : 'members',
      text: members?.replaceAll(' ', ', ') ?? content,
      title: [`entry ${index} of term ${term}`, content, commit].filter(Boolean).join(', '),
      classes: [palette(term), ...(commit ? [commit === 'committed' ? 'is-committed' : 'is-open'] : [])],
    }
  })
}
