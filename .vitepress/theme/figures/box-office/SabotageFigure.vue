<script setup lang="ts">
/** The reader attacks a cluster that runs their rule, with cuts and crashes, and sees which goals they have reached. */
import { computed, shallowRef, watch } from 'vue'
import { plural } from '../../plural.ts'
import Count from '../Count.vue'
import { SERVERS_MAX, SERVERS_MIN } from '../cluster/setups.ts'
import Stage, { type Key } from '../Stage.vue'
import { type Action, FIRST_SEAT } from './events.ts'
import { GOALS, type Goal, goalsIn, TURN_MS } from './goals.ts'
import OfficePicture from './OfficePicture.vue'
import { STARTER } from './rule.ts'
import { useRuleText } from './rule-text.ts'
import { useOffice } from './use-office.ts'
import { captionOf } from './view.ts'

/** Each action records the run again from its start, so a run's length is limited. */
const ACTIONS_MAX = 60

const text = useRuleText()
const { place, onScreen, spec, view, trouble, playback, ...office } = useOffice({ text: STARTER, servers: 5 })
const { playing } = playback
const reached = shallowRef<ReadonlySet<Goal>>(new Set())

const actions = computed(() => spec.value.inputs.map(({ action }) => action))
const count = (...kinds: readonly Action['kind'][]) => actions.value.filter(({ kind }) => kinds.includes(kind)).length
const seat = computed(() => FIRST_SEAT + count('order'))
const isOver = computed(() => actions.value.length >= ACTIONS_MAX)
const leader = computed(
  () =>
    view.value.scene.servers
      .filter(({ id }) => view.value.leaders.includes(id))
      .toSorted((one, other) => other.term - one.term)[0]?.id,
)
const verdict = computed(() => {
  const { seats, soldTwice } = view.value
  if (soldTwice !== undefined)
    return `You broke it: seat ${soldTwice} was sold twice. Change your rule above, and try again.`
  if (actions.value.length === 0) return 'Nothing has gone wrong yet.'
  const sold = plural(seats.filter(({ holders }) => holders.length > 0).length, 'seat')
  const tally = `After ${plural(count('crash', 'partition'), 'fault')}: ${sold} sold, and no seat sold twice.`
  if (isOver.value) return `${tally} This run has ended, so start over to try more.`
  const hasHeld = reached.value.has('leaders') && reached.value.has('stall') && !reached.value.has('twice')
  return hasHeld ? `${tally} Your rule has held through two leaders and an outage.` : tally
})
const spoken = computed(() => [
  captionOf(view.value),
  verdict.value,
  ...GOALS.filter(({ id }) => reached.value.has(id)).map(({ text }) => `Goal reached: ${text}.`),
])
/** The servers that the latest cut has separated from the others. */
const cutOff = computed(() => {
  const latest = actions.value.findLast(({ kind }) => kind === 'partition' || kind === 'repair')
  return latest?.kind === 'partition' ? latest.servers : []
})

// The figure takes up a changed rule once it is visible, so that it doesn't run every keystroke.
watch([text, onScreen], () => {
  if (!onScreen.value || text.value === spec.value.setup.text) return
  reached.value = new Set()
  restart()
})
watch(view, (now) => {
  const fresh = goalsIn(now, spec.value.inputs).filter((goal) => !reached.value.has(goal))
  if (fresh.length > 0 && actions.value.length > 0) reached.value = new Set([...reached.value, ...fresh])
})

function restart(servers = spec.value.setup.servers): void {
  office.reset({ text: text.value, servers })
}
function act(action: Action): void {
  if (!isOver.value) office.act(action, TURN_MS)
}
function toggle(server: string): void {
  const isDown = view.value.scene.servers.some(({ id, condition }) => id === server && condition === 'down')
  act({ kind: isDown ? 'restart' : 'crash', server })
}
const order = () => act({ kind: 'order', seat: seat.value })
const part = (servers: readonly string[]) => act({ kind: 'partition', servers })
const isolate = () => leader.value !== undefined && part([leader.value])
const repair = () => cutOff.value.length > 0 && act({ kind: 'repair' })
/** Moves a server to the other side of the cut. */
function changeSide(server: string): void {
  const side = cutOff.value.includes(server) ? cutOff.value.filter((id) => id !== server) : [...cutOff.value, server]
  if (side.length === 0 || side.length === spec.value.setup.servers) repair()
  else part(side)
}

const keys: readonly Key[] = [
  { key: 's', name: 'S', does: 'let both customers ask for the next seat', press: order },
  { key: 'p', name: 'P', does: 'cut off the leader', press: isolate },
  { key: 'n', name: 'N', does: 'repair the network', press: repair },
  { key: 'r', name: 'R', does: 'start over', press: () => restart() },
]
</script>

<template>
  <Stage title="You against your rule" :sentence="captionOf(view)" :spoken="spoken" :moving="playing" :keys="keys" :trouble="trouble">
    <template #situations>
      <ul class="office-goals" aria-label="Goals">
        <li v-for="goal in GOALS" :key="goal.id" :class="{ 'is-reached': reached.has(goal.id) }">
          <span role="img" :aria-label="reached.has(goal.id) ? 'done:' : 'to do:'">{{ reached.has(goal.id) ? '✓' : '' }}</span>{{ goal.text }}
        </li>
      </ul>
    </template>
    <div ref="place"><OfficePicture :view="view" live shows-calls @press="toggle" @part="part" /></div>
    <template #controls>
      <div class="figure-actions office-actions">
        <button type="button" class="is-primary" :disabled="isOver" data-next-step @click="order">Both ask for seat {{ seat }}</button>
        <button type="button" class="is-cause" :aria-disabled="isOver || !leader" @click="isolate">Cut off the leader</button>
        <button type="button" :aria-disabled="isOver || cutOff.length === 0" @click="repair">Repair the network</button>
        <button type="button" @click="restart()">Start over</button>
      </div>
      <div class="figure-actions office-actions office-cut">
        <Count
          title="servers" name="Number of servers" :value="spec.setup.servers" :min="SERVERS_MIN" :max="SERVERS_MAX"
          less="Remove a server" more="Add a server" @change="restart"
        />
        <div class="figure-count" role="group" aria-label="The servers that are cut off">
          <span>cut off</span>
          <button
            v-for="{ id } in view.scene.servers" :key="id" type="button" class="is-cause" :aria-label="`Cut off ${id}`"
            :aria-pressed="cutOff.includes(id)" :disabled="isOver" @click="changeSide(id)"
          >{{ id }}</button>
        </div>
      </div>
      <p class="figure-hint office-hint">Click a server to crash or restart it. Drag a line across the circle to cut the network.</p>
      <p class="office-verdict" :class="{ 'is-failed': view.soldTwice !== undefined }">{{ verdict }}</p>
    </template>
  </Stage>
</template>
