/** Keeps the built-ins that Safari 18.4 lacks out of the pages. The types allow them, because Node has them. */
import { posix } from 'node:path'
import ts from 'typescript'
import { demo, isOurCode, resolveSpecifier } from './book.ts'
import { importsOf } from './imports.ts'
import type { Rule, Violation } from './rule.ts'
import { lineOf, type Tree } from './tree.ts'

/** Globals, static methods and methods. A method's name begins with a dot. */
const MISSING: ReadonlySet<string> = new Set([
  'AsyncDisposableStack',
  'DisposableStack',
  'SuppressedError',
  'Temporal',
  'Error.isError',
  'Iterator.concat',
  'Iterator.zip',
  'Iterator.zipKeyed',
  'Math.sumPrecise',
  '.getOrInsert',
  '.getOrInsertComputed',
])

/** The theme, the box office's page, the exercises' checks and the examples. Each demo runs in a page too. */
const ENTRY = /^\.vitepress\/theme\/|\.browser\.ts$|^test\/\d\d-[\w-]+\/(?:\d+\.\d+-[\w.-]+\.test\.ts$|programs\/)/
const NODE_ONLY = /\.(?:node|data)\.ts$/

export const pagesRunInSafari: Rule = {
  name: 'code that a page can load uses no built-in that Safari 18.4 lacks',
  check: (tree) => [...loadedByPages(tree)].flatMap((path) => missingUses(tree, path)),
  bad: [
    { files: { '.vitepress/theme/a.ts': '\nTemporal.Now.instant()\n' }, at: '.vitepress/theme/a.ts:2' },
    { files: { 'test/01-a/1.1-b.test.ts': 'Error.isError(thrown)\n' }, at: 'test/01-a/1.1-b.test.ts:1' },
    {
      files: { '.vitepress/theme/a.ts': "import '../../chapters/b.ts'\n", 'chapters/b.ts': 'map.getOrInsert(1, 2)\n' },
      at: 'chapters/b.ts:1',
    },
  ],
  good: [
    { 'chapters/commands/b.ts': 'map.getOrInsert(1, 2)\n' },
    { 'test/01-a/1.1-b.test.ts': "import './c.node.ts'\n", 'test/01-a/c.node.ts': 'new DisposableStack()\n' },
    { '.vitepress/theme/a.ts': 'let at: Temporal.Instant = globalThis.Temporal?.Now.instant()\n' },
  ],
}

function loadedByPages(tree: Tree): ReadonlySet<string> {
  const loaded = new Set(tree.paths.filter((path) => (ENTRY.test(path) || demo.test(path)) && canLoad(tree, path)))
  for (const path of loaded) {
    for (const { specifier, typeOnly } of importsOf(tree, path)) {
      const isRelative = specifier.startsWith('.')
      const target = isRelative ? posix.join(posix.dirname(path), specifier) : resolveSpecifier(tree, specifier)
      if (!typeOnly && target !== undefined && canLoad(tree, target)) loaded.add(target)
    }
  }
  return loaded
}

function canLoad(tree: Tree, path: string): boolean {
  return tree.has(path) && isOurCode(path) && !NODE_ONLY.test(path)
}

function missingUses(tree: Tree, path: string): readonly Violation[] {
  return tree.nodes(path).flatMap((node) => {
    const name = namesUsedBy(node).find((each) => MISSING.has(each))
    if (name === undefined) return []
    const problem = `a page can load this file, and Safari 18.4 lacks \`${name}\``
    const instead = 'write it without that built-in, or move the code into a *.node.ts file'
    return [{ file: path, line: lineOf(node, tree.syntax(path)), problem, instead }]
  })
}

/** For `a.b`, returns `a`, `a.b` and `.b`. For `new A()`, returns `A`. */
function namesUsedBy(node: ts.Node): readonly string[] {
  if (!ts.isPropertyAccessExpression(node) && !ts.isNewExpression(node)) return []
  const owner = ts.isIdentifier(node.expression) ? node.expression.text : ''
  return ts.isNewExpression(node) ? [owner] : [owner, `${owner}.${node.name.text}`, `.${node.name.text}`]
}
