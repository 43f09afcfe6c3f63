/**
 * The transitive dependencies of files: what they import, and what they name by path. `npm run mutants` uses them to
 * detect changes since a mistake was last caught, and `npm test -- --changed` to find the affected tests.
 *
 * Types and comments are ignored, because they do not run. `#names` resolve to the reference.
 */
import { createHash } from 'node:crypto'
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
const HASH_LENGTH = 8

type Target = string | Readonly<Record<string, string>>

interface Source {
  /** A hash of the file's executable code, and of the versions of the packages that it imports. */
  readonly hash: string
  /** Its direct dependencies, relative to the root. */
  readonly files: readonly string[]
}

/** The dependency graph of the book's files, which are read on demand. */
export class ImportGraph {
  readonly #root: string
  readonly #files: ReadonlySet<string>
  readonly #imports: Readonly<Record<string, Target>>
  readonly #locked: Readonly<Record<string, { readonly version?: string }>>
  readonly #sources = new Map<string, Source>()
  readonly #reached = new Map<string, readonly string[]>()

  /** `root` is the folder of package.json. */
  constructor(root: string) {
    this.#root = root
    const folders = FOLDERS.flatMap((folder) => filesBelow(join(root, folder)).map((file) => `${folder}/${file}`))
    const beside = readdirSync(root, { withFileTypes: true }).filter((entry) => entry.isFile() && entry.name !== '.git')
    this.#files = new Set([...beside.map(({ name }) => name), ...folders])
    const read = (file: string): unknown => JSON.parse(readFileSync(join(root, file), 'utf8'))
    this.#imports = (read('package.json') as { imports: Record<string, Target> }).imports // the format that Node requires
    this.#locked = (read('package-lock.json') as { packages: Record<string, { version?: string }> }).packages // npm's lock file format
  }

  /** Returns `file` and its transitive dependencies, sorted and relative to the root. */
  from(file: string): readonly string[] {
    const known = this.#reached.get(file)
    if (known !== undefined) return known
    const found = new Set([file])
    for (const each of found) for (const next of this.#source(each).files) found.add(next)
    const reached = [...found].sort()
    this.#reached.set(file, reached)
    return reached
  }

  /** Returns the direct dependencies of `file`, relative to the root. */
  needs(file: string): readonly string[] {
    return this.#source(file).files
  }

  /** Returns a short hash of these files, their transitive dependencies, and `more`. */
  fingerprint(files: readonly string[], ...more: readonly string[]): string {
    const reached = [...new Set(files.flatMap((file) => this.from(file)))].sort()
    return hashOf(...reached.flatMap((file) => [file, this.#source(file).hash]), ...more).slice(0, HASH_LENGTH)
  }

  #source(file: string): Source {
    const known = this.#sources.get(file)
    if (known !== undefined) return known
    const source = this.#read(file)
    this.#sources.set(file, source)
    return source
  }

  #read(file: string): Source {
    if (!this.#files.has(file)) return { hash: 'missing', files: [] }
    const whole = readFileSync(join(this.#root, file), 'utf8').replaceAll('\r\n', '\n')
    if (!CODE.test(file)) return { hash: hashOf(whole), files: [] }
    const { comments, module } = parseSync(file, whole)
    const types = [...module.staticImports, ...module.staticExports].filter(
      ({ start, entries }) =>
        /^\w+ type /.test(whole.slice(start, start + 20)) || (entries[0] && entries.every(({ isType }) => isType)),
    )
    const text = without(whole, [...comments, ...types])
    const paths = text.replaceAll(/\$\{[^{}]*\}/g, '*').matchAll(QUOTED)
    const files = new Set([...paths].flatMap(([, , path = '']) => this.#resolve(file, path)))
    const packages = module.staticImports.map(({ moduleRequest }) => this.#version(moduleRequest.value))
    return { hash: hashOf(text, ...packages), files: [...files] }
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

  /** Returns the installed version of a package, such as `'fast-check@4.10.2'`. */
  #version(specifier: string): string {
    const name = /^(?:@[^/]+\/)?[^/]+/.exec(specifier)?.[0] ?? ''
    return `${name}@${this.#locked[`node_modules/${name}`]?.version}`
  }
}

function referenceOf(target: Target): string | undefined {
  return (typeof target === 'string' ? target : target.default)?.replace(/^\.\//, '')
}

function hashOf(...parts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex')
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
