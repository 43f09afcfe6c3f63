/** Pins the editor beside the text on a wide screen, unless the reader has chosen to keep it in the text. */
import { onMounted, onUnmounted, type Ref, ref } from 'vue'
import { anchorText } from '../scroll-anchor.ts'

/** The local storage key that is set while the reader prefers the editor in the text. */
const INLINE_KEY = 'quorum:editor-inline'

export interface Pinning {
  /** Whether the editor is pinned when the screen is wide enough. `editor.css` defines that width. */
  readonly isPinned: Readonly<Ref<boolean>>
  toggle(): void
}

/** Applies the reader's preference when the component mounts, and restores the page's layout when it unmounts. */
export function usePinning(): Pinning {
  const isPinned = ref(!prefersInline())
  const toggle = () => {
    isPinned.value = !isPinned.value
    applyLayout(isPinned.value)
    if (!isPinned.value)
      document.querySelector('.your-turn:has(.editor)')?.scrollIntoView({ block: 'nearest', behavior: 'instant' })
    try {
      if (isPinned.value) localStorage.removeItem(INLINE_KEY)
      else localStorage.setItem(INLINE_KEY, 'yes')
    } catch {
      // storage is disabled, so the choice applies to this page only
    }
  }
  onMounted(() => applyLayout(isPinned.value))
  onUnmounted(() => {
    // The editor of minikv's next checkpoint takes over the layout.
    if (document.querySelector('.editor') === null) document.documentElement.classList.remove('is-pinned')
  })
  return { isPinned, toggle }
}

/** Switches the layout, and scrolls so that the text that the reader was looking at stays at the same height. */
function applyLayout(isPinned: boolean): void {
  const restore = anchorText()
  document.documentElement.classList.toggle('is-pinned', isPinned)
  restore()
}

/** Whether an editor that opens now is pinned. */
export function isBesideText(): boolean {
  return !prefersInline() && matchMedia('(min-width: 80rem)').matches
}

function prefersInline(): boolean {
  try {
    return localStorage.getItem(INLINE_KEY) !== null
  } catch {
    return false
  }
}
