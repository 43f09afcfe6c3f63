/** Rules that keep the book working on Windows and macOS: portable programs, system calls and file names. */
import ts from 'typescript'
import { isOurCode } from './book.ts'
import type { Rule, Violation } from './rule.ts'
import { lineOf } from './tree.ts'

/** The `node:child_process` functions that start a program. Only tests may start system-specific programs. */
const starts = /^(?:spawn|spawnSync|execFile|execFileSync)$/
const suspicious = /from 'node:(?:child_process|fs)/
const everywhere = /^(?:process\.execPath|'git')$/

/** Tests, their helpers, and the authors' tools. */
const authorsSide = /^test\/(?!checks\/|learn\/|harness\/)[^/]+\//

const children = "import { spawn } from 'node:child_process'\n"
const files = "import { symlink } from 'node:fs/promises'\n"

/** How many lines above a call are searched for a comment about Windows. */
const linesAboveMax = 8

export const runsOnEverySystem: Rule = {
  name: 'a call that is not portable has a comment that says what happens on Windows',
  check: (tree) =>
    tree.paths
      .filter((path) => isOurCode(path) && suspicious.test(tree.text(path)))
      .flatMap((path) => {
        const file = tree.syntax(path)
        return tree
          .nodes(path)
          .filter(ts.isCallExpression)
          .flatMap((node) => {
            const objection = objectionTo(node, path)
            if (objection === undefined) return []
            const line = lineOf(node, file)
            const near = tree.lines(path).slice(Math.max(0, line - 1 - linesAboveMax), line)
            if (near.some(({ text }) => /\bWindows\b/.test(text))) return []
            return [{ file: path, line, problem: objection[0], instead: objection[1] }]
          })
      }),
  bad: [
    { files: { 'chapters/a.ts': `${children}spawn('ps', ['-p', pid])\n` }, at: 'chapters/a.ts:2' },
    {
      files: { 'test/tooling/a.test.ts': `${children}execFileSync('node', ['a.js'])\n` },
      at: 'test/tooling/a.test.ts:2',
    },
    { files: { 'solutions/05-a/b.node.ts': `${files}await handle.truncate(9)\n` }, at: 'solutions/05-a/b.node.ts:2' },
    { files: { 'solutions/05-a/b.node.ts': `${files}await symlink(name, path)\n` }, at: 'solutions/05-a/b.node.ts:2' },
    { files: { 'test/harness/a.ts': `${files}symlinkSync(from, to, 'dir')\n` }, at: 'test/harness/a.ts:2' },
  ],
  good: [
    { 'chapters/a.ts': `${children}spawn(process.execPath, args)\nexecFileSync('git', args)\n` },
    { 'chapters/04-a/demo.ts': "group.spawn('reader', read)\n" },
    { 'solutions/05-a/b.node.ts': `${files}await disk.truncate(name, length)\nsymlinkSync(from, to, 'junction')\n` },
    { 'solutions/05-a/b.node.ts': `${children}// never called on Windows\nexecFile('ps', ['-p', pid])\n` },
    { 'test/03-a/b.test.ts': `${children}${files}spawn('nc', ['127.0.0.1', port])\nsymlinkSync('7', lock)\n` },
  ],
}

function objectionTo(call: ts.CallExpression, path: string): readonly [problem: string, instead: string] | undefined {
  const called = call.expression.getText()
  const [first, , third] = call.arguments
  const isTest = authorsSide.test(path)
  if (starts.test(called) && first !== undefined && !everywhere.test(first.getText())) {
    if (isTest && first.getText() !== "'node'") return undefined
    return [`${first.getText()} is not installed on every system`, 'start `process.execPath`, or use a Node API']
  }
  if (isTest) return undefined
  if (/\.truncate$/.test(called) && call.arguments.length < 2) {
    return [`\`${called}\` fails on Windows if the file was opened to append`, 'use `shortenFile`, which takes a path']
  }
  if (/^symlink(?:Sync)?$/.test(called) && third?.getText() !== "'junction'") {
    return ['most Windows users lack permission to create symlinks', "link to a folder with the type `'junction'`"]
  }
  return undefined
}

/** Reserved device names on Windows. They are reserved with any extension, such as `aux.ts`. */
const device = /^(?:con|prn|aux|nul|com\d|lpt\d)(?:\.|$)/i

export const namesFitEverySystem: Rule = {
  name: 'every file name is valid and unique on Windows and macOS',
  check: (tree) => {
    const known = new Map<string, string>()
    return tree.paths.flatMap((path): readonly Violation[] => {
      if (/^chapters\/(?:\d\d-|minikv[./])/.test(path)) return [] // readers may add any file here
      const twin = known.get(path.toLowerCase())
      known.set(path.toLowerCase(), path)
      const instead = 'rename the file, using ASCII letters, digits and hyphens'
      const odd = path.split('/').find((name) => device.test(name) || /[^ -~]|[<>:"|?*\\]|[ .]$/.test(name))
      if (odd !== undefined)
        return [{ file: path, line: 1, problem: `${odd} is not a valid name on every system`, instead }]
      if (twin === undefined) return []
      return [
        { file: path, line: 1, problem: `on a case-insensitive file system, the name collides with ${twin}`, instead },
      ]
    })
  },
  bad: [
    { files: { 'docs/Log.md': '', 'docs/log.md': '' }, at: 'docs/log.md:1' },
    { files: { 'solutions/05-a/aux.ts': '' }, at: 'solutions/05-a/aux.ts:1' },
    { files: { 'test/05-a/golden/a:b.txt': '' }, at: 'test/05-a/golden/a:b.txt:1' },
    { files: { 'docs/zürich.md': '' }, at: 'docs/zürich.md:1' },
  ],
  good: [
    {
      'docs/log.md': '',
      'docs/log-file.md': '',
      'docs/5.5-log.md': '',
      'test/a/console.ts': '',
      'chapters/01-a/Übung.ts': '',
    },
  ],
}
