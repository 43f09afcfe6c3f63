/** Reads and writes a slider's number in its example's edits. The slider keeps no number of its own. */
import { onBeforeUnmount, onMounted, ref, watch } from 'vue'
import { type Edits, wasOpen } from '../examples/scratch.ts'
import { markUnfinished, wasUnfinished } from '../unfinished-run.ts'
import type { SceneLink } from './link.ts'
import type { OwnRuns } from './own-runs.ts'
import type { Knob, Recording } from './script.ts'

export interface KnobOptions {
  readonly recording: Recording
  readonly link: SceneLink
  readonly runs: OwnRuns
  readonly storageKey: string
}

export interface KnobControl {
  /** Writes this number into the example's file, and runs it. */
  set(literal: string): void
  /** Writes the original number, however the current one was set. Other edits are kept. */
  reset(): void
  /** Whether the current edits have crashed the tab, so that the scene doesn't run them by itself. */
  hasCrashed(): boolean
}

/** Also keeps the film at the slider's number while the editor is closed. */
export function useKnob({ pattern }: Knob, { recording, link, runs, storageKey }: KnobOptions): KnobControl {
  const { file, source } = recording
  const numberIn = (edits: Edits) => pattern.exec(edits[file] ?? source)?.[2]
  const original = numberIn({})
  const isMounted = ref(false)
  const hasCrashed = useCrashMark(link, storageKey)

  function write(literal: string): void {
    const { [file]: latest = source, ...others } = link.edits
    const text = latest.replace(pattern, (_, before, _old, after) => before + literal + after)
    link.setEdits(text === source ? others : { ...others, [file]: text })
  }

  /** Whether the slider has another number than the film, and no editor is open or reopening that could run it. */
  function needsRun(): boolean {
    if (!isMounted.value || original === undefined || hasCrashed()) return false
    if (link.isRunning || link.editor !== undefined || wasOpen(storageKey)) return false
    const number = numberIn(link.edits)
    return number !== undefined && number !== numberIn(link.run?.edits ?? {})
  }

  // The reader has returned to the page, or has typed a number and closed the editor.
  watch(needsRun, (isNeeded) => isNeeded && runs.run(link.edits))
  onMounted(() => {
    isMounted.value = true
  })
  return {
    set(literal) {
      write(literal)
      void (link.editor ?? runs).run(link.edits) // an open editor's output must be from that run too
    },
    reset() {
      if (original !== undefined) write(original)
    },
    hasCrashed,
  }
}

/** Marks each run of the example. Returns a function that says whether the current edits have crashed the tab. */
function useCrashMark(link: SceneLink, storageKey: string): () => boolean {
  const mounted = new AbortController()
  const mark = (isRunning: boolean) => markUnfinished(storageKey, isRunning)
  let crashedEdits: Edits | undefined
  watch(() => link.isRunning === true, mark, { flush: 'sync' })
  onMounted(() => {
    if (wasUnfinished(storageKey)) crashedEdits = link.edits
    // A tab that crashes fires no event.
    addEventListener('pagehide', () => link.isRunning && mark(false), { signal: mounted.signal })
  })
  onBeforeUnmount(() => mounted.abort())
  return () => link.edits === crashedEdits
}
