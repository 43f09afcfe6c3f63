/** Follows the state that the nodes publish, and checks Raft's rules on it. */
import { subscribe } from 'node:diagnostics_channel'
import { errorMessage } from '#message-passing/error-message'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { Broken } from '#minikv-checks/harness/story'
import { LESSONS, type Lesson } from '#minikv-checks/inspection/lessons'
import { type NodeState, readState } from '#minikv-checks/inspection/node-state'
import { currentProcess } from '#sim/host-process.node'

/** A node's state from one moment on. */
export interface Snapshot {
  readonly node: string
  /** The time of the recording, and its length at that time. */
  readonly atMs: number
  readonly position: number
  readonly state: NodeState
}

/** A rule that a node broke. */
export interface BrokenRule {
  /** A clause, such as "a node votes once in a term". */
  readonly rule: string
  /** What happened, in sentences. */
  readonly seen: string
  readonly lesson: Lesson
  readonly node: string
  readonly atMs: number
  readonly position: number
}

/** A thread runs one simulation at a time. */
let onPublish: ((published: unknown) => void) | undefined

export class Inspector {
  /** Every change of a node's state, in order. It stays empty if the program publishes nothing. */
  readonly history: Snapshot[] = []
  /** The first rule that broke. */
  broken: BrokenRule | undefined
  /** Called for that rule. By default, it ends the run. */
  onBroken = ({ rule, seen }: BrokenRule): void => this.#lab.record(new Broken(rule, seen))
  readonly #lab: Lab
  readonly #nodes: readonly string[]
  readonly #latest = new Map<string, string>()

  constructor(lab: Lab, nodes: readonly string[]) {
    this.#lab = lab
    this.#nodes = nodes
    if (onPublish === undefined) subscribe('minikv', (published) => onPublish?.(published))
    onPublish = (published) => this.#observe(published)
  }

  #observe(published: unknown): void {
    const { world } = this.#lab
    const host = currentProcess.getStore()
    if (host === undefined || world.process(host.name) !== host || !this.#nodes.includes(host.name)) return
    const moment = { node: host.name, atMs: world.nowMs, position: world.recording.length }
    try {
      const state = readState(published, this.#nodes)
      const text = JSON.stringify(state)
      if (this.#latest.get(host.name) !== text) this.history.push({ ...moment, state })
      this.#latest.set(host.name, text)
    } catch (error) {
      if (this.broken !== undefined) return
      const seen = `In the state that ${host.name} published, ${errorMessage(error)}`
      this.broken = { ...moment, rule: 'the published state is well-formed', seen, lesson: LESSONS.publishState }
      this.onBroken(this.broken)
    }
  }
}
