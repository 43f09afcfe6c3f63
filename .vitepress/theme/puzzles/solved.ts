/** Remembers in the browser which puzzles the reader has solved. Without storage, it remembers nothing. */
import { onBeforeUnmount, onMounted, type Ref, shallowRef } from 'vue'
import { CATALOG, type PuzzleId } from './catalog.ts'

/** Each solved puzzle has a key of its own, so two tabs can't overwrite each other. */
const KEY = 'quorum:puzzle-solved:v1:'
const CHANGED = 'quorum:puzzle-solved'

export function markSolved(id: PuzzleId): void {
  try {
    localStorage.setItem(KEY + id, 'yes')
  } catch {
    return // storage is full or forbidden
  }
  dispatchEvent(new Event(CHANGED))
}

/** The solved puzzles. The set is empty until the component is mounted, as it is on the server. */
export function useSolved(): Readonly<Ref<ReadonlySet<PuzzleId>>> {
  const solved = shallowRef<ReadonlySet<PuzzleId>>(new Set())
  const read = () => {
    try {
      solved.value = new Set(CATALOG.map(({ id }) => id).filter((id) => localStorage.getItem(KEY + id) !== null))
    } catch {
      solved.value = new Set() // storage is forbidden
    }
  }
  onMounted(() => {
    read()
    for (const event of [CHANGED, 'storage']) addEventListener(event, read)
  })
  onBeforeUnmount(() => {
    for (const event of [CHANGED, 'storage']) removeEventListener(event, read)
  })
  return solved
}
