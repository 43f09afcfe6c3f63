/** Performs single runs of the checks on variants of our program, in one worker that stays warm. */
import { type ChildProcess, fork } from 'node:child_process'
import { mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { transformSync } from 'esbuild'
import { compileProgram } from '#minikv-checks/harness/compile.node'
import type { Job } from '#minikv-checks/harness/job'
import type { Entry, Manifest } from '#minikv-checks/harness/manifest'
import { WORKER_FILE, writeWorkers } from '#minikv-checks/workers/bundle.node'

/** One seed of a check, or one job of a search. */
export interface Run {
  readonly name: string
  readonly check: string
  readonly checkpoint: string
  readonly entry: Entry
  readonly index: number
  readonly seeds: readonly number[]
}

export interface Outcome {
  /** The promise that the run has broken, if any. */
  readonly failure: string | undefined
  readonly cpuMs: number
  /** The number of timers and packets. */
  readonly events: number
  /** The IDs of the sites that probes have recorded. */
  readonly hits: readonly string[]
}

export class Runner {
  readonly #scratch: string
  readonly #folder: string
  readonly #originals = new Map<Entry, Manifest>()
  #worker: { readonly child: ChildProcess; readonly output: Promise<string> } | undefined
  /** The JavaScript of the files that differ from our program's, by their paths. */
  #changed: ReadonlyMap<string, string> = new Map()
  #version = 0
  /** The manifests of this version that have been written. */
  readonly #files = new Set<string>()

  /** It empties `scratch`. `folder` has our program. */
  constructor(scratch: string, folder: string) {
    rmSync(scratch, { recursive: true, force: true })
    mkdirSync(join(scratch, 'data'), { recursive: true })
    this.#scratch = realpathSync(scratch)
    this.#folder = realpathSync(folder)
  }

  /** Resolves with the runs of all checks that can fail a program, with their default seeds. */
  async start(): Promise<readonly Run[]> {
    await writeWorkers(this.#scratch, join(import.meta.dirname, 'worker.ts'))
    for (const entry of ['main.ts', 'channel.ts'] as const) {
      const compiled = await compileProgram(this.#folder, entry, join(this.#scratch, entry))
      if ('failure' in compiled) throw new Error(compiled.failure.text)
      this.#originals.set(entry, JSON.parse(readFileSync(compiled.file, 'utf8')))
    }
    return this.#fork()
  }

  /** From now on, the program has these texts in place of its files with the same names. */
  use(sources: ReadonlyMap<string, string>): void {
    const compile = (sourcefile: string, source: string) =>
      transformSync(source, { loader: 'ts', target: 'node20', sourcefile }).code
    this.#changed = new Map([...sources].map(([name, source]) => [join(this.#folder, name), compile(name, source)]))
    this.#version++
    for (const file of this.#files) rmSync(file)
    this.#files.clear()
  }

  async run({ index, seeds, entry }: Run): Promise<Outcome> {
    if (this.#worker === undefined) await this.#fork()
    const [file, folder] = [this.#manifest(entry), this.#folder]
    this.#worker?.child.send({
      index,
      seeds,
      file,
      folder,
      replayFolder: undefined,
      skipsShrinking: true,
    } satisfies Job)
    const answer = await this.#answer<Outcome>()
    if (typeof answer !== 'string') return answer
    if (!/"kind":"loop"|out of memory|invalid size/i.test(answer)) throw new Error(`the worker ended: ${answer}`)
    return { failure: 'the program has no endless loop', cpuMs: 0, events: 0, hits: [] }
  }

  async end(): Promise<void> {
    this.#worker?.child.kill('SIGKILL')
    if (this.#worker !== undefined) await this.#answer()
  }

  /** A worker caches a program by the path of its manifest. */
  #manifest(entry: Entry): string {
    const file = join(this.#scratch, `${entry}-${this.#version}.json`)
    if (this.#files.has(file)) return file
    const original = this.#originals.get(entry)
    const modules = Object.entries(original?.modules ?? {}).map(([path, module]) => [
      path,
      { ...module, code: this.#changed.get(path) ?? module.code },
    ])
    writeFileSync(file, JSON.stringify({ ...original, modules: Object.fromEntries(modules) }))
    this.#files.add(file)
    return file
  }

  async #fork(): Promise<readonly Run[]> {
    const child = fork(join(this.#scratch, WORKER_FILE), {
      cwd: join(this.#scratch, 'data'),
      execArgv: ['--max-semi-space-size=32', '--max-old-space-size=2048'],
      silent: true,
    })
    const texts = [child.stdout, child.stderr].map((stream) => (stream === null ? '' : text(stream)))
    this.#worker = { child, output: Promise.all(texts).then((both) => both.join('')) }
    const answer = await this.#answer<readonly Run[]>()
    if (typeof answer === 'string') throw new Error(`the worker did not start: ${answer}`)
    return answer
  }

  /** Resolves with the worker's next message, or with its output if it ends first. */
  #answer<T>(): Promise<T | string> {
    const worker = this.#worker
    return new Promise((resolve) => {
      const onExit = () => {
        this.#worker = undefined
        resolve(worker?.output ?? '')
      }
      worker?.child.once('exit', onExit).once('message', (message) => {
        worker.child.off('exit', onExit)
        resolve(message as T) // worker.ts sends the runs, and then one outcome for each job
      })
    })
  }
}
