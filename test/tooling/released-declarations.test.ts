/** The comparison of declarations, on small examples. `integration/released-declarations.test.ts` applies it to the last release. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { temporaryFolder } from '../harness/temporary-folder.ts'
import { breakingChanges } from '../released/declarations.ts'

/** The released declaration of `X`, the current one, and the report. Each `X` is replaced by a name of its own. */
const BREAKING = [
  ['function X(): void {}', 'const X = { name: "etcd" }', 'X is no longer a function'],
  ['class X {}', 'class Y {}; export type { Y as X }', 'X is no longer a value'],
  ['interface X {}', 'const X = 1', 'X is no longer a type'],
  ['function X(a: string) {}', 'function X(a: string, b: 1) {}', 'X has 2 required parameters instead of 1'],
  ['function X(a: string, b?: 1) {}', 'function X(a: string) {}', 'X(b) is gone'],
  ['function X(a: string) {}', 'function X(a: number) {}', 'X(a) was string, and is number'],
  ['function X(a: "x" | "y") {}', 'function X(a: "x") {}', 'X(a) no longer includes "y"'],
  [
    'declare function X(): string',
    'declare function X(): string | undefined',
    'X() was string, and is string | undefined',
  ],
  ['declare function X(): Promise<1[]>', 'declare function X(): Promise<2[]>', 'X() was 1, and is 2'],
  ['class X { #a = 1; old() {} }', 'class X { #a = 1; renamed() {} }', 'X.old is gone'],
  ['class X { static of() {} }', 'class X {}', 'X.of is gone'],
  ['interface X { isOpen?: boolean }', 'interface X { isDynamic?: boolean }', 'X.isOpen is gone'],
  ['function X(a: { b?: 1 }) {}', 'function X(a: { c?: 1 }) {}', 'X(a).b is gone'],
  ['function X(a: { b: 1 }) {}', 'function X(a: { b: 1; c: 1 }) {}', 'X(a).c is new and required'],
  ['function X(f: (a: { b: 1 }) => void) {}', 'function X(f: (a: { c: 1 }) => void) {}', 'X(f)(a).b is gone'],
  ['type X = { kind: "a"; b: 1 } | { kind: "c" }', 'type X = { kind: "a" } | { kind: "c" }', 'X{a}.b is gone'],
] as const

const HARMLESS = [
  ['class X { #a = 1; private b = 1; c(x: X) {} }', 'class Y { #z = 1; c(x: Y) {} d() {} }; export { Y as X }'],
  ['function X(a: string) {}', 'function X(a: string | number, b = 1) { return b }'],
  ['const X = 10', 'const X = 20'],
  ['const X = Symbol()', 'const X = Symbol()'],
  ['type X = { kind: "a" } | { kind: "b" }', 'type X = { kind: "a" } | { kind: "b"; c: 1 } | { kind: "d" }'],
  ['interface X { next?: X }', 'interface X { next?: X; value: 1 }'],
] as const

const CASES = [...BREAKING, ...HARMLESS]
const folder = temporaryFolder('declarations')
const named = (text: string, index: number) => text.replace(/\b[XY]\b/g, `$&${index}_`)
let changes: readonly string[]

function writeBook(version: 0 | 1): string {
  const root = join(folder, String(version))
  mkdirSync(root)
  writeFileSync(join(root, 'package.json'), JSON.stringify({ imports: { '#a/b': { default: './b.ts' } } }))
  writeFileSync(join(root, 'b.ts'), CASES.map((each, index) => `export ${named(each[version], index)}\n`).join(''))
  return root
}

beforeAll(() => {
  changes = breakingChanges(writeBook(0), writeBook(1), new Map([['#a/b', CASES.map((_, index) => `X${index}_`)]]))
}, 60_000)
afterAll(() => rmSync(folder, { recursive: true }))

test.each(CASES.map(([old, now, report], index) => ({ old, now, report, index })))(
  'the change from `$old` to `$now` is reported only if it breaks a use',
  ({ report, index }) => {
    const own = changes.filter((change) => change.startsWith(`X${index}_`))
    expect(own).toEqual(report === undefined ? [] : [named(report, index)])
  },
)
