/**
 * Keeps what the reader did in a playground. The page's address has the run that they touched last, in its fragment,
 * because a server rejects a long query. The tab's storage has the runs of the page's other playgrounds.
 */
import type { RunRequest, TimedAction, Whose } from '#minikv-checks/playground/protocol'

/** The reader's part of a request. */
export interface Plan {
  readonly program?: Whose
  readonly seed?: number
  readonly actions?: readonly TimedAction[]
  readonly untilMs?: number
}

/** A plan, and the time shown, which counts from the run's `readyMs`. Without a time, the run shows its opening. */
export interface Saved {
  readonly plan: Plan
  readonly positionMs: number | undefined
}

const PROGRAMS: readonly Whose[] = ['mine', 'ours', 'before']

type Identity = { readonly [Name in 'step' | 'situation' | 'program' | 'check']?: RunRequest[Name] | undefined }

/** Playgrounds whose tag has changed keep their key, so that a saved run or a copied address still opens. */
const RELEASED_KEYS: Readonly<Record<string, string>> = {
  '5b.4-lost-append': '5b.4-replication',
  '5b.7-stale-candidate': '5b.7-stale-candidate-before',
}

/** Returns the name that tells a playground from the others. */
export function keyOf({ step, situation, program, check }: Identity): string {
  const key = check ?? [step, situation, program].filter(Boolean).join('-')
  return encodeURIComponent(RELEASED_KEYS[key] ?? key)
}

const prefixOf = (key: string) => `#run=${key}:`
const storageNameOf = (key: string) => `quorum playground ${key}`

/** Whether the page's address has a run of this playground. */
export function isAddressed(key: string): boolean {
  return location.hash.startsWith(prefixOf(key))
}

/** Returns text that a URL can hold as it is. */
export function encodeSaved(saved: Saved): string {
  const bytes = Array.from(new TextEncoder().encode(JSON.stringify(saved)), (byte) => String.fromCharCode(byte))
  return btoa(bytes.join('')).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
}

/** Returns `undefined` for damaged text. This checks only what the page relies on: the server validates a request. */
export function decodeSaved(text: string): Saved | undefined {
  try {
    const bytes = Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (char) => char.charCodeAt(0))
    const { plan, positionMs }: Saved = JSON.parse(new TextDecoder().decode(bytes))
    const { program, seed, actions, untilMs } = plan
    const numbers = [positionMs ?? 0, seed ?? 1, untilMs ?? 0, ...(actions ?? []).map(({ afterMs }) => afterMs)]
    if (!numbers.every(Number.isFinite)) return undefined
    if (program !== undefined && !PROGRAMS.includes(program)) return undefined
    return {
      plan: {
        ...(program && { program }),
        ...(seed && { seed }),
        ...(actions && { actions }),
        ...(untilMs && { untilMs }),
      },
      positionMs: positionMs ?? undefined,
    }
  } catch {
    return undefined
  }
}

/** Returns the saved run, if there is one. */
export function load(key: string): Saved | 'damaged' | undefined {
  if (isAddressed(key)) return decodeSaved(location.hash.slice(prefixOf(key).length)) ?? 'damaged'
  try {
    return decodeSaved(sessionStorage.getItem(storageNameOf(key)) ?? '')
  } catch {
    return undefined // storage is disabled
  }
}

/** Removes a run from the tab's storage. */
export function forget(key: string): void {
  try {
    sessionStorage.removeItem(storageNameOf(key))
  } catch {
    // Storage is disabled, so it has no run.
  }
}

/** Saves a run in the address and in the tab's storage. */
export function save(key: string, saved: Saved): void {
  const text = encodeSaved(saved)
  history.replaceState(history.state, '', prefixOf(key) + text)
  try {
    sessionStorage.setItem(storageNameOf(key), text)
  } catch {
    // Storage is full or disabled. The address still has the run.
  }
}
