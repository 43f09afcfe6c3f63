/** The modules of the in-page checks: they run in a browser, are packed into few files, and keep their line numbers. */
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { lowerUsing } from '../../../.vitepress/checks/lower-using.ts'
import { minifyModule } from '../../../.vitepress/checks/minify.ts'
import { BookModules } from '../../../.vitepress/checks/modules.ts'
import { writePacks } from '../../../.vitepress/checks/packs.ts'
import type { CheckAssets, Pack } from '../../../.vitepress/theme/checks/check-assets.ts'
import { DisposableStackShim } from '../../../.vitepress/theme/checks/disposable-stack.ts'
import { Linker } from '../../../.vitepress/theme/checks/linker.ts'
import { transpile } from '../../../.vitepress/theme/checks/transpile.ts'
import { readBook, runsInBrowser } from '../../../chapters/commands/contents/exercises.ts'

const root = join(import.meta.dirname, '../../..')
const exercises = readBook(root)
  .flatMap((chapter) => chapter.exercises)
  .filter(runsInBrowser)

/** Modules that import each other by their paths. */
function linkerOf(texts: Readonly<Record<string, string>>): Linker {
  const codes = new Map(Object.entries(texts).map(([path, text]) => [path, transpile(path, text)]))
  return new Linker({
    find: (path) => {
      const code = codes.get(path)
      return code === undefined ? undefined : { code, resolve: (name) => (codes.has(name) ? name : undefined) }
    },
    packages: { letters: async () => ({ default: 'abc', first: 'a' }) },
    explain: (path, name) => `${path} wants ${name}`,
  })
}

describe('modules in a page', () => {
  test('are evaluated once, after their imports, and have live bindings', async () => {
    const linker = linkerOf({
      a: "import { count, add } from 'b'\nimport 'c'\nadd()\nexport const seen: number = count",
      b: 'export let count = 0\nexport function add(): void {\n  count++\n}',
      c: "import { add } from 'b'\nadd()",
    })
    expect(await linker.import('a')).toMatchObject({ seen: 2 })
    expect([...linker.evaluated]).toEqual(['a', 'b', 'c'])
  })

  test('may have circular imports and top-level await', async () => {
    const linker = linkerOf({
      a: "import { odd } from 'b'\nexport const even = (n: number): boolean => n === 0 || odd(n - 1)",
      b: "import { even } from 'a'\nexport const odd = await Promise.resolve((n: number): boolean => n > 0 && even(n - 1))",
    })
    expect(await linker.import('a')).toHaveProperty('even')
    const { even } = (await linker.import('a')) as { even(n: number): boolean } // declared by module a above
    expect([even(10), even(7)]).toEqual([true, false])
  })

  test('are prepared concurrently, and a failure waits for the import', async () => {
    const texts: Readonly<Record<string, string>> = { a: "import 'slow'\nimport 'b'", b: "import 'broken'\nimport 'a'" }
    let finishSlow = (_exports: object): void => {}
    const linker = new Linker({
      find: (path) => ({
        code: transpile(path, texts[path] ?? ''),
        resolve: (name) => (texts[name] ? name : undefined),
      }),
      packages: {
        slow: () =>
          new Promise((resolve) => {
            finishSlow = resolve
          }),
        broken: async () => {
          finishSlow({})
          throw new Error('no such package')
        },
      },
      explain: () => '',
    })
    await linker.prepare(['a'])
    expect([...linker.evaluated]).toEqual([])
    await expect(linker.import('a')).rejects.toThrow('no such package')
  })

  test('can import a package’s default and named exports', async () => {
    const linker = linkerOf({ a: "import all, { first } from 'letters'\nexport const both = [all, first]" })
    expect(await linker.import('a')).toMatchObject({ both: ['abc', 'a'] })
  })

  test('fail with the same error on every import, which names the missing module', async () => {
    const linker = linkerOf({ a: "import 'b'", b: "import { x } from 'nowhere'\nexport const y = x" })
    const expected = 'b wants nowhere'
    await expect(linker.import('a')).rejects.toThrow(expected)
    await expect(linker.import('b')).rejects.toThrow(expected)
    await expect(linker.import('a')).rejects.toThrow(expected)
  })

  test('name the line of a syntax error', () => {
    expect(() => transpile('a.ts', 'const a = 1\nconst b: = 2\n')).toThrow(
      /^a syntax error in a\.ts, line 2, column \d+: Unexpected token\n {2}const b: = 2$/,
    )
  })
})

describe('a minified module', () => {
  const text = `
    class Greeter {
      greet(nameOfWhoever) {
        const greeting = \`hello
          \${
            nameOfWhoever
          }\`
        return (
          greeting + new Error().stack.split('\\n')[1]
        )
      }
    }
    const later = async (
      first,
      second = first
    ) => [first,
      second]

    exports.greet = (name) =>
      new Greeter().greet(name)
  `

  test('behaves the same, and keeps its line numbers', () => {
    const small = minifyModule('a.js', text)
    expect(small.length).toBeLessThan(text.length * 0.7)
    const [before, after] = [text, small].map((code) => {
      const exports: { greet?: (name: string) => string } = {}
      new Function('exports', code)(exports)
      return exports.greet?.('you')?.replace(/:\d+\)$/, '')
    })
    expect(after).toBe(before)
  })
})

test('`using` disposes a block’s resources in reverse order, even if the block throws', async () => {
  const events: string[] = []
  const resource = (name: string) => ({ [Symbol.dispose]: () => events.push(name), name })
  const slow = (name: string) => ({ [Symbol.asyncDispose]: async () => events.push(name), name })
  const code = lowerUsing(
    'a',
    `async () => {
      { using a = resource('a'), b = resource('b'); told.push('in ' + a.name) }
      await using c = slow('c')
      using d = resource('d')
      for (const n of [1, 2]) { using e = resource('e' + n); if (n === 1) continue; throw new Error('out of ' + c.name) }
    }`,
  )
  expect(code).not.toMatch(/using/)
  expect(code.split('\n')).toHaveLength(6)
  const run = new Function('$hold', 'told', 'resource', 'slow', `return ${code}`)(
    () => new DisposableStackShim(),
    events,
    resource,
    slow,
  )
  await expect(run()).rejects.toThrow('out of c')
  expect(events).toEqual(['in a', 'b', 'a', 'e1', 'e2', 'd', 'c'])
})

describe('the files of a static site', () => {
  const files = new Map<string, object>()
  const addresses = writePacks(exercises, new BookModules(root), (name, content) => {
    files.set(name, content)
    return name
  })
  const packsOf = (names: readonly string[]) => names.map((name) => files.get(name) as Pack) // these names refer to packs

  const numbered = exercises.map((exercise) => [exercise.number, exercise] as const)

  test('contain each module once', () => {
    const packs = packsOf([...files.keys()].filter((name) => name !== 'others' && addresses[name] === undefined))
    const paths = packs.flatMap((pack) => Object.keys(pack))
    expect(paths.length).toBeGreaterThan(500)
    expect(new Set(paths).size).toBe(paths.length)
  })

  test.each(numbered)('contain everything that the checks of %s need', (number, { modules }) => {
    const { packs, names, exercise } = files.get(addresses[number] ?? '') as CheckAssets // an exercise's address refers to its assets
    const given = new Set(packsOf(packs).flatMap((pack) => Object.keys(pack)))
    const own = modules.map(({ reference }) => reference)
    expect(exercise.checks.filter((path) => !given.has(path))).toEqual([])
    expect(Object.values(names).filter((path) => !given.has(path) && !own.includes(path))).toEqual([])
  })
})
