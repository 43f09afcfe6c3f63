/** Loads runs for a component, and tracks the progress and the last error. */
import { ref, shallowRef } from 'vue'
import { macrotask } from '#message-passing/macrotask'
import { openRun, type Run } from './run.ts'
import type { Fetched } from './source.ts'

export function useLoader() {
  const run = shallowRef<Run>()
  const trouble = ref<string>()
  /** The fraction of the file that has been read, from 0 to 1. */
  const reading = ref<number>()
  /** Numbers the loads, so that the result of a slow, superseded load is dropped. */
  let loads = 0
  let loadedText: string | undefined

  /** The current run stays if the load fails. It also stays if its file is unchanged, which keeps the reader's place. */
  async function load(file: string, fetching: Promise<Fetched>): Promise<void> {
    const [name, own] = [file.replace(/\.jsonl$/, ''), ++loads]
    const progress = (share: number | undefined) => {
      if (own === loads) reading.value = share
    }
    progress(0)
    trouble.value = undefined
    const fetched = await fetching
    if (fetched.ok && fetched.text === loadedText && name === run.value?.name) return progress(undefined)
    const opened = fetched.ok ? await openRun(name, fetched.text, { pause: macrotask, progress }) : fetched
    if (own !== loads) return
    progress(undefined)
    if (!opened.ok) trouble.value = opened.sentence
    else if (fetched.ok) [run.value, loadedText] = [opened.run, fetched.text]
  }

  return { run, trouble, reading, load }
}
