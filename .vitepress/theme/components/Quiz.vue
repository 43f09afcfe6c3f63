<script setup lang="ts">
/**
 * A multiple-choice question. Choosing an answer shows its explanation, and choosing the right one shows all
 * explanations. Without scripts and in print, the explanations are in a collapsed block below. The default slot
 * holds the question's diagram.
 */
import { computed, nextTick, useId } from 'vue'
import { announce } from '../announce.ts'
import { useChosenAnswer } from '../chosen-answers.ts'

const { right, line } = defineProps<{ readonly right: readonly boolean[]; readonly line: number }>()

const MOVES: Readonly<Record<string, number>> = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }

const id = useId()
const chosen = useChosenAnswer(line)
const solved = computed(() => chosen.value !== undefined && right[chosen.value] === true)
const shows = (index: number) => chosen.value === index || solved.value
const inputOf = (index: number) => document.getElementById(`${id}-${index}`)

/** An arrow key only moves the focus. The browser would also choose the answer, and so give it away. */
function onKey(event: KeyboardEvent, index: number): void {
  const move = MOVES[event.key]
  if (event.key === 'Enter') inputOf(index)?.click()
  if (move === undefined || event.altKey || event.ctrlKey || event.metaKey) return
  event.preventDefault()
  inputOf((index + move + right.length) % right.length)?.focus()
}

/** The answer stays under the pointer while the explanations above it appear or vanish. */
async function choose(index: number): Promise<void> {
  const topOf = () => inputOf(index)?.getBoundingClientRect().top ?? 0
  const topBefore = topOf()
  chosen.value = index
  await nextTick()
  scrollBy(0, topOf() - topBefore)
  const explanation = document.getElementById(`${id}-why-${index}`)
  explanation?.scrollIntoView({ block: 'nearest' })
  announce(explanation?.textContent)
}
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
          <input :id="`${id}-${index}`" type="radio" :name="id" :checked="chosen === index" :aria-describedby="chosen === index ? undefined : `${id}-why-${index}`" @change="choose(index)" @keydown="onKey($event, index)" />
          <span><slot :name="`answer-${index}`" /></span>
        </label>
        <p :id="`${id}-why-${index}`" class="quiz-why">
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
