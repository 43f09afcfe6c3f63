/**
 * The sources of runs: the reader's failed checks, served by the local site or stored in this browser, and files that
 * the reader opens.
 */
import { legacyHookDecode } from '@exodus/bytes/encoding-browser.js'
import { type ReplayEntry, replayAddress, replayName } from '../../dev-server/replay-address.ts'
import { isFromPage, readRun } from './page-runs.ts'
import { RUN_CHARS_MAX } from './run.ts'

export type Fetched = { readonly ok: true; readonly text: string } | { readonly ok: false; readonly sentence: string }

/** Lists the runs of failed checks, latest first. Returns an empty list if the local site doesn't respond. */
export async function listRuns(): Promise<readonly ReplayEntry[]> {
  try {
    const response = await fetch(replayAddress)
    const list: unknown = response.ok ? await response.json() : []
    return Array.isArray(list) ? list : []
  } catch {
    return []
  }
}

export async function fetchRun(name: string): Promise<Fetched> {
  if (!replayName.test(name)) return { ok: false, sentence: `“${name}” is not a valid run name.` }
  if (isFromPage(name)) return fetchFromPage(name.replace(/\.jsonl$/, ''))
  try {
    const response = await fetch(replayAddress + name)
    if (response.ok) return { ok: true, text: await decode(response) }
    const isMissing = response.status === 404
    const sentence = isMissing
      ? `There is no run named ${name} in .data/replays any more: run its check again.`
      : `The local site could not serve ${name}: HTTP status ${response.status}.`
    return { ok: false, sentence }
  } catch {
    return { ok: false, sentence: `${name} could not be fetched: check that npm start is still running.` }
  }
}

/** Reads UTF-8, or the UTF-16 that a redirection in Windows PowerShell writes. */
async function decode(source: Blob | Response): Promise<string> {
  return legacyHookDecode(await source.arrayBuffer())
}

/** Loads a run that an in-page check stored in this browser. */
async function fetchFromPage(name: string): Promise<Fetched> {
  const text = await readRun(name).catch(() => undefined)
  if (text !== undefined) return { ok: true, text }
  return { ok: false, sentence: `This browser has no run named ${name} any more: run its check again.` }
}

export async function readFile(file: File): Promise<Fetched> {
  if (file.size > RUN_CHARS_MAX) {
    return {
      ok: false,
      sentence: `${file.name} is larger than ${RUN_CHARS_MAX / 1024 / 1024} MB, the limit for this page.`,
    }
  }
  try {
    return { ok: true, text: await decode(file) }
  } catch {
    return { ok: false, sentence: `${file.name} could not be read.` }
  }
}
