/**
 * One of the reader's files while it is open in a page. Another editor or tab may write the same file. A change on one
 * side reaches the other automatically. If both sides change the file, both texts are kept until the reader resolves
 * the conflict.
 */
import type { FileState, ReaderFiles } from './files.ts'

export type SaveState =
  | { readonly kind: 'opening' }
  /** The text is stored. `warning` says why no earlier version could be stored with it. */
  | { readonly kind: 'saved'; readonly warning?: string }
  | { readonly kind: 'typing' }
  /** Saving failed, so the text exists only in this tab. `why` is a message for the reader. */
  | { readonly kind: 'unsaved'; readonly why: string }
  /** The file was changed both here and elsewhere. */
  | { readonly kind: 'conflict'; readonly theirs: string }
  /** The file cannot be edited. If `isMissing` is set, it can be recreated. */
  | { readonly kind: 'closed'; readonly why: string; readonly isMissing: boolean }

/** Where the current text came from: the reader's own action in this editor, or a load from storage. */
export type TextSource = 'reader' | 'storage'

/** A text that was still unsaved when its page closed. */
export interface Unsaved {
  readonly text: string
  /** The stored version on which the text is based. */
  readonly seen: string
  /** Whether the file's earlier versions have the text too. */
  readonly isBackedUp?: boolean
}

/** Preserves unsaved texts across a reload. */
export interface UnsavedTextStore {
  find(path: string): Unsaved | undefined
  /** Stores the text, or deletes the entry if `unsaved` is omitted. Returns whether that succeeded. */
  put(path: string, unsaved?: Unsaved): boolean
}

export interface DraftOptions {
  readonly files: ReaderFiles
  readonly stash: UnsavedTextStore
  /** The initial text if the file cannot be read. Without it, the draft is closed in that case. */
  readonly stub?: string | undefined
  /** Called whenever the save state changes, or another writer changes `text`. */
  changed(): void
  /** Calls `save` once the reader has stopped typing. */
  whenQuiet(save: () => void): void
}

/** The text that is given up, and the editor's next text, unless that stays. */
interface Exchange {
  readonly backUp: string
  readonly text?: string
}

export const MISSING = 'none'

/** A version that no file has, so an unresolved conflict is shown again after a reload. */
const UNDECIDED = 'undecided'

export class Draft {
  readonly path: string
  readonly #options: DraftOptions
  #text = ''
  #source: TextSource = 'storage'
  /** Whether the reader has asked another writer to replace the file. */
  #expectsReplacement = false
  /** The stored text, as of the last read or write. */
  #stored = ''
  #seen = MISSING
  #saveState: SaveState = { kind: 'opening' }
  /** Serializes the storage operations. */
  #queue: Promise<void> = Promise.resolve()

  constructor(path: string, options: DraftOptions) {
    this.path = path
    this.#options = options
  }

  get text(): string {
    return this.#text
  }

  get source(): TextSource {
    return this.#source
  }

  get saveState(): SaveState {
    return this.#saveState
  }

  /** Whether there is a text to edit. */
  get isOpen(): boolean {
    return this.#saveState.kind !== 'opening' && this.#saveState.kind !== 'closed'
  }

  /** Whether the text is saved or about to be, with no error or conflict. */
  get isStored(): boolean {
    return this.#saveState.kind === 'saved' || this.#saveState.kind === 'typing'
  }

  /** Stashes any unsaved text, and returns whether a reload would still lose it. */
  get isAtRisk(): boolean {
    return this.isOpen && !this.#stash(this.#saveState.kind === 'conflict' ? UNDECIDED : this.#seen)
  }

