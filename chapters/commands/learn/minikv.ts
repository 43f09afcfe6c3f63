/** The part of `npm run learn` that follows the recommended route, on which the reader writes minikv. */
import { join } from 'node:path'
import type { Exercise } from '../contents/exercises.ts'
import { MINE, readSources } from '../minikv/folder.ts'
import { isUnstarted } from '../minikv/progress/passes.ts'
import { POSITION } from '../minikv/progress/position.ts'
import { UNCHECKED_PASS } from '../minikv/progress/records.ts'
import type { Step } from '../minikv/steps.ts'
import { addressOf, describeUnchecked, pathOfStop } from '../progress/route-advice.ts'
import { type Facts, standingOf, withoutRepeats } from '../progress/standing.ts'
import { adviceWithoutSite, type Site } from '../terminal/site-address.ts'
import type { Onward } from './session.ts'
import { type Watched, Watcher, type WatchOptions } from './watcher.ts'

const QUIT_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** Returns what follows a lesson, if the reader follows the route. Skipping it leads to the same place. */
export function onwardFrom(number: string, facts: Facts, site: Site): Onward | undefined {
  const progress = { ...facts.progress, [number]: UNCHECKED_PASS }
  const history = withoutRepeats([...facts.history, number])
  const { isOnRoute, stops } = standingOf({ ...facts, progress, history })
  const [stop] = stops
  if (!isOnRoute || stop === undefined) return undefined
  const opening = describeUnchecked(stop, progress) ?? `Next is ${stop.name}`
  const advice = [`${opening}: ${addressOf(stop, site)}`, ...adviceWithoutSite(site, pathOfStop(stop))]
  return { target: stop.kind === 'lesson' ? stop.number : 'minikv', advice }
}

/** Returns the files that change when the reader edits minikv, or opens another checkpoint. */
export function filesOfMinikv(root: string): Watched {
  const sources = [...readSources(join(root, MINE)).keys()].map((name) => `${MINE}/${name}`)
  return { number: 'minikv', modules: [...sources, POSITION].map((mine) => ({ mine })) }
}

/** Checks minikv on every save. Resolves to the number of an exercise that the reader saves, or to `undefined` if they quit. */
export async function watchMinikv(
  root: string,
  exercises: readonly Exercise[],
  options: WatchOptions,
  named?: Step,
): Promise<string | undefined> {
  const end = new AbortController()
  const quit = () => end.abort()
  let saved: string | undefined
  const onSaved = (number: string, isSameCode: boolean) => {
    if (isSameCode) return
    saved = number
    end.abort()
  }
  const watcher = new Watcher(root, exercises, onSaved, options)
  for (const signal of QUIT_SIGNALS) process.on(signal, quit)
  try {
    const { watch } = await import('../minikv/checking/watch.ts') // loads the simulator, which the exercises don't need
    const first = isUnstarted(root) ? '1.1' : '7.1'
    await watch(root, end.signal, `To do an exercise instead, save its file, or run npm run learn ${first}`, named)
    return saved
  } finally {
    watcher.close()
    for (const signal of QUIT_SIGNALS) process.off(signal, quit)
  }
}
