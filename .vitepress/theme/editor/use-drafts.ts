/** Opens an exercise's files when the component mounts, and saves them when the reader pauses. */
import { onBeforeUnmount, onMounted, type ShallowRef, shallowRef, triggerRef } from 'vue'
import type { StubFile } from '../../stub-files.ts'
import { BrowserFiles } from './browser-files.ts'
import { Draft } from './draft.ts'
import type { ReaderFiles } from './files.ts'
import { BEFORE_LEAVING, stash } from './stash.ts'

/** The delay between the last keystroke and the save. */
const QUIET_MS = 300

export interface Drafts {
  /** Triggered whenever a draft changes. */
  readonly all: Readonly<ShallowRef<readonly Draft[]>>
  /** Saves all pending edits immediately. */
  saveAll(): void
}

export function useDrafts(files: ReaderFiles, exercise: string, stubs: readonly StubFile[]): Drafts {
  const timers = new Map<string, ReturnType<typeof setTimeout>>()
  const all = shallowRef<readonly Draft[]>(
    stubs.map(({ path, text }) => {
      const whenQuiet = (save: () => void) => {
        clearTimeout(timers.get(path))
        timers.set(path, setTimeout(save, QUIET_MS))
      }
      const stub = files instanceof BrowserFiles ? text : undefined // on disk, a read error closes the editor
      return new Draft(path, { files, stash, stub, whenQuiet, changed: () => triggerRef(all) })
    }),
  )
  const saveAll = () => {
    for (const draft of all.value) void draft.save()
  }
  const leave = (event: Event) => {
    saveAll()
    const atRisk = all.value.filter((draft) => draft.isAtRisk) // `filter`, so that every draft is stashed
    if (atRisk.length > 0) event.preventDefault()
  }
  const refresh = (path?: string) => {
    for (const draft of all.value) if (path === undefined || path === draft.path) void draft.refresh()
  }
  let end = () => {}
  onMounted(() => {
    for (const draft of all.value) void draft.open()
    const unwatch = files.watch(exercise, refresh)
    addEventListener(BEFORE_LEAVING, leave)
    document.addEventListener('visibilitychange', saveAll)
    end = () => {
      unwatch()
      removeEventListener(BEFORE_LEAVING, leave)
      document.removeEventListener('visibilitychange', saveAll)
    }
  })
  onBeforeUnmount(() => {
    for (const timer of timers.values()) clearTimeout(timer)
    for (const draft of all.value) void draft.close()
    end()
  })
  return { all, saveAll }
}
