/** How a playground tells the prediction around it that the reader has seen the run's outcome. */
import type { InjectionKey } from 'vue'

export const onOutcomeKey: InjectionKey<() => void> = Symbol('onOutcome')
