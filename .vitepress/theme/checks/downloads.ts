/** Downloads the modules that a run needs, each file once. */
import { addressOf } from 'virtual:exercise-checks'
import {
  type CheckAssets,
  type ExtraAssets,
  fetchJson,
  type ModuleIndex,
  type Names,
  namesIn,
  type Pack,
} from './check-assets.ts'
import type { Texts } from './messages.ts'

/** An index file, and the packs that it and the reader's files need. */
export interface Fetched<Index = CheckAssets> {
  readonly material: Index
  readonly packs: readonly Pack[]
}

/** A cache of the files that `.vitepress/checks/` emits. */
export class Downloads {
  readonly #downloads = new Map<string, Promise<unknown>>()

  /** Returns the checks of an exercise, or the challenges' harness, with the modules that these texts import. */
  async checks(exercise: string, mine: Texts): Promise<Fetched> {
    const address = new URL(addressOf(exercise), location.href)
    return this.packs(address, await this.file<CheckAssets>(address), mine)
  }

  /** Returns the packs of the index at this address, with the modules that these texts import. */
  async packs<Index extends ModuleIndex>(address: URL, material: Index, mine: Texts): Promise<Fetched<Index>> {
    const all = (files: readonly string[]) => Promise.all(files.map((file) => this.file<Pack>(new URL(file, address))))
    const extraNames = namesIn(mine).filter((name) => material.names[name] === undefined)
    if (extraNames.length === 0) return { material, packs: await all(material.packs) }
    const others = await this.file<ExtraAssets>(new URL(material.others, address))
    const files = extraNames.flatMap((name) => others.packs[others.names[name] ?? ''] ?? [])
    const names: Names = { ...others.names, ...material.names }
    return { material: { ...material, names }, packs: await all([...new Set([...material.packs, ...files])]) }
  }

  /** Downloads a file once. A failed download is retried by the next call. */
  file<T>(address: URL): Promise<T> {
    const known = this.#downloads.get(address.href)
    if (known !== undefined) return known as Promise<T> // an address always has the same type
    const download = fetchJson(address)
    this.#downloads.set(address.href, download)
    download.catch(() => this.#downloads.delete(address.href))
    return download as Promise<T> // the site's build wrote the file
  }
}
