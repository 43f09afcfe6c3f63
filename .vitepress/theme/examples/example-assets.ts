/** The index file that a page downloads when the reader opens an example. */
import type { ModuleIndex } from '../checks/check-assets.ts'

export interface ExampleAssets {
  /** The examples, by name. */
  readonly entries: Readonly<Record<string, ExampleEntry>>
  /** The text of each file that the reader can edit, by path. */
  readonly sources: Readonly<Record<string, string>>
  /** From the dev server: why it could not compile the example, which the reader may have changed on disk. */
  readonly problem?: string
}

export interface ExampleEntry extends ModuleIndex {
  readonly file: string
  readonly exportName: string
  /** The files that the reader can edit, starting with `file`. */
  readonly files: readonly string[]
  /** The golden file's text, if there is one. */
  readonly output: string | undefined
}

/** Returns the name of an index file. A build has one for each chapter's folder, the dev server one for each example. */
export function examplesAsset(folderOrName: string): string {
  return `examples-${folderOrName}`
}

/** Empties the two lines with which a demo starts itself in Node. */
export function withoutMain(source: string): string {
  return source.replace(/^ *(?:import \{ runIfMain \} from '.*'|runIfMain\(\d+, import\.meta\.url\))/gm, '')
}
