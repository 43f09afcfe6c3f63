/** The files that a run of processes leaves behind, because it can't be repeated. */
import { appendFileSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { WORKLOADS } from '#challenges/catalog'
import { unquoteLongIntegers } from '#challenges/harness/long-integers'
import { formatValue, type History } from '#challenges/harness/workload'
import { latencyPlot } from '#challenges/processes/latency-plot'
import { errorMessage } from '#message-passing/error-message'

/** Bounds on the disk space. */
export interface FolderLimits {
  /** The oldest runs are deleted when there are more than this many, or when they take more than `totalBytes`. */
  readonly runs: number
  readonly totalBytes: number
  /** The logs of all nodes of a run. A log that outgrows its share loses its oldest part. */
  readonly logBytes: number
  /** Beyond this size, the history's bodies are abridged. */
  readonly historyBytes: number
}

const MIB = 2 ** 20
const LIMITS: FolderLimits = { runs: 20, totalBytes: 512 * MIB, logBytes: 128 * MIB, historyBytes: 256 * MIB }
const BUFFER_CHARACTERS = 16_384
const RUN_NAME = /^\d{8}T\d{9}Z-(.+)$/

/** One run's folder. A disk that fails doesn't change the verdict: `problem` says what happened. */
export class RunFolder {
  readonly path: string
  problem: string | undefined
  readonly #parent: string
  readonly #limits: FolderLimits
  readonly #logs = new Map<string, { buffer: string; bytes: number }>()

  constructor(parent: string, workload: string, nodes: readonly string[], limits: FolderLimits = LIMITS) {
    this.path = join(parent, `${new Date().toISOString().replaceAll(/[-:.]/g, '')}-${workload}`)
    this.#parent = parent
    this.#limits = limits
    for (const node of nodes) this.#logs.set(node, { buffer: '', bytes: 0 })
    this.#attempt(() => mkdirSync(join(this.path, 'node-logs'), { recursive: true }))
  }

  log(node: string, text: string): void {
    const log = this.#logs.get(node)
    if (log === undefined) return
    log.buffer += text
    if (log.buffer.length >= BUFFER_CHARACTERS) this.#flush(node, log)
  }

  /** Writes the results, the plot and the history. */
  save(results: object, history: History): void {
    this.#append('results.json', `${JSON.stringify(results, undefined, 2)}\n`)
    this.#append('latency.svg', latencyPlot(history))
    let [buffer, bytes] = ['', 0]
    for (const { start: _start, end: _end, request, reply, ...rest } of history.operations) {
      const bodies =
        bytes < this.#limits.historyBytes
          ? { request, reply }
          : { request: formatValue(request), reply: formatValue(reply) }
      const line = `${unquoteLongIntegers(JSON.stringify({ ...rest, ...bodies }))}\n`
      bytes += Buffer.byteLength(line)
      buffer += line
      if (buffer.length < BUFFER_CHARACTERS) continue
      this.#append('history.jsonl', buffer)
      buffer = ''
    }
    this.#append('history.jsonl', buffer)
  }

  /** Writes the rest of the logs, and deletes the oldest runs. A folder that the user has renamed stays. */
  close(): void {
    for (const [node, log] of this.#logs) this.#flush(node, log)
    this.#attempt(() => {
      const newestFirst = readdirSync(this.#parent)
        .filter((name) => Object.hasOwn(WORKLOADS, RUN_NAME.exec(name)?.[1] ?? ''))
        .sort()
        .reverse()
      let bytes = 0
      for (const [index, name] of newestFirst.entries()) {
        const path = join(this.#parent, name)
        for (const file of readdirSync(path, { recursive: true, encoding: 'utf8' }))
          bytes += statSync(join(path, file)).size
        if (path !== this.path && (index >= this.#limits.runs || bytes > this.#limits.totalBytes))
          rmSync(path, { recursive: true, force: true })
      }
    })
  }

  #flush(node: string, log: { buffer: string; bytes: number }): void {
    const file = join('node-logs', `${node}.log`)
    const bytes = Buffer.byteLength(log.buffer)
    if (log.bytes > 0 && log.bytes + bytes > this.#limits.logBytes / this.#logs.size / 2) {
      this.#attempt(() => renameSync(join(this.path, file), join(this.path, `${file}.1`)))
      log.bytes = 0
    }
    this.#append(file, log.buffer)
    log.bytes += bytes
    log.buffer = ''
  }

  #append(file: string, text: string): void {
    this.#attempt(() => appendFileSync(join(this.path, file), text))
  }

  #attempt(work: () => unknown): void {
    try {
      work()
    } catch (error) {
      this.problem ??= errorMessage(error)
    }
  }
}
