/** The static files that a page downloads to run an exercise's checks. They do not include the reader's files. */
import type { Checked } from '../../../chapters/commands/exercise-runner/failure.ts'

export interface CheckAssets extends ModuleIndex {
  readonly exercise: Checked
  /** The names of the values that each reference solution exports, by its path. */
  readonly exports: Readonly<Record<string, readonly string[]>>
}

/** The part of an index file that says where the modules of an exercise or an example are. */
export interface ModuleIndex {
  /** The names of the packs with the modules, relative to this file. Some packs are shared. */
  readonly packs: readonly string[]
  /** Resolves the specifiers that these modules import, such as `'#message-passing/channel'`. */
  readonly names: Names
  /** The name of the `ExtraAssets` file, relative to this file. */
  readonly others: string
}

/** The name of the `CheckAssets` whose `checks` are the modules of the challenges' harness. */
export const HARNESS_ASSET = 'harness'

/** Returns the name of the file with a challenge's reference designs. */
export function designsAsset(challenge: string): string {
  return `designs-${challenge}`
}

/** Maps the specifiers of the `imports` table to paths relative to the book's root. */
export type Names = Readonly<Record<string, string>>

/** Maps module paths to their code, as `transpile` returns it. */
export type Pack = Readonly<Record<string, string>>

/**
 * The index of all modules, for a reader's file that imports more than its stub, and for figures that run the reader's
 * code.
 */
export interface ExtraAssets {
  readonly names: Names
  /** For each module, the packs that contain it and its dependencies. */
  readonly packs: Readonly<Record<string, readonly string[]>>
  /** The modules of each exercise, by its number. */
  readonly exercises: Readonly<Record<string, Checked['modules']>>
  /** The exercises that a figure runs, by the path of the module behind it. */
  readonly figures: Readonly<Record<string, readonly string[]>>
}

/** Returns the `#` specifiers that the texts mention, except those of type-only imports, which are erased. */
export function namesIn(texts: ReadonlyMap<string, string>): readonly string[] {
  // A name must contain a slash, so that a comment that quotes a private member, such as `#send`, causes no download.
  return [...texts.values()].flatMap((text) =>
    [...text.replace(TYPES, '').matchAll(/['"`](#[\w-]+\/[\w./-]+)['"`]/g)].map(([, name = '']) => name),
  )
}

const TYPES = /^import type [^'"`]+ from ['"][^'"]+['"]/gm

/** Downloads one of the files that `.vitepress/checks/` emits. */
export async function fetchJson(address: URL): Promise<unknown> {
  const response = await fetch(address)
  if (!response.ok) throw new Error(`cannot download ${address}: the server returned status ${response.status}`)
  return response.json()
}
