/** Gives every part of a run the same text of each of the program's files, whenever the reader saves. */
import { readFileSync, realpathSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import type { Snapshot } from '#minikv-checks/report'

/** What an import may leave out of a file's name, in esbuild's order. */
const ENDINGS = ['', '.ts', '.js', '.json', `${sep}index.ts`, `${sep}index.js`]
const NO_SNAPSHOT: Snapshot = { texts: new Map(), covers: () => false }

/** One version of a program. A file comes from the snapshot if that covers it, and is otherwise read once. */
export class ProgramFiles {
  readonly folder: string
  readonly #snapshot: Snapshot
  /** By absolute path. */
  readonly #texts = new Map<string, string | undefined>()

  /** `folder` is a real path. */
  constructor(folder: string, snapshot: Snapshot = NO_SNAPSHOT) {
    this.folder = folder
    this.#snapshot = snapshot
    for (const [name, text] of snapshot.texts) this.#texts.set(join(folder, name), text)
  }

  /** Returns the real path of the snapshot's file that an import names, even if an editor is replacing that file. */
  resolve(imported: string): string | undefined {
    const candidates = [...ENDINGS.map((ending) => imported + ending), imported.replace(/js$/, 'ts')]
    const found = candidates.find((path) => this.#snapshot.texts.has(this.nameOf(path)))
    if (found === undefined) return undefined
    const real = attempt(() => realpathSync(found)) ?? found
    this.#texts.set(real, this.#texts.get(found))
    return real
  }

  /** Returns the text at an absolute path, or `undefined` if this version has no such file. */
  read(path: string): string | undefined {
    if (!this.#texts.has(path)) this.#texts.set(path, this.#find(path))
    return this.#texts.get(path)
  }

  /** Returns the path in the folder, with `/` between folders. */
  nameOf(path: string): string {
    return relative(this.folder, path).replaceAll(sep, '/')
  }

  #find(path: string): string | undefined {
    const name = this.nameOf(path)
    if (!this.#snapshot.covers(name)) return attempt(() => readFileSync(path, 'utf8'))
    // On macOS and Windows, an import may spell a name in another case.
    return this.#snapshot.texts.entries().find(([each]) => each.toLowerCase() === name.toLowerCase())?.[1]
  }
}

function attempt(call: () => string): string | undefined {
  try {
    return call()
  } catch {
    return undefined
  }
}
