/** The CodeMirror view for an exercise's files. It shows one at a time, and each keeps its cursor, folds and history. */
import type { EditorState, StateEffect } from '@codemirror/state'
import { EditorView } from '@codemirror/view'
import { onBeforeUnmount, onMounted, type Ref, ref, type ShallowRef, shallowRef, watch } from 'vue'
import type { StubFile } from '../../stub-files.ts'
import { adoptText, codeState, compare, foldGiven, unfold } from './code-editor.ts'
import type { Draft } from './draft.ts'
import { firstUnwrittenPart, goToFirstUnwrittenPart, goToLine } from './navigation.ts'
import type { SourcePosition } from './source-files.ts'
import type { Drafts } from './use-drafts.ts'

export interface EditorHandle {
  readonly view: Readonly<ShallowRef<EditorView | undefined>>
  /** The index of the current file. */
  readonly shown: Readonly<Ref<number>>
  /** Returns the current file. A component that calls this while rendering renders again when the draft changes. */
  draft(): Draft | undefined
  /** Whether the given code is folded. */
  readonly isFolded: Readonly<Ref<boolean>>
  /** Whether the current file is shown as a diff against the conflicting version. */
  readonly isCompared: Readonly<Ref<boolean>>
  show(index: number): void
  /** Shows a position in one of the reader's files, and focuses the editor. */
  goTo(position: SourcePosition): void
  toggleFolds(): void
  toggleComparison(): void
}

/** `help` is the id of the element that describes the editor's keys. */
export function useEditor(
  parent: Readonly<Ref<HTMLElement | null>>,
  drafts: Drafts,
  stubs: readonly StubFile[],
  help: string,
): EditorHandle {
  const editor = new FileEditor(drafts, stubs, help)
  onMounted(() => editor.mount(parent.value))
  watch(drafts.all, () => editor.sync())
  onBeforeUnmount(() => editor.view.value?.destroy())
  return editor
}

/** The public members are arrow functions, so that a component can destructure them. */
class FileEditor implements EditorHandle {
  readonly view = shallowRef<EditorView>()
  readonly shown = ref(0)
  readonly isFolded = ref(true)
  readonly isCompared = ref(false)
  readonly #drafts: Drafts
  readonly #stubs: readonly StubFile[]
  readonly #help: string
  /** The files that have been shown, as they were when the reader switched to another tab. */
  readonly #visited = new Map<Draft, { readonly state: EditorState; readonly scroll: StateEffect<unknown> }>()
  /** Whether every file has been read, and the first one to show has been chosen. */
  #hasOpened = false
  /** A position that was requested before the files were read. */
  #pending: SourcePosition | undefined

  constructor(drafts: Drafts, stubs: readonly StubFile[], help: string) {
    this.#drafts = drafts
    this.#stubs = stubs
    this.#help = help
  }

  readonly draft = (): Draft | undefined => this.#drafts.all.value[this.shown.value]

  readonly show = (index: number): void => {
    const [view, old, next] = [this.view.value, this.draft(), this.#drafts.all.value[index]]
    if (view === undefined || next === undefined || next === old) return
    if (old !== undefined && this.#visited.has(old)) this.#remember(old, view)
    this.shown.value = index
    this.isCompared.value = false
    const visited = this.#visited.get(next)
    view.setState(visited?.state ?? this.#createState(next))
    if (visited !== undefined) view.dispatch({ effects: visited.scroll })
    this.sync()
  }

  readonly goTo = (position: SourcePosition): void => {
    this.#pending = this.#hasOpened ? undefined : position
    if (!this.#hasOpened || this.view.value === undefined) return
    this.show(this.#stubs.findIndex(({ path }) => path === position.path))
    goToLine(this.view.value, position)
  }

  readonly toggleComparison = async (): Promise<void> => {
    const saveState = this.draft()?.saveState
    const theirs = !this.isCompared.value && saveState?.kind === 'conflict' ? saveState.theirs : undefined
    this.isCompared.value = theirs !== undefined
    if (this.view.value === undefined) return
    await compare(this.view.value, theirs)
    if (!this.isCompared.value) this.#fold()
  }

  readonly toggleFolds = (): void => {
    this.isFolded.value = !this.isFolded.value
    if (this.isFolded.value) this.#fold()
    else if (this.view.value !== undefined) unfold(this.view.value)
  }

  mount(parent: HTMLElement | null): void {
    const first = this.draft()
    if (parent === null || first === undefined) return
    this.view.value = new EditorView({ state: this.#createState(first), parent })
    this.sync()
  }

  /** Shows the draft's current text. A file that is shown for the first time is folded, and opens at its first part. */
  sync(): void {
    const view = this.view.value
    if (view === undefined) return
    if (!this.#hasOpened) this.#openFirstFile()
    const draft = this.draft()
    if (draft === undefined || !draft.isOpen) return
    adoptText(view, draft.text, draft.source)
    if (draft.saveState.kind !== 'conflict' && this.isCompared.value) void this.toggleComparison()
    if (!this.#visited.has(draft)) {
      this.#remember(draft, view)
      this.#fold()
      goToFirstUnwrittenPart(view, this.#stubs[this.shown.value]?.task)
    }
    if (this.#pending !== undefined) this.goTo(this.#pending)
  }

  /** Once every file has been read, switches to the one with the first unwritten part. */
  #openFirstFile(): void {
    const all = this.#drafts.all.value
    if (all.some(({ saveState }) => saveState.kind === 'opening')) return
    this.#hasOpened = true
    const parts = all.map(({ text }) => firstUnwrittenPart(text)?.part)
    const [first] = parts.toSorted() // `undefined` sorts last
    if (this.view.value?.hasFocus !== true) this.show(parts.indexOf(first))
  }

  #createState(draft: Draft): EditorState {
    const typed = (text: string) => draft.typed(text)
    const { text, path } = draft
    return codeState({ text, label: path, describedBy: this.#help, typed, save: this.#drafts.saveAll })
  }

  #remember(draft: Draft, view: EditorView): void {
    this.#visited.set(draft, { state: view.state, scroll: view.scrollSnapshot() })
  }

  #fold(): void {
    const stub = this.#stubs[this.shown.value]
    if (this.view.value !== undefined && stub !== undefined && this.isFolded.value) foldGiven(this.view.value, stub)
  }
}
