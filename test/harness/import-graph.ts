/**
 * The transitive dependencies of files: what they import, and what they name by path. `npm run mutants` uses them to
 * find the tests that run a module, and `npm test -- --changed` to find the affected tests.
 *
 * Types and comments are ignored, because they do not run. `#names` resolve to the reference.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { parseSync } from 'vite'
import { filesBelow } from '../../chapters/commands/files.ts'

/** The folders that are scanned, in addition to the files in the root. */
const FOLDERS = ['.vitepress', 'chapters', 'docs', 'solutions', 'test']

/** A string literal that may be a path or a name from the `imports` table, with an optional Vite query. */
const QUOTED = /(['"`])([#\w./*-]*\w)(?:\?[^'"`\s]*)?\1/g

/** A path with a part that is only known at run time, such as `golden/${name}.txt`. */
const DYNAMIC_PATH = /^([\w./-]+\/)\*(\.\w+)$/

const CODE = /\.(?:ts|mjs)$/

type Target = string | Readonly<Record<string, string>>

/** The dependency graph of the book's files, which are read on demand. */
export class ImportGraph {
  readonly #root: string
  readonly #files: ReadonlySet<string>
  readonly #imports: Readonly<Record<string, Target>>
  readonly #needs = new Map<string, readonly string[]>()
  readonly #reached = new Map<string, readonly string[]>()

  /** `root` is the folder of package.json. */
  constructor(root: string) {
    this.#root = root
    const folders = FOLDERS.flatMap((folder) => filesBelow(join(root, folder)).map((file) => `${folder}/${file}`))
    const beside = readdirSync(root, { withFileTypes: true }).filter((entry) => entry.isFile() && entry.name !== '.git')
    this.#files = new Set([...beside.map(({ name }) => name), ...folders])
    const read = (file: string): unknown => JSON.parse(readFileSync(join(root, file), 'utf8'))
    this.#imports = (read('package.json') as { imports: Record<string, Target> }).imports // the format that Node requires
  }

  /** Returns `file` and its transitive dependencies, sorted and relative to the root. */
  from(file: string): readonly string[] {
    const known = this.#reached.get(file)
    if (known !== undefined) return known
    const found = new Set([file])
    for (const each of found) for (const next of this.needs(each)) found.add(next)
    const reached = [...found].sort()
    this.#reached.set(file, reached)
    return reached
  }

  /** Returns the direct dependencies of `file`, relative to the root. */
  needs(file: string): readonly string[] {
    const files = this.#needs.get(file) ?? this.#read(file)
    this.#needs.set(file, files)
    return files
  }

  #read(file: string): readonly string[] {
    if (!this.#files.has(file) || !CODE.test(file)) return []
    const whole = readFileSync(join(this.#root, file), 'utf8').replaceAll('\r\n', '\n')
    const { comments, module } = parseSync(file, whole)
    const types = [...module.staticImports, ...module.staticExports].filter(
      ({ start, entries }) =>
        /^\w+ type /.test(whole.slice(start, start + 20)) || (entries[0] && entries.every(({ isType }) => isType)),
    )
    const text = without(whole, [...comments, ...types])
    const paths = text.replaceAll(/\$\{[^{}]*\}/g, '*').matchAll(QUOTED)
    const files = new Set([...paths].flatMap(([, , path = '']) => this.#resolve(file, path)))
    return [...files]
  }

  /** Resolves a path relative to the file that contains it, or relative to the root. */
  #resolve(from: string, path: string): readonly string[] {
    const beside = posix.join(posix.dirname(from), path)
    const plain = path.startsWith('#') ? (this.#named(path) ?? path) : path
    const found = [beside, plain].find((target) => this.#files.has(target))
    if (found !== undefined) return [found]
    const [, folder, ending = ''] = DYNAMIC_PATH.exec(beside) ?? []
    return folder === undefined
      ? []
      : [...this.#files].filter((file) => file.startsWith(folder) && file.endsWith(ending))
  }

  #named(specifier: string): string | undefined {
    const exact = this.#imports[specifier]
    if (exact !== undefined) return referenceOf(exact)
    for (const [pattern, target] of Object.entries(this.#imports)) {
      const [before = '', after] = pattern.split('*')
      if (after === undefined || !specifier.startsWith(before)) continue
      return referenceOf(target)?.replace('*', specifier.slice(before.length))
    }
    return undefined
  }
}

function referenceOf(target: Target): string | undefined {
  return (typeof target === 'string' ? target : target.default)?.replace(/^\.\//, '')
}

/** Removes these ranges from the text. */
function without(text: string, parts: readonly { readonly start: number; readonly end: number }[]): string {
  let kept = ''
  let end = 0
  for (const part of parts.toSorted((left, right) => left.start - right.start)) {
    kept += text.slice(end, Math.max(end, part.start))
    end = Math.max(end, part.end)
  }
  return kept + text.slice(end)
}
