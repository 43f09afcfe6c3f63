<script setup lang="ts">
/**
 * Asks the reader what a playground's run will show. Choosing an answer reveals nothing. The explanation below the
 * playground opens when the run reaches its outcome, or when the reader opens it.
 */
import { provide, ref, useId } from 'vue'
import { useChosenAnswer } from '../chosen-answers.ts'
import { onOutcomeKey } from './outcome.ts'

const { line } = defineProps<{ readonly count: number; readonly right: number; readonly line: number }>()

const id = useId()
const chosen = useChosenAnswer(line)
const isOpen = ref(false)
provide(onOutcomeKey, () => {
  isOpen.value = true
})

function onToggle({ target }: Event): void {
  isOpen.value = target instanceof HTMLDetailsElement && target.open
}
</script>

<template>
  <div class="prediction">
    <div class="quiz">
      <fieldset>
        <legend><span class="label">Predict, then run it</span><slot name="question" /></legend>
        <div v-for="(_, index) in count" :key="index" class="quiz-answer">
          <label>
            <input v-model="chosen" type="radio" :name="id" :value="index" />
            <span><slot :name="`answer-${index}`" /></span>
          </label>
        </div>
      </fieldset>
    </div>
    <slot name="run" />
    <details class="details custom-block prediction-outcome" :open="isOpen" @toggle="onToggle">
      <summary>What happens, and why</summary>
      <p v-if="chosen !== undefined && chosen !== right" class="prediction-wrong">
        <b>You predicted: <slot :name="`answer-${chosen}`" /></b>&#32;<slot :name="`explanation-${chosen}`" />
      </p>
      <p class="prediction-right">
        <b>{{ chosen === right ? 'As you predicted' : 'The outcome' }}: <slot :name="`answer-${right}`" /></b>&#32;<slot :name="`explanation-${right}`" />
      </p>
    </details>
  </div>
</template>

<style>
.prose .prediction > .quiz {
  margin-bottom: 0;
  padding-bottom: 0.4rem;
}
.prose .prediction .figure {
  margin-block: 0.9rem;
}
.prose .prediction-outcome {
  max-width: var(--wide);
  margin-top: 0;
}
.prediction-right > b {
  color: var(--passed);
}
.prediction-wrong > b {
  color: var(--failed);
}
</style>
