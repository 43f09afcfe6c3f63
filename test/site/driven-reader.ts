/** Uses a page as a reader does, through a `DrivenBrowser`. Each step first waits, in the page, for what it needs. */
import { clicking, type DrivenBrowser, Key, typing } from './webdriver.ts'

/** The dev server compiles a page at its first request. */
const WAIT_MS_MAX = 120_000
const POLL_MS = 50
const CODE = '.editor-field:not(.is-closed) .cm-content, .office-editor .cm-content'

type Text = RegExp | string

export class DrivenReader {
  readonly browser: DrivenBrowser

  constructor(browser: DrivenBrowser) {
    this.browser = browser
  }

  /** Goes to a page, and waits until its buttons work. */
  async visit(url: string): Promise<void> {
    await this.browser.goto(url)
    await this.until(`'__vue_app__' in document.querySelector('#app')`)
  }

  /** Waits until the expression is truthy. If it never is, the error quotes the value of `seen`. */
  async until(expression: string, seen = `''`): Promise<void> {
    const failure = await this.browser.evaluate(`(async () => {
      for (const endMs = performance.now() + ${WAIT_MS_MAX}; performance.now() < endMs; ) {
        if (${expression}) return ''
        await new Promise((resolve) => setTimeout(resolve, ${POLL_MS}))
      }
      return 'the page shows: ' + ${seen}
    })()`)
    if (failure !== '') throw new Error(`timed out waiting for ${expression}, and ${failure}`)
  }

  /** Waits until an element with this text is rendered. */
  sees(selector: string, text: Text = ''): Promise<void> {
    return this.until(elementWith(selector, text), `${allOf(selector)}.map((each) => each.textContent).join(' | ')`)
  }

  /** Scrolls an element to the middle of the window. */
  async scrollTo(selector: string, text: Text = ''): Promise<void> {
    await this.sees(selector, text)
    const element = elementWith(selector, text)
    await this.browser.evaluate(`${element}.scrollIntoView({ block: 'center', behavior: 'instant' })`)
  }

  /** Clicks with the mouse, once the element is at rest and nothing covers it. */
  async click(selector: string, text: Text = ''): Promise<void> {
    await this.sees(selector, text)
    await this.until(`await (async (element) => {
      if (!element || element.disabled) return false
      element.scrollIntoView({ block: 'center', behavior: 'instant' })
      const middle = ({ x, y, width, height }) => [x + width / 2, y + height / 2]
      const before = middle(element.getBoundingClientRect())
      await new Promise((resolve) => setTimeout(resolve, 200))
      const now = (window.clickTarget = middle(element.getBoundingClientRect()))
      return String(now) === String(before) && element.contains(document.elementFromPoint(...now))
    })(${elementWith(selector, text)})`)
    const [x = 0, y = 0] = String(await this.browser.evaluate('String(window.clickTarget)')).split(',')
    await this.browser.perform(clicking(Number(x), Number(y)))
  }

  /** Types the text, while holding down the modifier if there is one. */
  async type(text: string, modifier?: string): Promise<void> {
    await this.browser.perform(typing(text, modifier))
  }

  /** Replaces the text of the file that is shown. A script can't write to the clipboard, so this dispatches the event. */
  async replaceCode(text: string): Promise<void> {
    await this.sees(CODE)
    await this.browser.evaluate(`${elementWith(CODE, '')}.focus()`)
    await this.type('a', Key.control)
    const data = `{ clipboardData: { getData: (type) => (type === 'text/plain' ? ${JSON.stringify(text)} : '') } }`
    const event = `Object.assign(new Event('paste', { bubbles: true, cancelable: true }), ${data})`
    await this.browser.evaluate(`document.activeElement.dispatchEvent(${event})`)
  }
}

/** Returns an expression for the first rendered element that matches the selector and has the text. */
export function elementWith(selector: string, text: Text): string {
  const hasText =
    typeof text === 'string' ? `each.textContent.includes(${JSON.stringify(text)})` : `${text}.test(each.textContent)`
  return `${allOf(selector)}.find((each) => ${hasText} && each.getClientRects().length > 0)`
}

function allOf(selector: string): string {
  return `[...document.querySelectorAll(${JSON.stringify(selector)})]`
}
