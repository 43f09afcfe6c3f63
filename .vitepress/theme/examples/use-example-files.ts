/** The editors of an example's files, whose edits are kept in the tab and nowhere else. */
import type { Extension } from '@codemirror/state'
import { EditorView } from '@codemirror/view'
import { computed, onBeforeUnmount, onMounted, type Ref, shallowRef } from 'vue'
import { adoptText, codeState, foldGiven, textOf, unfold } from '../editor/code-editor.ts'
import { runKeys } from '../editor/run-keys.ts'
import type { SceneLink } from '../scenes/link.ts'
import { openingOf } from './opening.ts'
import { fitPastedLines } from './pasted-lines.ts'
import type { Placement } from './placement.ts'
import type { ExampleRunner } from './runner.ts'
import type { Edits } from './scratch.ts'

export interface FilesOptions {
  readonly runner: ExampleRunner
  readonly placement: Placement
  /** Holds the edits. */
  readonly link: SceneLink
  /** The id of the element that explains the keys. */
  readonly describedBy: string
  /** Further extensions for each editor. */
  readonly extensions: Extension
  /** Returns the element for the editor of the file with this index. */
  parentOf(index: number): Element | undefined
  run(): void
}

export interface ExampleFiles {
  /** The editors, by path. */
  readonly views: ReadonlyMap<string, EditorView>
  readonly edits: Readonly<Ref<Edits>>
  /** False if the browser refused to store the latest edits. */
  readonly isStored: Readonly<Ref<boolean>>
  /** Gives each file its text in `edits`, or else its original text, in one undo step. */
  replace(edits: Edits): void
}

export function useExampleFiles(options: FilesOptions): ExampleFiles {
  const { runner, link, describedBy, extensions, run } = options
  const views = new Map<string, EditorView>()
  const edits = computed(() => link.edits)
  const isStored = shallowRef(true)

  function store(): void {
    const texts = Array.from(views, ([path, view]) => [path, textOf(view.state)] as const)
    isStored.value = link.setEdits(Object.fromEntries(texts.filter(([path, text]) => text !== runner.sources[path])))
  }

  function replace(next: Edits): void {
    for (const [path, view] of views) {
      adoptText(view, next[path] ?? runner.sources[path] ?? '', 'reader')
      showOpening(view, path, options)
    }
    store()
  }

  onMounted(() => {
    const keys = runKeys(run)
    const pasting = EditorView.clipboardInputFilter.of(fitPastedLines)
    for (const [index, path] of runner.entry.files.entries()) {
      const text = edits.value[path] ?? runner.sources[path] ?? ''
      const state = codeState({ text, label: path, describedBy, typed: store, save: run }, [keys, pasting, extensions])
      const view = new EditorView({ state })
      options.parentOf(index)?.append(view.dom)
      views.set(path, view)
      showOpening(view, path, options)
    }
    store()
  })
  onBeforeUnmount(() => {
    for (const view of views.values()) view.destroy()
  })
  return { views, edits, isStored, replace }
}

/** Folds the unchanged code that the page doesn't discuss, and scrolls to the rest. */
function showOpening(view: EditorView, path: string, { runner, placement }: FilesOptions): void {
  const text = textOf(view.state)
  const { unfolded, offset } = openingOf(path, text, runner.entry, placement)
  unfold(view)
  foldGiven(view, { text: runner.sources[path] ?? '', parts: unfolded })
  const { line } = placement
  const hasLine = line !== undefined && text.includes(line)
  const anchor = hasLine ? text.indexOf(line) : offset
  const head = hasLine ? anchor + line.length : anchor
  view.dispatch({ selection: { anchor, head }, effects: EditorView.scrollIntoView(anchor, { y: 'start' }) })
}
