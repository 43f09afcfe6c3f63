/** The state of a challenge's page: decides when the levels run, and records their verdicts. */
import { shallowReactive, shallowRef } from 'vue'
import { errorMessage } from '#message-passing/error-message'
import type { ChallengeSummary } from '../../challenges.ts'
import type { Texts } from '../checks/messages.ts'
import type { Draft } from '../editor/draft.ts'
import { fingerprintOf } from '../editor/fingerprint.ts'
import type { Live } from '../live.ts'
import { markUnfinished, wasUnfinished } from '../unfinished-run.ts'
import { type Attempt, type DesignResult, measureDesigns, runAttempt, verdictsOf } from './attempt.ts'
import { withImportedFiles } from './imported-files.ts'
import type { LevelOutcome } from './messages.ts'
import { recordVerdicts } from './record.ts'

const CRASHED = `The last run did not finish, so the levels have not started by themselves.
If this tab crashed, look for a loop that allocates memory without end.`

/** The reader's file. */
interface Code {
  readonly path: string
  readonly text: string
  readonly isStarter: boolean
}

/** One visit to a challenge's page. */
export class ChallengeSession {
  readonly attempt = shallowRef<Attempt>()
  /** Undefined until the editor has opened the file. */
  readonly code = shallowRef<Code>()
  /** The results of the reference designs by level, or why they could not be measured. */
  readonly designs = shallowReactive(new Map<number, readonly DesignResult[] | string>())
  /** A problem outside the reader's code, for example that progress could not be saved. */
  readonly warning = shallowRef('')
  readonly #challenge: ChallengeSummary
  readonly #live: Live
  #current: AbortController | undefined
  /** The fingerprint of the texts that `attempt` belongs to. */
  #attempted: string | undefined

  constructor(challenge: ChallengeSummary, live: Live) {
    this.#challenge = challenge
    this.#live = live
  }

  /** Runs the levels when the reader pauses, and when an edited file opens. */
  readonly settled = ([draft]: readonly Draft[], starter: string): void => {
    const before = this.code.value
    if (!draft?.isOpen || draft.saveState.kind === 'typing' || draft.text === before?.text) return
    const code = { path: draft.path, text: draft.text, isStarter: draft.text === starter }
    this.code.value = code
    if (code.isStarter) {
      if (before === undefined) return
      this.stop()
      this.attempt.value = undefined
      void this.#record(code, new Map(), { outcomes: [] })
    } else if (before === undefined && wasUnfinished(this.#challenge.name)) this.warning.value = CRASHED
    else void this.run()
  }

  /** Runs the levels that follow these outcomes, or all levels if a file has changed. Aborts the previous run. */
  async run(earlier: readonly LevelOutcome[] = []): Promise<void> {
    const code = this.code.value
    if (code === undefined) return
    this.stop()
    const current = new AbortController()
    const { signal } = current
    this.#current = current
    this.warning.value = ''
    const onChange = (attempt: Attempt): void => {
      if (!signal.aborted) this.attempt.value = attempt
    }
    try {
      markUnfinished(this.#challenge.name, true)
      const texts = await withImportedFiles(code.path, code.text, readBeside)
      signal.throwIfAborted()
      const fingerprint = fingerprintOf(texts.values())
      const outcomes = fingerprint === this.#attempted ? earlier : []
      this.#attempted = fingerprint
      const attempt = await runAttempt(this.#challenge, texts, { outcomes, signal, onChange })
      signal.throwIfAborted()
      markUnfinished(this.#challenge.name, false)
      onChange(attempt)
      await this.#record(code, texts, attempt)
      await this.#measureDesigns(attempt, signal)
    } catch (error) {
      if (!signal.aborted) throw error
    }
  }

  /** Aborts the run, and keeps the outcomes so far. */
  readonly stop = (): void => {
    if (this.#current === undefined) return
    this.#current.abort()
    this.#current = undefined
    markUnfinished(this.#challenge.name, false)
    if (this.attempt.value?.running !== undefined) this.attempt.value = { outcomes: this.attempt.value.outcomes }
  }

  async #record(code: Code, texts: Texts, attempt: Attempt): Promise<void> {
    const helpers = Object.fromEntries([...texts].filter(([path]) => path !== code.path))
    const run = { ...code, helpers, verdicts: verdictsOf(attempt) }
    this.warning.value = await recordVerdicts(this.#live, this.#challenge, run)
  }

  /** The simulation is deterministic, so each level is measured once per visit. The last is the one on show. */
  async #measureDesigns({ outcomes }: Attempt, signal: AbortSignal): Promise<void> {
    for (const { number, budget } of this.#challenge.levels.toReversed()) {
      const isPlotted = budget.length > 0 && outcomes[number - 1]?.figures !== undefined
      if (!isPlotted || Array.isArray(this.designs.get(number))) continue
      const results = await measureDesigns(this.#challenge.name, number, signal).catch(errorMessage)
      signal.throwIfAborted()
      this.designs.set(number, results)
    }
  }
}

/** Reads a file beside the reader's. Only the dev server has such files. */
async function readBeside(path: string): Promise<string | undefined> {
  if (!import.meta.hot) return undefined
  const { diskFiles } = await import('../editor/disk-files.ts')
  return (await diskFiles.read(path).catch(() => undefined))?.text
}