  open(): Promise<void> {
    return this.#enqueue(async () => {
      const state = await this.#options.files.read(this.path)
      const stashed = this.#options.stash.find(this.path)
      this.#adopt(state)
      if (stashed === undefined) return
      if (stashed.text === state.text) return void this.#options.stash.put(this.path)
      this.#text = stashed.text
      if (stashed.seen === state.version) {
        this.#setState({ kind: 'typing' }) // not saved until `#save` succeeds
        await this.#save()
      } else if (state.text !== undefined) this.#setState({ kind: 'conflict', theirs: state.text })
    })
  }

  /** Saves the text for the last time. If that fails, as when another tab has replaced the file, it backs the text up. */
  async close(): Promise<void> {
    const { files, stash } = this.#options
    void this.isAtRisk // stashes the text first, because the file's next editor may open at once
    await this.save()
    if (this.#text === this.#stored || this.#isBackedUp()) return
    const backup = await files.keep(this.path, this.#text).catch(() => undefined)
    if (backup === undefined) return // the stash has the only copy
    const stashed = stash.find(this.path)
    if (stashed?.text === this.#text) stash.put(this.path, { ...stashed, isBackedUp: true })
    files.onBackedUp?.(backup, this.#text)
  }

  /** Records an edit by the reader, and schedules a save. */
  typed(text: string): void {
    if (text === this.#text) return
    this.#text = text
    this.#source = 'reader'
    if (this.#saveState.kind === 'conflict') return
    this.#setState({ kind: 'typing' })
    this.#options.whenQuiet(() => this.save())
  }

  /** Saves the text if it has unsaved changes. */
  save(): Promise<void> {
    return this.#enqueue(async () => {
      if (this.#saveState.kind === 'typing' || this.#saveState.kind === 'unsaved') await this.#save()
    })
  }

  /** Reads the file again, because another writer may have changed it. */
  refresh(): Promise<void> {
    return this.#enqueue(async () => {
      const state = await this.#options.files.read(this.path)
      if (state.version === this.#seen) {
        if (this.#saveState.kind === 'unsaved') await this.#save()
      } else this.#reconcile(state)
    })
  }

  /** Resolves a conflict in favour of one side. Backs up the other text, and returns the backup's name. */
  choose(side: 'mine' | 'theirs'): Promise<string | undefined> {
    return this.#exchange(() => {
      if (this.#saveState.kind !== 'conflict') return undefined
      const [mine, { theirs }] = [this.#text, this.#saveState]
      return side === 'mine' ? { backUp: theirs } : { backUp: mine, text: theirs }
    })
  }

  /** Replaces the text, if it differs. Backs up the previous text, and returns the backup's name. */
  replace(text: string): Promise<string | undefined> {
    return this.#exchange(() => (text === this.#text ? undefined : { backUp: this.#text, text }))
  }

  /**
   * Runs a command that replaces the stored file. The new text counts as the reader's edit, so they can undo it. Any
   * other text that is loaded from storage adds no step to the undo history.
   */
  async replaceBy(command: () => Promise<void>): Promise<void> {
    this.#expectsReplacement = true
    try {
      await command()
      await this.refresh()
    } finally {
      this.#expectsReplacement = false
    }
  }

  /** Recreates a missing file from the editor's text, or from `text` if the editor is empty. */
  async restore(text: string): Promise<undefined> {
    this.#text ||= text
    this.#stored = ''
    this.#setState({ kind: 'typing' })
    await this.save()
  }

  /** Waits for earlier operations before it calls `plan`, so that a repeated request finds nothing left to do. */
  async #exchange(plan: () => Exchange | undefined): Promise<string | undefined> {
    const exchanged = this.#queue.then(async () => {
      const planned = plan()
      if (planned === undefined) return undefined
      const kept = await this.#options.files.keep(this.path, planned.backUp)
      this.#text = planned.text ?? this.#text
      this.#source = 'reader'
      this.#setState({ kind: 'typing' })
      return kept
    })
    this.#queue = Promise.allSettled([exchanged]).then(() => {}) // a failed backup is the caller's to report
    const kept = await exchanged
    await this.save()
    return kept
  }

  async #save(): Promise<void> {
    const text = this.#text
    const state = await this.#options.files.replace(this.path, this.#seen, text)
    if (state.text !== text) return this.#reconcile(state)
    this.#seen = state.version
    this.#stored = text
    this.#options.stash.put(this.path)
    const { warning } = state
    if (this.#text === text) this.#setState({ kind: 'saved', ...(warning !== undefined && { warning }) })
  }

  /** Handles a stored version that differs from the last one seen. */
  #reconcile(state: FileState): void {
    if (this.#text === this.#stored || this.#text === state.text) return this.#adopt(state)
    this.#seen = state.version
    if (state.text !== undefined) {
      this.#stored = state.text
      this.#setState({ kind: 'conflict', theirs: state.text })
    } else this.#setState({ kind: 'unsaved', why: state.problem ?? 'the file can’t be read' })
  }

  #adopt(state: FileState): void {
    this.#seen = state.version
    if (state.text === undefined) {
      const why = state.problem ?? 'the file can’t be read'
      return this.#setState({ kind: 'closed', why, isMissing: state.version === MISSING })
    }
    if (this.#text !== state.text) this.#source = this.#expectsReplacement ? 'reader' : 'storage'
    this.#text = state.text
    this.#stored = state.text
    this.#setState({ kind: 'saved' })
  }

  /** Starts from the stashed text, or from the stub, when the file cannot be read. */
  #startFrom(stub: string, why: string): void {
    const { text, seen } = this.#options.stash.find(this.path) ?? { text: stub, seen: MISSING }
    this.#text = text
    this.#seen = seen
    this.#stored = stub
    this.#setState({ kind: 'unsaved', why })
  }

  /** Stashes the text if it is unsaved, and otherwise clears the stash. Returns false if text could be lost. */
  #stash(seen: string): boolean {
    const unsaved =
      this.#text === this.#stored
        ? undefined
        : { text: this.#text, seen, ...(this.#isBackedUp() && { isBackedUp: true }) }
    return this.#options.stash.put(this.path, unsaved) || unsaved === undefined
  }

  #isBackedUp(): boolean {
    const stashed = this.#options.stash.find(this.path)
    return stashed?.text === this.#text && stashed.isBackedUp === true
  }

  #setState(saveState: SaveState): void {
    this.#saveState = saveState
    this.#options.changed()
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#queue = this.#queue.then(work).catch((error: unknown) => {
      const why = error instanceof Error ? error.message : String(error)
      if (this.#saveState.kind === 'saved' || this.#saveState.kind === 'conflict') return // no edit is waiting to be saved
      const { stub } = this.#options
      if (this.#saveState.kind === 'opening' && stub !== undefined) return this.#startFrom(stub, why)
      if (this.isOpen) this.#stash(this.#seen)
      this.#setState(this.isOpen ? { kind: 'unsaved', why } : { kind: 'closed', why, isMissing: false })
    })
    return this.#queue
  }
}
