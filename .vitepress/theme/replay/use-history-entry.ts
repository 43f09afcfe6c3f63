/** Gives a dialog that covers the page an entry in the browser's history, so that Back closes it and stays on the page. */
import { onBeforeUnmount, onMounted } from 'vue'

/** Call `add` when the dialog opens, and `remove` when it closes. `onBack` must close it. */
export function useHistoryEntry(onBack: () => void): { add(): void; remove(): void } {
  let entry: 'absent' | 'present' | 'leaving' = 'absent'
  let isOpen = false
  let pageState: unknown

  function add(): void {
    isOpen = true
    if (entry !== 'absent') return
    entry = 'present'
    pageState = history.state
    history.replaceState(null, '') // the router would load the page again on the return to any other state
    history.pushState({ scrollPosition: scrollY }, '')
  }

  function remove(): void {
    isOpen = false
    if (entry !== 'present') return
    entry = 'leaving'
    history.back()
  }

  function onPopState(): void {
    if (entry === 'absent') return
    const wasLeaving = entry === 'leaving'
    entry = 'absent'
    if (history.state === null) history.replaceState(pageState, '')
    if (!wasLeaving) onBack()
    else if (isOpen) add() // the dialog reopened before the browser had gone back
  }

  onMounted(() => addEventListener('popstate', onPopState))
  onBeforeUnmount(() => removeEventListener('popstate', onPopState))
  return { add, remove }
}
