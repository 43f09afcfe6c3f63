<script setup lang="ts">
/**
 * A multiple-choice question. Choosing an answer shows its explanation, and choosing the right one shows all
 * explanations. Without scripts and in print, the explanations are in a collapsed block below. The default slot
 * holds the question's diagram.
 */
import { computed, ref, useId } from 'vue'

const { right } = defineProps<{ readonly right: readonly boolean[] }>()

const id = useId()
const chosen = ref<number>()
const solved = computed(() => chosen.value !== undefined && right[chosen.value] === true)
const shows = (index: number) => chosen.value === index || solved.value
</script>

<template>
  <div class="quiz">
    <fieldset>
      <legend><span class="label">Question</span><slot name="question" /></legend>
      <slot />
      <div
        v-for="(isRight, index) in right"
        :key="index"
        class="quiz-answer"
        :class="{ right: isRight && shows(index), wrong: !isRight && chosen === index }"
      >
        <label :for="`${id}-${index}`">
          <input :id="`${id}-${index}`" v-model="chosen" type="radio" :name="id" :value="index" :aria-describedby="`${id}-why-${index}`" />
          <span><slot :name="`answer-${index}`" /></span>
        </label>
        <p :id="`${id}-why-${index}`" class="quiz-why" aria-live="polite">
          <span v-show="shows(index)"><b>{{ isRight ? 'Right.' : 'No.' }}</b>&#32;<slot :name="`explanation-${index}`" /></span>
        </p>
      </div>
    </fieldset>
    <details class="quiz-still fold">
      <summary>Answers</summary>
      <ul>
        <li v-for="(isRight, index) in right" :key="index">
          <slot :name="`answer-${index}`" />&#32;<b>{{ isRight ? 'Right.' : 'No.' }}</b>&#32;<slot :name="`explanation-${index}`" />
        </li>
      </ul>
    </details>
  </div>
</template>
