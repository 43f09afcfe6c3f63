<script setup lang="ts">
/**
 * A web server fetches five users' titles from a cache over one connection. The reader cancels a request while its
 * response is in flight, and sees which user receives that response.
 */
import { computed, onMounted } from 'vue'
import { readUrlParam } from '../address.ts'
import CopyLink from '../CopyLink.vue'
import Options from '../Options.vue'
import { useRun } from '../reader-code/use-run.ts'
import Stage, { type Key } from '../Stage.vue'
import { CANCEL_POLICIES, captionOf } from './caption.ts'
import type { CancelPolicy } from './client.ts'
import opening from './golden/opening.json'
import { type Answer, type CancelledSetup, PEOPLE, runCancelled } from './run.ts'
import { readLink, writeLink } from './url-state.ts'

// `npm run fix` generates the JSON from this type.
const still = opening as { readonly setup: CancelledSetup; readonly run: readonly Answer[] }
const { setup, shown, trouble, show } = useRun('cancelled', still, runCancelled)

const sentence = computed(() => captionOf(shown.value.setup, shown.value.run))
const people = computed(() =>
  PEOPLE.map(({ name }, place) => {
    const owner = shown.value.run.findIndex(({ reader }) => reader === place)
    return { name, owner, isCancelled: setup.value.cancelled.includes(place), title: PEOPLE[owner]?.title }
  }),
)
const FATES = { read: '', discarded: 'discarded', unread: 'unread', lost: 'lost' } as const

/** Must match the style sheet. The last row is set apart, because that user arrives later. */
const [ROW_PX, APART_PX] = [44, 16]
const HEIGHT_PX = PEOPLE.length * ROW_PX + APART_PX

/** The path from a response to the user who reads it. */
function pathOf(owner: number, reader: number): string {
  const [from, to] = [owner, reader].map((place) =>
    place === PEOPLE.length - 1 ? HEIGHT_PX - ROW_PX / 2 : (place + 0.5) * ROW_PX,
  )
  return `M100 ${from}C60 ${from} 40 ${to} 0 ${to}`
}
function cancel(place: number): void {
  const { cancelled, policy } = setup.value
  const others = cancelled.filter((each) => each !== place)
  show({ policy, cancelled: others.length < cancelled.length ? others : [...cancelled, place] })
}
function choose(policy: CancelPolicy): void {
  show({ ...setup.value, policy })
}

onMounted(() => {
  const linked = readLink(readUrlParam('cancelled') ?? '')
  if (linked !== undefined) show(linked)
})

const keys: readonly Key[] = [
  ...PEOPLE.map(({ name }, place) => ({
    key: `${place + 1}`,
    name: `${place + 1}`,
    does: `toggle cancelling ${name}’s request`,
    press: () => cancel(place),
  })),
  ...CANCEL_POLICIES.map(({ policy, label }) => ({
    key: label.charAt(0),
    name: label.charAt(0).toUpperCase(),
    does: `the client ${label}`,
    press: () => choose(policy),
  })),
]
</script>

<template>
  <Stage class="cancelled" title="Five users share one connection to the cache" :sentence="sentence" :moving="false" :keys="keys" :trouble="trouble">
    <div class="cancelled-picture">
      <p class="cancelled-head"><span>user</span><span>what they see</span><span>cache responses</span></p>
      <ol class="cancelled-people">
        <li v-for="({ name, owner, isCancelled, title }, place) in people" :key="name">
          <button type="button" :class="{ 'is-cause': place === 0 || isCancelled }" :aria-pressed="isCancelled" @click="cancel(place)">
            <b>{{ name }}</b> <span>{{ isCancelled ? 'Cancelled' : 'Cancel' }}</span>
          </button>
          <span v-if="title" class="cancelled-title" :class="[`is-of-${owner}`, { 'is-wrong': owner !== place }]">{{ title }}</span>
          <span v-else class="cancelled-nothing">nothing</span>
          <i v-if="place === PEOPLE.length - 1">a minute later</i>
        </li>
      </ol>
      <svg :viewBox="`0 0 100 ${HEIGHT_PX}`" preserveAspectRatio="none" aria-hidden="true">
        <template v-for="({ reader }, owner) in shown.run" :key="owner">
          <path v-if="reader !== -1" :class="`is-of-${owner}`" :d="pathOf(owner, reader)" :style="{ d: `path('${pathOf(owner, reader)}')` }" />
        </template>
      </svg>
      <ol class="cancelled-answers">
        <li v-for="({ fate }, owner) in shown.run" :key="owner">
          <b :class="[`is-of-${owner}`, `is-${fate}`]">{{ PEOPLE[owner]?.name }}’s</b>
          <span v-if="FATES[fate]">{{ FATES[fate] }}</span>
        </li>
      </ol>
    </div>
    <template #controls>
      <div class="figure-actions"><CopyLink figure="cancelled" :text="writeLink(setup)" /></div>
      <Options legend="After a cancelled request, the client" :options="CANCEL_POLICIES.map(({ policy, label }) => ({ value: policy, label }))" :chosen="setup.policy" @choose="choose" />
    </template>
  </Stage>
</template>

<style src="./cancelled.css"></style>
