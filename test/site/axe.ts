/** Runs the accessibility checker axe on a page, to find missing names, low contrast and targets that are too small. */
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { AxeResults, RunOptions } from 'axe-core'
import type { Page } from 'playwright-core'

/** Only an `!important` style can break this rule. By default, axe measures every token of highlighted code for it. */
const SPACING_RULE = { id: 'avoid-inline-spacing', selector: '[style*="!"]' }

const source = `${readFileSync(fileURLToPath(import.meta.resolve('axe-core/axe.min.js')), 'utf8')}
axe.configure(${JSON.stringify({ rules: [SPACING_RULE] })})`

/** The only rules whose outcome depends on colours. */
export const colourRules: readonly string[] = ['color-contrast', 'link-in-text-block']

/** For a tab that visits many pages. Each gets axe from the browser's cache of compiled scripts, once it needs it. */
export async function preloadAxe(page: Page): Promise<void> {
  await page.addInitScript(`window.loadAxe = () => {\n${source}\n}`)
}

/** Restricts what axe checks. */
export interface AxeOptions {
  /** A selector for the part of the page to check. The default is the whole page. */
  readonly within?: string
  /** The rules to apply. The default is axe's default set. */
  readonly rules?: readonly string[]
  /** Rules to leave out of the default set. */
  readonly except?: readonly string[]
}

/**
 * Returns each violated rule with its elements. The rest of axe's report stays in the page, because copying it is slow.
 */
export async function violations(
  page: Page,
  { within, rules, except = [] }: AxeOptions = {},
): Promise<readonly string[]> {
  if (!(await page.evaluate("'axe' in window || (window.loadAxe?.(), 'axe' in window)"))) await page.evaluate(source)
  const disabled = Object.fromEntries(except.map((rule) => [rule, { enabled: false }]))
  const options: RunOptions = {
    resultTypes: ['violations'],
    selectors: false,
    rules: disabled,
    ...(rules && { runOnly: [...rules] }),
  }
  const found = await page.evaluate<Pick<AxeResults, 'violations'>>(
    `axe.run(${JSON.stringify(within) ?? 'document'}, ${JSON.stringify(options)}).then(({ violations }) => ({ violations }))`,
  )
  return found.violations.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html.slice(0, 160)).join(' | ')}`)
}
