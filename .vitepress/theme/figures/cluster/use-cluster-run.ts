/**
 * The run that a cluster figure shows: its setup, its inputs, and the history that a worker records. It starts with the
 * prerecorded frame. While a changed run is being recorded, the figure keeps showing the previous one, which is
 * identical up to the change.
 */
import { ref, shallowRef, triggerRef } from 'vue'
import type { TraceEvent } from '#message-passing/simulation/trace'
import { withAction } from '../inputs.ts'
import { useRecorder } from '../reader-code/use-recorder.ts'
import type { RunFailure } from '../recorder.ts'
import { ClusterHistory } from './history.ts'
import type { InitialFrame } from './initial-frame.ts'
import { LeaderTerms } from './leader-terms.ts'
import { type Action, type Input, RUN_MS, type RunSpec, type Setup, serverNames } from './setups.ts'

/** A recorded run, indexed for drawing. */
class Drawing {
  readonly history: ClusterHistory
  readonly leaderTerms = new LeaderTerms()
  readonly spec: RunSpec
  reachedMs = 0

  constructor(spec: RunSpec) {
    this.spec = spec
    this.history = new ClusterHistory(serverNames(spec.setup.servers))
  }

  add(events: readonly TraceEvent[], reachedMs: number): void {
    this.history.add(events)
    this.leaderTerms.add(events)
    this.reachedMs = reachedMs
  }
}

/** A new run replaces the old one once it is recorded this far beyond the time shown. */
const LEAD_MS = 200

export function useClusterRun(
  first: InitialFrame,
  openWorker: (mistake: string | undefined) => Worker,
  nowMs: () => number,
) {
  const drawing = shallowRef(new Drawing(first))
  drawing.value.add(first.events, first.stillMs)
  const latest = shallowRef<RunSpec>(first)
  const trouble = shallowRef<RunFailure>()
  const isRecorded = ref(false)

  let draft = drawing.value
  let mistake = first.setup.mistake
  const recorder = useRecorder<Setup, Input, TraceEvent>('cluster', {
    open: () => openWorker(mistake),
    again: () => isRecorded.value && record(latest.value),
    isReference: () => latest.value.setup.mistake !== undefined, // mistakes are planted in the reference
    onChunk(chunk) {
      draft.add(chunk.events, chunk.reachedMs)
      const over = chunk.reachedMs >= RUN_MS || chunk.trouble !== undefined
      if (!over && draft !== drawing.value && chunk.reachedMs < nowMs() + LEAD_MS) return
      drawing.value = draft
      triggerRef(drawing)
      trouble.value = chunk.trouble
    },
  })

  function record(spec: RunSpec): void {
    latest.value = spec
    isRecorded.value = true
    draft = new Drawing(spec)
    if (mistake !== spec.setup.mistake) recorder.close()
    mistake = spec.setup.mistake
    recorder.record(spec.setup, spec.inputs, RUN_MS)
  }

  return {
    drawing,
    /** The most recently requested run, which may not be shown yet. */
    latest,
    trouble,
    record,
    act(action: Action, atMs = nowMs()): void {
      const { setup, inputs } = latest.value
      record({ setup, inputs: withAction(inputs, atMs, action) })
    },
    /** Records the full run, unless that has already been started. */
    wake(): void {
      if (!isRecorded.value) record(latest.value)
    },
    /** Terminates the worker while the figure is off screen. */
    stopWorker(): void {
      recorder.close()
      if (draft.reachedMs < RUN_MS && trouble.value === undefined) isRecorded.value = false
    },
  }
}
