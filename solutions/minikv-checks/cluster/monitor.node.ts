/**
 * Follows each node's role and term through `INFO`, and checks the promises about them.
 *
 * A node that campaigns, votes or wins sends something new, so the monitor asks then. It uses the simulated kernel
 * directly, which costs less than a socket, and keeps its requests out of the replay. These requests are still a large part
 * of a run's work, so it rarely asks a node that keeps publishing a state which agrees with its last answer.
 */
import type { Nodes } from '#minikv-checks/cluster/network.node'
import { CLIENT_HOST, type Lab } from '#minikv-checks/harness/lab.node'
import type { Life } from '#minikv-checks/harness/program.node'
import { encode } from '#minikv-checks/harness/reply'
import { Broken, type Topic } from '#minikv-checks/harness/story'
import { type NodeState, readState, type Snapshot } from '#minikv-checks/inspection/node-state'
import type { KernelSocket } from '#sim/network/socket'

const INFO = Buffer.from(encode(['INFO']))
const POLL_MS = 100
/** A node's published state replaces at most this many regular polls in a row. */
const SKIPPED_POLLS_MAX = 4
/** After this many unchanged answers, a node is asked again only by the next regular poll. */
const UNCHANGED_MAX = 6

/** What is known about one process. */
interface View {
  readonly life: Life | undefined
  socket: KernelSocket | 'connecting' | undefined
  input: string
  request: 'none' | 'sent' | 'outdated'
  unchanged: number
  /** When the process last published a state that agreed with its last answer, unless a later state didn't. */
  confirmedMs: number | undefined
  skippedPolls: number
  role: string | undefined
  members: string | undefined
  isLeader: boolean
  term: number
}

export class Monitor {
  /** The leader of each term. */
  readonly leaders = new Map<number, string>()
  /** Each change of a node's role or term. */
  readonly history: Snapshot[] = []
  /** When the latest leader was first seen. */
  electedMs = 0
  /** Whether the regular poll can skip a node, because its last answer is known to hold. */
  isKnown = (_node: string): boolean => false
  readonly #lab: Lab
  readonly #views = new Map<string, View>()
  /** The last term that each node has reported, in any of its processes. */
  readonly #terms = new Map<string, number>()

  constructor(lab: Lab, nodes: Nodes) {
    this.#lab = lab
    const pollAll = () => {
      for (const node of nodes) {
        if (this.isKnown(node) || this.#skipsPoll(node)) this.#view(node).unchanged = 0
        else this.refresh(node)
      }
      lab.world.at(lab.world.nowMs + POLL_MS, pollAll)
    }
    pollAll()
  }

  /** The highest term that has had a leader, or -1. */
  get lastTerm(): number {
    return Math.max(-1, ...this.leaders.keys())
  }

  /** The term that the node's current process last reported, or -1. */
  term(node: string): number {
    return this.#view(node).term
  }

  /** The role that the node's current process last reported. */
  role(node: string): string | undefined {
    return this.#view(node).role
  }

  /** What followed `members:` in the last answer of the node's current process. */
  members(node: string): string | undefined {
    return this.#view(node).members
  }

  isLeader(node: string): boolean {
    return this.#view(node).isLeader && this.#lab.program(node).isRunning
  }

  /** Asks a node, however often it was asked before. */
  refresh(node: string): void {
    this.#view(node).unchanged = 0
    this.#poll(node)
  }

  /** Call it when a node has sent something new. */
  onNews(node: string): void {
    const [view, { world }] = [this.#view(node), this.#lab]
    if (view.confirmedMs === undefined) return this.#poll(node)
    // The node may publish the state behind its message later in the same event.
    const { nowMs } = world
    world.at(nowMs, () => view.confirmedMs !== nowMs && this.#poll(node))
  }

  /** Call it with each state that a node publishes. */
  onPublished(node: string, { role, term, members }: NodeState): void {
    const view = this.#view(node)
    const hasMembers = members === undefined || `${members}` === view.members
    const agrees = role !== undefined && role === view.role?.toLowerCase() && term === view.term && hasMembers
    const hadAgreed = view.confirmedMs !== undefined
    view.confirmedMs = agrees ? this.#lab.world.nowMs : undefined
    if (hadAgreed && !agrees) this.refresh(node)
  }

  #skipsPoll(node: string): boolean {
    const view = this.#view(node)
    const isRecent = this.#lab.world.nowMs - (view.confirmedMs ?? -Infinity) <= POLL_MS
    view.skippedPolls = isRecent && view.skippedPolls < SKIPPED_POLLS_MAX ? view.skippedPolls + 1 : 0
    return view.skippedPolls > 0
  }

  #poll(node: string): void {
    const view = this.#view(node)
    if (view.unchanged >= UNCHANGED_MAX || view.socket === 'connecting') return
    if (view.socket === undefined) return this.#connect(node, view)
    if (view.request === 'none') view.socket.write(INFO)
    view.request = view.request === 'none' ? 'sent' : 'outdated'
  }

  #view(node: string): View {
    const { life } = this.#lab.program(node)
    let view = this.#views.get(node)
    if (view === undefined || view.life !== life) {
      view = {
        life,
        socket: undefined,
        input: '',
        request: 'none',
        unchanged: 0,
        confirmedMs: undefined,
        skippedPolls: 0,
        role: undefined,
        members: undefined,
        isLeader: false,
        term: -1,
      }
      this.#views.set(node, view)
    }
    return view
  }

