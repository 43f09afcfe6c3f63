<script setup lang="ts">
/** The first page's opening: in two steps, the reader makes the box office sell a seat twice. */
import { computed } from 'vue'
import Stage, { type Key } from '../Stage.vue'
import { FIRST_SEAT } from './events.ts'
import OfficePicture from './OfficePicture.vue'
import { STARTER } from './rule.ts'
import { SPLIT_BRAIN } from './scenarios.ts'
import { useOffice } from './use-office.ts'
import { captionOf } from './view.ts'

const { place, spec, view, trouble, playback, act, reset } = useOffice({ text: STARTER, servers: 5 })
const { playing } = playback
const done = computed(() => spec.value.inputs.length)
const labels = ['Cut the cable', `Let both ask for seat ${FIRST_SEAT}`]

const sentence = computed(() => {
  // The picture changes only when the worker has recorded the step, and the caption follows the picture.
  if (view.value.scene.cuts.length === 0) return 'Server a, with the crown, is the leader. The other four follow it.'
  if (view.value.seats.length > 0) return captionOf(view.value)
  return view.value.leaders.length > 1
    ? `Server ${view.value.leaders[1]} has given up on a, and has taken over. Server a doesn’t know.`
    : 'Servers c, d and e no longer receive the leader’s messages. Their rings show how long they will wait for it.'
})

/** Takes the next step. If the previous one is still playing, skips to its end first. */
function next(): void {
  const step = SPLIT_BRAIN[done.value]
  playback.scrub(playback.endMs)
  if (step === undefined) reset()
  else act(step.action, step.durationMs)
}
const keys: readonly Key[] = [{ key: 'n', name: 'N', does: 'take the next step', press: next }]
</script>

<template>
  <Stage title="Five servers sell the seats" :sentence="sentence" :moving="playing" :keys="keys" :trouble="trouble">
    <div ref="place"><OfficePicture :view="view" /></div>
    <template #controls>
      <div class="figure-actions office-actions">
        <button type="button" class="office-main" :class="{ 'is-primary': done < labels.length }" :data-next-step="labels[done]" @click="next">{{ labels[done] ?? 'Start over' }}</button>
      </div>
    </template>
  </Stage>
</template>
