/**
 * Lazy loading for figures: a figure's code is fetched only when it comes near the viewport.
 *
 * A server-rendered page already contains the static picture, which is then hydrated. After client-side navigation, an
 * empty placeholder reserves the space.
 */
import {
  type Component,
  defineAsyncComponent,
  defineComponent,
  getCurrentInstance,
  h,
  nextTick,
  onMounted,
  shallowRef,
} from 'vue'
import { DOWNLOAD_ADVICE } from '../download-advice.ts'
import { anchorTextBelow } from '../scroll-anchor.ts'

type Load = () => Promise<{ readonly default: Component }>

/** A figure's height in pixels, on a wide screen and on a phone. */
export type ReservedHeight = readonly [wide: number, phone: number]

const USUAL: ReservedHeight = [640, 740]

/** The placeholder is a tab stop, so that Tab doesn't skip a figure that hasn't loaded. */
const PLACEHOLDER = { class: 'figure-place', tabindex: 0, role: 'group', 'aria-label': 'Figure, loading' }

/** The distance from the viewport at which a figure starts loading. */
const NEAR = '300px'
const WAKE = 'quorum:wake-figures'
const WAKING_EVENTS = ['beforeprint', WAKE]

/**
 * Defines a lazily loaded figure. Its height, which may depend on its attributes, is reserved so that no text shifts.
 */
export function defineFigure(
  load: Load,
  room: ReservedHeight | ((attrs: Record<string, unknown>) => ReservedHeight) = USUAL,
): Component {
  const drawn = defineAsyncComponent(load)
  return defineComponent({
    name: 'Figure',
    inheritAttrs: false,
    setup(_, { attrs }) {
      const instance = getCurrentInstance()
      // The element exists before setup only while a server-rendered page is being hydrated.
      const drawnElement: unknown = instance?.vnode.el
      if (import.meta.env.SSR) return () => h(drawn, attrs)
      if (drawnElement instanceof Element) {
        const woken = defineAsyncComponent(() => nearTo(drawnElement).then(load))
        return () => h(woken, attrs)
      }
      const [wide, phone] = typeof room === 'function' ? room(attrs) : room
      const style = { minHeight: `${matchMedia('(max-width: 40rem)').matches ? phone : wide}px` }
      const frame = shallowRef<HTMLElement>()
      const figure = shallowRef<Component>()
      onMounted(async () => {
        if (frame.value !== undefined) await nearTo(frame.value)
        const found = await load().catch(() => undefined)
        const hadFocus = document.activeElement === frame.value
        figure.value = found?.default ?? LostFrame
        if (frame.value) anchorTextBelow(frame.value)
        await nextTick()
        const element: unknown = instance?.subTree.el
        if (hadFocus && element instanceof HTMLElement) element.focus({ preventScroll: true })
      })
      return () => (figure.value ? h(figure.value, attrs) : h('div', { ref: frame, style, ...PLACEHOLDER }))
    },
  })
}

/** Loads the page's figures, however far they are from the viewport. */
export function wakeFigures(): void {
  dispatchEvent(new Event(WAKE))
}

/** Resolves when the element nears the viewport, or at a waking event. Never resolves if the element is removed first. */
function nearTo(element: Element): Promise<void> {
  return new Promise((resolve) => {
    const near = () => {
      observer.disconnect()
      for (const name of WAKING_EVENTS) removeEventListener(name, near)
      resolve()
    }
    const observer = new IntersectionObserver(
      (entries) => {
        if (entries.some((entry) => entry.isIntersecting)) near()
      },
      { rootMargin: NEAR },
    )
    observer.observe(element)
    for (const name of WAKING_EVENTS) addEventListener(name, near)
  })
}

const LostFrame = defineComponent({
  name: 'LostFrame',
  render: () =>
    h(
      'p',
      { class: 'figure-place', role: 'alert' },
      `This figure could not be loaded. ${DOWNLOAD_ADVICE}, and reload the page.`,
    ),
})