  #connect(node: string, view: View): void {
    if (!this.#lab.program(node).isListening || this.#lab.world.process(CLIENT_HOST) === undefined) return
    view.socket = 'connecting'
    const onClose = () => void Object.assign(view, { socket: undefined, input: '', request: 'none' })
    const accept = (socket: KernelSocket) => {
      view.socket = socket
      return { onBytes: (bytes: Uint8Array) => this.#read(node, view, bytes), onEnd: () => socket.end(), onClose }
    }
    const kernel = this.#lab.world.tcp.kernelOf(CLIENT_HOST)
    kernel.connect({ host: node, port: this.#lab.program(node).port }, accept).then(() => this.#poll(node), onClose)
  }

  #read(node: string, view: View, bytes: Uint8Array): void {
    view.input += Buffer.from(bytes).toString('latin1')
    const [header, length] = /^(?:\$(\d+)|.*)\r\n/.exec(view.input) ?? []
    if (header === undefined || (length !== undefined && view.input.length < header.length + Number(length) + 2)) return
    const { input, request } = view
    Object.assign(view, { input: '', request: 'none' })
    view.role = /^role:([\w-]{1,20})\r$/m.exec(input)?.[1]
    view.members = /^members:(.*)\r$/m.exec(input)?.[1]
    const term = /^term:(\d+)\r$/m.exec(input)?.[1]
    if (term !== undefined) this.#update(node, view, Number(term), /^role:leader\r$/m.test(input))
    if (request === 'outdated') this.#poll(node)
  }

  #update(node: string, view: View, term: number, isLeader: boolean): void {
    const { nowMs: atMs, recording } = this.#lab.world
    const last = this.history.findLast((snapshot) => snapshot.node === node)?.state
    if (view.term !== term || last?.role !== view.role?.toLowerCase()) {
      const state = readState({ role: view.role, term: Math.min(term, Number.MAX_SAFE_INTEGER) }, [])
      this.history.push({ node, atMs, position: recording.length, state, isStart: view.term < 0 })
    }
    const least = this.#terms.get(node) ?? 0
    if (term < least)
      this.#fail(
        'terms',
        "a node's term never decreases",
        `${node} reports term ${term}, but has reported term ${least} before.`,
      )
    this.#terms.set(node, term)
    view.unchanged = term === view.term && isLeader === view.isLeader ? view.unchanged + 1 : 0
    Object.assign(view, { term, isLeader })
    const rival = this.leaders.get(term)
    if (!isLeader || rival === node) return
    this.#lab.note(`${node} leads term ${term}`)
    this.leaders.set(term, node)
    this.electedMs = this.#lab.sim.nowMs
    if (rival !== undefined)
      this.#fail(
        'one leader per term',
        'a term has at most one leader',
        `Both ${rival} and ${node} reported role:leader in term ${term}.`,
      )
  }

  #fail(topic: Topic, promise: string, seen: string): void {
    this.#lab.record(new Broken(promise, seen, { topic }))
  }
}
