/**
 * Keeps the text that the reader is looking at in place while the layout changes. Older versions of Safari have no
 * scroll anchoring, and other browsers may anchor to a figure that is partly in view, instead of to the text below it.
 */
import { nextTick } from 'vue'
import { realignHeldPlace } from './place/hold.ts'

/** Notes where the first block that begins in the window is. Returns a function that scrolls it back there. */
export function anchorText(): () => void {
  const blocks = Array.from(document.querySelectorAll('.prose > div > :not(.your-turn)'))
  // A hidden block, such as a fold for those who write everything, has a top of 0 wherever it is.
  const anchor = blocks.find((block) => block.getClientRects().length > 0 && block.getBoundingClientRect().top >= 0)
  const topOf = (): number => anchor?.getBoundingClientRect().top ?? 0
  const topBefore = topOf()
  return () => {
    if (realignHeldPlace()) return // a hold would take a scroll from here for the reader's, and end
    const movedPx = topOf() - topBefore
    if (anchor?.isConnected && Math.abs(movedPx) >= 1) scrollBy({ top: movedPx, behavior: 'instant' })
  }
}

/** Call this when Vue is about to change a figure's height. It does nothing unless the figure begins above the window. */
export function anchorTextBelow(figure: Element): void {
  if (figure.getBoundingClientRect().top < 0) void nextTick(anchorText())
}
