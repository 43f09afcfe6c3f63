/** The reader's minikv as the dev server reports it, and the commands that a page's buttons send. */
import { withBase } from 'vitepress'
import { getCurrentInstance, type InjectionKey, inject, type Ref, ref, type ShallowRef, shallowRef, watch } from 'vue'
import { anchorOf, findStep } from '../../../chapters/commands/minikv/find-step.ts'
import {
  type MinikvCommand,
  type MinikvState,
  minikvAddress,
  minikvEvents,
  type Outcome,
} from '../../dev-server/minikv-state.ts'
import { pageUrl } from '../book.ts'

/** The program's folder, as a prefix of the editor's paths. */
export const FOLDER = 'chapters/minikv/'

const STOPPED = 'The book’s server does not answer: check that npm start is still running.'

export class MinikvClient {
  /** It is `undefined` until the server has answered, and on a published site. */
  readonly state: ShallowRef<MinikvState | undefined> = shallowRef()
  /** Whether a command that changes files is in progress. */
  readonly isBusy: Ref<boolean> = ref(false)
  /** What the last such command has reported, such as the name of a backup. */
  readonly notice: ShallowRef<{ readonly step: string; readonly text: string } | undefined> = shallowRef()
  /** The backup of edits that could not be saved before the editor of that step closed. */
  readonly rescued: ShallowRef<{ readonly step: string; readonly backup: string; readonly text: string } | undefined> =
    shallowRef()
  /** Set by the open editor. It saves all edits, and resolves with the path of a file that could not be saved. */
  saveEdits: (() => Promise<string | undefined>) | undefined

  constructor() {
    import.meta.hot?.on(minikvEvents.state, (state: MinikvState) => {
      this.state.value = state
    })
    import.meta.hot?.on('vite:ws:disconnect', () => {
      this.state.value = { results: {}, ...this.state.value, running: undefined, problem: STOPPED }
    })
    import.meta.hot?.send(minikvEvents.ask)
  }

  /** Runs a step's checks. */
  check(step: string): Promise<Outcome> {
    return this.#post(step)
  }

  /** Runs a command that changes the reader's files, unless one is in progress. */
  async change(command: Exclude<MinikvCommand, 'check'>, step: string, file?: string): Promise<Outcome> {
    if (this.isBusy.value) return { isDone: false, text: '' }
    this.isBusy.value = true
    this.rescued.value = undefined
    const outcome = await this.#post([step, command, file ?? []].flat().map(encodeURIComponent).join('/'))
    if (outcome.isDone) await this.#nextState() // the state travels on another connection than the response
    this.isBusy.value = false
    if (outcome.isDone) this.notice.value = { step: this.state.value?.core?.checkpoint ?? step, text: outcome.text }
    return outcome
  }

  /** Returns our version of a file after a checkpoint. Rejects with a message for the reader. */
  async fetchOurs(step: string, file: string): Promise<string> {
    const response = await fetch(withBase(`/minikv-files/${step}/${file}.txt`)).catch(() => undefined)
    if (response === undefined) throw new Error(STOPPED)
    if (!response.headers.get('content-type')?.startsWith('text/plain')) throw new Error(`Our program has no ${file}.`)
    return response.text()
  }

  #nextState(): Promise<void> {
    if (this.state.value?.problem === STOPPED) return Promise.resolve()
    import.meta.hot?.send(minikvEvents.ask)
    return new Promise((resolve) => watch(this.state, () => resolve(), { once: true }))
  }

  async #post(path: string): Promise<Outcome> {
    const unsaved = await this.saveEdits?.()
    if (unsaved !== undefined) return { isDone: false, text: `${unsaved} is not saved. The editor says why.` }
    try {
      const response = await fetch(minikvAddress + path, { method: 'POST' })
      return { isDone: response.ok, text: await response.text() }
    } catch {
      return { isDone: false, text: STOPPED }
    }
  }
}

const clientKey: InjectionKey<MinikvClient> = Symbol('minikv')

/** Returns the client that all components share. The server watches the program only after the first call. */
export function useMinikv(): MinikvClient {
  const shared = inject(clientKey, undefined)
  if (shared !== undefined) return shared
  const client = new MinikvClient()
  getCurrentInstance()?.appContext.app.provide(clientKey, client)
  return client
}

/** Returns the address of a checkpoint's heading. */
export function linkToStep(id: string): string {
  const step = findStep(id)
  return `${withBase(pageUrl(`/${step.page}`))}#${anchorOf(step)}`
}
