/** The reader's place in a run: the filter, the selected row, and the ways to move. */
import { computed, type Ref, shallowRef, watch } from 'vue'
import { NO_HOST } from '#message-passing/simulation/replay'
import { countUpToEvent, lastUpToEvent } from '../sorted.ts'
import { type Filter, filterRows, NO_FILTER } from './filter.ts'
import type { Row } from './rows.ts'
import type { Run } from './run.ts'

export function useNavigation(run: Readonly<Ref<Run>>) {
  const filter = shallowRef(NO_FILTER)
  /** The event that the reader chose. While a filter hides it, the last row before it is selected. */
  const cursor = shallowRef(run.value.start)
  const rows = computed(() => filterRows(run.value.rows, filter.value))
  const position = computed(() => Math.max(0, countUpToEvent(rows.value, cursor.value) - 1))
  const row = computed(() => rows.value[position.value])
  const index = computed(() => row.value?.index ?? cursor.value)

  const change = (part: Partial<Filter>): void => {
    filter.value = { ...filter.value, ...part }
  }
  watch(
    run,
    () => {
      filter.value = NO_FILTER
      cursor.value = run.value.start
    },
    { flush: 'sync' },
  )

  /** Selects a row, and lifts the filters that hide it. */
  const go = (target: Row | undefined): void => {
    if (target === undefined) return
    for (const lifted of [{ pastOf: undefined }, NO_FILTER])
      if (lastUpToEvent(rows.value, target.index) !== target) change(lifted)
    cursor.value = target.index
  }

  return {
    filter,
    rows,
    position,
    row,
    change,
    go,
    step: (by: number): void => go(rows.value[Math.min(Math.max(0, position.value + by), rows.value.length - 1)]),
    /** Selects the last visible row up to an event. */
    seek: (event: number): void => go(lastUpToEvent(rows.value, event) ?? rows.value[0]),
    previous: computed(() => lastUpToEvent(run.value.landmarks, index.value - 1)),
    next: computed(() => run.value.landmarks[countUpToEvent(run.value.landmarks, index.value)]),
    /** The other end of the selected message. */
    counterpart: computed(() => row.value?.sent ?? row.value?.ends[0]),
    togglePast: (): void =>
      change({ pastOf: filter.value.pastOf !== undefined || row.value?.host === NO_HOST ? undefined : row.value }),
  }
}
