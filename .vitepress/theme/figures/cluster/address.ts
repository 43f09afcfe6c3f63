/** Reads and writes the cluster figure's state in the page URL, so that readers can share it. */
import { copyShareUrl as copy, readUrlParam } from '../address.ts'
import type { RunSpec } from './setups.ts'
import { readLink, type UrlState, writeLink } from './url-state.ts'

const NAME = 'cluster'

export type UrlStateResult =
  { readonly ok: true; readonly saved: UrlState } | { readonly ok: false; readonly sentence: string }

/** Parses the figure's state from the URL, if the URL has any. */
export function readUrlState(): UrlStateResult | undefined {
  const text = readUrlParam(NAME)
  return text === null ? undefined : readLink(text)
}

/** Writes the run and the time into the URL, and copies the URL. Returns a status message for the reader. */
export async function copyClusterUrl(spec: RunSpec, atMs: number, place: Element | null): Promise<string> {
  return (await copy(NAME, writeLink({ ...spec, atMs: Math.round(atMs) }), place))
    ? 'copied'
    : 'The browser blocked copying. Copy the link from the address bar.'
}
