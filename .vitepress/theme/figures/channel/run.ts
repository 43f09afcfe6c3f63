/**
 * The run that the channel figure shows: its setup, its inputs, and the history that a worker records. While a changed
 * run is being recorded, the figure keeps showing the previous one, which is identical up to the change.
 */
import { ref, shallowRef, triggerRef } from 'vue'
import { useRecorder } from '../reader-code/use-recorder.ts'
import { type Action, type ChannelEvent, type Input, type Problem, RUN_MS, type Setup } from './events.ts'
import opening from './golden/opening.json'
import { History } from './history.ts'
import { OPENING_MS, type Preset, withAction } from './presets.ts'

/** A new run replaces the old one once it is recorded this far beyond the time shown. */
const LEAD_MS = 1_000

export function useRun(situation: Preset, nowMs: () => number) {
  const setup = shallowRef(situation.setup)
  const inputs = shallowRef<readonly Input[]>([])
  const history = shallowRef(new History())
  const reachedMs = ref(OPENING_MS)
  const problem = shallowRef<Problem>()
  /** The capacity with which the displayed history was recorded. */
  const capacity = ref(situation.setup.capacity)
  // `npm run fix` generates the JSON from `ChannelEvent`s, but importing it widens their literal types to strings.
  history.value.add(opening[situation.name] as readonly ChannelEvent[])

  let draft = history.value
  let draftCapacity = capacity.value
  let isSeen = false
  const recorder = useRecorder<Setup, Input, ChannelEvent>('channel', {
    open: () => new Worker(new URL('./channel.worker.ts', import.meta.url), { type: 'module' }),
    again: () => isSeen && record(),
    onChunk(chunk) {
      draft.add(chunk.events)
      const over = chunk.reachedMs >= RUN_MS || chunk.trouble !== undefined
      if (!over && draft !== history.value && chunk.reachedMs < nowMs() + LEAD_MS) return
      history.value = draft
      capacity.value = draftCapacity
      triggerRef(history)
      reachedMs.value = chunk.reachedMs
      problem.value = chunk.trouble
    },
  })

  function record(): void {
    isSeen = true
    draft = new History()
    draftCapacity = setup.value.capacity
    recorder.record(setup.value, inputs.value, RUN_MS)
  }

  return {
    setup,
    inputs,
    history,
    capacity,
    reachedMs,
    problem,
    record,
    /** Terminates the worker while the figure is off screen. */
    stopWorker(): void {
      isSeen = false
      recorder.close()
    },
    /** Starts a new run from a setup, without inputs. */
    begin(next: Setup): void {
      setup.value = next
      inputs.value = []
      record()
    },
    act(action: Action): void {
      inputs.value = withAction(inputs.value, nowMs(), action)
      record()
    },
    /** Reruns the same inputs with a different capacity. */
    tryCapacity(capacity: number): void {
      setup.value = { ...setup.value, capacity }
      record()
    },
  }
}
