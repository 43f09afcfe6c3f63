/** Fetches the result of the latest request: from the dev server, or on a published site from a recording. */
import { withBase } from 'vitepress'
import { onBeforeUnmount, onMounted, type Ref, ref, shallowRef, watch } from 'vue'
import type { RunRequest, RunResult } from '#minikv-checks/playground/protocol'
import { playgroundAddress, playgroundSaved, recordingAddress } from '../../dev-server/playground-address.ts'

/** Whether the dev server runs programs for this page. */
export const IS_LIVE = import.meta.env.DEV

/** A result, and why it was fetched. */
export interface Answer extends RunResult {
  readonly request: RunRequest
  readonly isAfterSave: boolean
}

/** Fetches only while the playground is on the screen. `onRejected` is called if the server refuses a request. */
export function useResult(
  request: Readonly<Ref<RunRequest>>,
  onScreen: Readonly<Ref<boolean>>,
  onRejected: () => void,
) {
  const answer = shallowRef<Answer>()
  const problem = ref<string>()
  const isLoading = ref(false)
  let isStale = true
  let isAfterSave = false
  let fetching: AbortController | undefined

  async function refresh(): Promise<void> {
    if (!isStale || !onScreen.value) return
    isStale = false
    fetching?.abort()
    fetching = new AbortController()
    const { signal } = fetching
    const asked = request.value
    isLoading.value = true
    const outcome = await fetchResult(asked, signal)
    if (signal.aborted) return
    isLoading.value = false
    if ('problem' in outcome) {
      problem.value = outcome.problem
      return onRejected()
    }
    problem.value = undefined
    answer.value = { ...outcome, request: asked, isAfterSave }
    isAfterSave = false
  }

  function invalidate(): void {
    isStale = true
    void refresh()
  }
  function onSave(): void {
    if (request.value.program !== undefined && request.value.program !== 'mine') return
    isAfterSave = true
    invalidate()
  }

  watch(request, (now) => {
    // After a rejection, the page returns to the request that it still shows.
    if (now !== answer.value?.request || isLoading.value) invalidate()
  })
  watch(onScreen, refresh)
  onMounted(() => import.meta.hot?.on(playgroundSaved, onSave))
  onBeforeUnmount(() => {
    import.meta.hot?.off(playgroundSaved, onSave)
    fetching?.abort()
  })
  return { answer, problem, isLoading }
}

async function fetchResult(
  request: RunRequest,
  signal: AbortSignal,
): Promise<RunResult | { readonly problem: string }> {
  try {
    if (!IS_LIVE) return await (await fetch(withBase(recordingAddress(request)), { signal })).json()
    const headers = { 'content-type': 'application/json' }
    const response = await fetch(playgroundAddress, { method: 'POST', headers, body: JSON.stringify(request), signal })
    return await response.json()
  } catch {
    return {
      problem: IS_LIVE
        ? 'The program could not be run: check that npm start is still running.'
        : 'The recording could not be loaded. Check your connection, and reload the page.',
    }
  }
}
