/** Keeps the keyboard's focus in a figure or a dialog when the control that has it is disabled or removed. */
import { onBeforeUnmount } from 'vue'

/** Returns the container's listener for `focusin`. The container must be focusable. */
export function useKeptFocus(): (event: FocusEvent) => void {
  let observer: MutationObserver | undefined
  onBeforeUnmount(() => observer?.disconnect())

  return ({ currentTarget: container, target: control }) => {
    observer?.disconnect()
    if (!(container instanceof HTMLElement) || !(control instanceof Element) || control === container) return
    observer = new MutationObserver(() => {
      const isUsable = control.isConnected && !control.matches(':disabled')
      const focused = document.activeElement
      if (isUsable && focused === control) return
      observer?.disconnect()
      if (!isUsable && (focused === control || focused === document.body)) container.focus({ preventScroll: true })
    })
    observer.observe(container, { subtree: true, childList: true, attributeFilter: ['disabled'] })
  }
}
