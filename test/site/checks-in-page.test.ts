/** Runs the exercises' checks in the browser, on a static site. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, test } from 'vitest'
import type { checkInPage } from '../../.vitepress/theme/checks/check-in-page.ts'
import { findExercise, readBook, runsInBrowser } from '../../chapters/commands/contents/exercises.ts'
import type { CheckReport } from '../../chapters/commands/exercise-runner/report.ts'
import { exhaustiveUnless, gateRuns } from '../harness/exhaustive.ts'
import { builtFigures } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'

const root = join(import.meta.dirname, '../..')
const book = readBook(root)
const channel = 'chapters/01-message-passing/channel.ts'
const site = inBrowser(builtFigures)

let solution: string

beforeAll(() => {
  solution = readFileSync(join(root, 'solutions/01-message-passing/channel.ts'), 'utf8')
})

describe.for([
  ['the first exercise', 0, 1],
  ['the other exercises', 1, undefined],
] as const)('the checks of %s', ([, start, end]) => {
  const chapters = book.map(({ title, exercises }) => ({
    title,
    exercises: exercises.filter(runsInBrowser).slice(start, end),
  }))

  const table = start === 0 ? gateRuns() : test

  table.each(chapters.filter(({ exercises }) => exercises.length > 0))(
    'in $title report the unwritten parts of the stub, and pass on the solution',
    { ...exhaustiveUnless(start === 0), timeout: 900_000 },
    async ({ exercises }) => {
      const { page } = await site.open() // the exercises share its downloads, as when a reader follows the links
      await page.goto(site.site.address)
      for (const { number, modules } of exercises) {
        const stub = await check(page, number, textsOf(number, 'mine'))
        expect.soft(stub.state, number).toBe('failed')
        const unwritten = failedIn(stub).map(({ failure = '' }) => failure)
        expect
          .soft(unwritten.join('\n'))
          .toMatch(new RegExp(`^${number}[a-z] is not written yet: .*\n  at chapters/`, 'm'))
        const others = unwritten.filter((failure) => !/ is (?:not written yet|yours to write): /.test(failure))
        expect.soft(others, number).toEqual([])

        const finished = await check(page, number, textsOf(number, 'reference'))
        expect.soft(failedIn(finished), number).toEqual([])
        expect.soft(finished, number).toMatchObject({ state: 'passed', tested: modules.map(({ mine }) => mine) })
      }
    },
  )
})

describe('errors are reported as in the terminal', () => {
  test('a class without `export` is named', async () => {
    const { page } = await site.open()
    await page.goto(site.site.address)
    const report = await check(page, '1.1', { [channel]: solution.replace('export class Channel<', 'class Channel<') })
    expect(failedIn(report)[0]?.failure).toContain(`${channel} must export Channel.`)
  })

  test('an infinite loop is stopped, even a loop of promises, and the next run succeeds', {
    tags: 'exhaustive',
    timeout: 120_000,
  }, async () => {
    const { page } = await site.open()
    await page.goto(site.site.address)
    for (const endless of ['for (;;);', 'const again = () => Promise.resolve().then(again); void again()']) {
      const report = await check(page, '1.1', { [channel]: solution.replace('this.#closed = true', endless) })
      expect(report).toMatchObject({ state: 'broken', hung: true })
      expect(report.problem).toContain(`look for an infinite loop in ${channel}`)
      expect(report.checks.at(-1)?.failure).toContain('without yielding: look for an infinite loop')
    }
    expect(await check(page, '1.1', { [channel]: solution })).toMatchObject({ state: 'passed' })
  })

  test('the watchdog waits for a late message, but stops a promise that never settles', {
    tags: 'exhaustive',
  }, async () => {
    const { page } = await site.open()
    await page.goto(site.site.address)
    const moreChecks = `
      import { test } from 'vitest'
      test('late message', () => new Promise((resolve) => {
        const { port1, port2 } = new MessageChannel()
        port2.postMessage(null)
        setTimeout(() => { port1.onmessage = resolve }, 2000)
      }))
      test('never settles', () => new Promise(() => {}))`
    const { checks } = await check(page, '1.1', { [channel]: solution + moreChecks })
    expect(checks.find(({ name }) => name === 'late message')?.state).toBe('passed')
    expect(checks.find(({ name }) => name === 'never settles')?.failure).toContain('a promise never settles')
  })

  gateRuns().each([
    ['const answer = = 42', 'Unexpected token'],
    ['let twice = 1; let twice = 2', "Identifier 'twice' has already been declared"],
  ])('a syntax error names its line: %s', async (line, reason) => {
    const { page } = await site.open()
    await page.goto(site.site.address)
    const number = solution.split('\n').length
    const { state, problem } = await check(page, '1.1', { [channel]: `${solution}${line}\n` })
    expect(state).toBe('broken')
    expect(problem).toMatch(
      new RegExp(`^a syntax error in ${channel}, line ${number}, column \\d+: ${reason}\n  ${line}$`),
    )
  })

  test('the report contains console output and unhandled rejections', async () => {
    const { page } = await site.open()
    await page.goto(site.site.address)
    const edit = (more: string) => ({
      [channel]: solution.replace('this.#closed = true', `this.#closed = true; ${more}`),
    })
    const printing = await check(page, '1.1', edit('console.log("closing", { at: 1 })'))
    expect(printing.printed[0]).toMatchObject({ check: expect.any(String), isCut: false })
    expect(printing.printed[0]?.lines[0]).toBe('closing { at: 1 }')
    const { checks } = await check(page, '1.1', edit('void Promise.reject(new Error("lost"))'))
    const failure = checks.find(({ state }) => state === 'failed')?.failure
    expect(failure).toMatch(new RegExp(`^unhandled promise rejection: lost\n  at ${channel}:\\d+, in `))
  })

  test('importing a missing module or a Node module gives a clear error', async () => {
    const { page } = await site.open()
    await page.goto(site.site.address)
    const importing = (name: string) => ({ [channel]: `import { it } from '${name}'\n${solution}\nvoid it\n` })
    const nowhere = await check(page, '1.1', importing('#message-passing/nowhere'))
    expect(nowhere.problem).toContain('imports #message-passing/nowhere, and there is no such module')
    const inNode = await check(page, '1.1', importing('node:crypto'))
    expect(inNode.problem).toContain('imports node:crypto, which is not available in the browser')
    expect(await check(page, '1.1', importing('#raft/log'))).toMatchObject({ state: 'passed' })
  })
})

test('a failed simulated check links to its replay, which the browser stores', async () => {
  const { page } = await site.open()
  await page.goto(site.site.address)
  const votes = '  state.votedFor = state.id\n' // for itself, as a candidate
  const texts = Object.entries(textsOf('5.1', 'reference'))
  const forgetful = texts.map(([path, text]) => [path, text.replace(votes, '  state.votedFor = undefined\n')])
  const { checks } = await check(page, '5.1', Object.fromEntries(forgetful))
  const { failure, explanation } = checks.find(({ broken }) => broken !== undefined) ?? {}
  const [address = '', name] = /\/replay\?run=(page-5\.1-[a-z0-9-]+)/.exec(failure ?? '') ?? []
  expect(failure).toContain(`replay: ${address}`)
  expect(explanation?.replay).toBe(name)
  await page.goto(site.site.address + address.replace('?', '.html?'))
  await page.getByText(`${name}`).first().waitFor()
  expect(await page.locator('.replay-rule').textContent()).toBe(failure?.split('\n')[0])
})

test('an aborted run rejects with the reason instead of returning a report', async () => {
  const { page } = await site.open()
  await page.goto(site.site.address)
  await check(page, '1.1', { [channel]: solution }) // downloads everything, so the next run starts immediately
  const reason = await page.evaluate(
    ([file, text]) => {
      const run: typeof checkInPage = Reflect.get(globalThis, 'checkInPage')
      const controller = new AbortController()
      const ended = run('1.1', new Map([[file, text]]), { signal: controller.signal })
      requestAnimationFrame(() => controller.abort(new Error('typed on')))
      return ended.catch((error: Error) => error.message)
    },
    [channel, solution.replace('this.#closed = true', 'for (;;);')] as const,
  )
  expect(reason).toBe('typed on')
})

function failedIn({ checks }: CheckReport): CheckReport['checks'] {
  return checks.filter(({ state }) => state === 'failed')
}

/** Returns the committed stubs or the reference solutions, keyed by the paths of the reader's files. */
function textsOf(number: string, side: 'mine' | 'reference'): Readonly<Record<string, string>> {
  const { modules } = findExercise(book, number)
  return Object.fromEntries(modules.map((module) => [module.mine, readFileSync(join(root, module[side]), 'utf8')]))
}

function check(page: Page, exercise: string, texts: Readonly<Record<string, string>>): Promise<CheckReport> {
  return page.evaluate(
    ([number, files]) => {
      const run: typeof checkInPage = Reflect.get(globalThis, 'checkInPage')
      return run(number, new Map(Object.entries(files)))
    },
    [exercise, texts] as const,
  )
}
