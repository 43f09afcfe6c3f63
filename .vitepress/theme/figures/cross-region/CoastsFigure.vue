<script setup lang="ts">
/**
 * Data is replicated between two coasts, and the network between them is partitioned. The reader writes during the
 * partition, sees what happens to acknowledged writes, and then replays the events with a different acknowledgement
 * rule.
 */
import { computed } from 'vue'
import Options from '../Options.vue'
import { useRun } from '../reader-code/use-run.ts'
import Stage, { type Key } from '../Stage.vue'
import { captionOf } from './caption.ts'
import opening from './golden/opening.json'
import type { CoastsRun, CoastsSetup, Site, UserAction, Write } from './run.ts'

// `npm run fix` generates the JSON from this type.
const still = opening as { readonly setup: CoastsSetup; readonly run: CoastsRun }
/** The Raft code is loaded on the reader's first action. */
const play = async (wanted: CoastsSetup) => (await import('./run.ts')).runCoasts(wanted)
const { setup, shown, trouble, show } = useRun('coasts', still, play)

/** This many writes fit side by side on a phone. */
const WRITES_MAX = 8
const PLACES: readonly { readonly site: Site; readonly name: string }[] = [
  { site: 'east', name: 'East coast' },
  { site: 'west', name: 'West coast' },
  { site: 'cloud', name: 'Public cloud' },
]
const RULES = [
  { confirmedBy: 'primary', label: 'the primary has it' },
  { confirmedBy: 'majority', label: 'two of the three have it' },
] as const
const OUTCOMES: Readonly<Record<Write['outcome'], string>> = {
  done: 'acknowledged',
  'not done': 'failed',
  nothing: 'pending',
}
const SIGNS: Readonly<Record<Write['outcome'], string>> = { done: '✓', 'not done': '✕', nothing: '…' }

const run = computed(() => shown.value.run)
const sentence = computed(() => captionOf(shown.value.setup, run.value))
const columns = computed(() => Array.from({ length: WRITES_MAX }, (_, number) => run.value.writes[number]))
const actions = computed(() => setup.value.actions)
const isCut = computed(() => actions.value.includes('cut') && !actions.value.includes('repair'))
const isFull = computed(() => actions.value.filter((action) => action === 'write').length === WRITES_MAX)

function act(action: UserAction): void {
  if (action === 'write' ? isFull.value : actions.value.includes(action)) return
  show({ ...setup.value, actions: [...actions.value, action] })
}
const switchNetwork = () => act(isCut.value ? 'repair' : 'cut')
const startOver = () => show({ ...setup.value, actions: still.setup.actions })
const choose = (confirmedBy: CoastsSetup['confirmedBy']) => show({ ...setup.value, confirmedBy })

const keys: readonly Key[] = [
  { key: 'w', name: 'W', does: 'write', press: () => act('write') },
  { key: 'n', name: 'N', does: 'cut or restore the network', press: switchNetwork },
  { key: 'p', name: 'P', does: 'acknowledge a write when the primary has it', press: () => choose('primary') },
  { key: 'm', name: 'M', does: 'acknowledge a write when a majority has it', press: () => choose('majority') },
  { key: '0', name: '0', does: 'start over', press: startOver },
]
</script>

<template>
  <Stage class="coasts" title="Two coasts and a 43-second partition" :sentence="sentence" :moving="false" :keys="keys" :trouble="trouble">
    <table>
      <tbody>
        <tr class="coasts-told">
          <th scope="row">Acked</th>
          <td v-for="(write, number) in columns" :key="number" :class="{ 'is-lost': write?.isLost }">
            <span v-if="write" :class="{ 'is-done': write.outcome === 'done' }" role="img" :aria-label="OUTCOMES[write.outcome]">{{ SIGNS[write.outcome] }}</span>
          </td>
        </tr>
        <template v-for="{ site, name } in PLACES" :key="site">
          <tr :class="{ 'coasts-copy': site !== 'east' }">
            <th scope="row">{{ name }}<small v-if="run.primaries.includes(site)">primary</small></th>
            <td v-for="(write, number) in columns" :key="number" :class="{ 'is-lost': write?.isLost }">
              <b v-if="write?.sites.includes(site)">{{ number + 1 }}</b>
              <s v-else-if="write?.dropped.includes(site)">{{ number + 1 }}</s>
              <i v-else-if="write" />
            </td>
          </tr>
          <tr v-if="site === 'east'" class="coasts-network" :class="{ 'is-cut': run.isCut }">
            <td :colspan="WRITES_MAX + 1"><span>{{ run.isCut ? 'partition' : 'network' }}</span></td>
          </tr>
        </template>
      </tbody>
    </table>
    <template #controls>
      <div class="figure-actions">
        <button type="button" :disabled="isFull" @click="act('write')">Write</button>
        <button type="button" class="is-cause" :disabled="actions.includes('repair')" @click="switchNetwork">{{ isCut ? 'Restore the network' : 'Cut the network' }}</button>
        <button type="button" :disabled="actions.length === still.setup.actions.length" @click="startOver">Start over</button>
      </div>
      <Options legend="A write is acknowledged as soon as" :options="RULES.map(({ confirmedBy, label }) => ({ value: confirmedBy, label }))" :chosen="setup.confirmedBy" @choose="choose" />
    </template>
  </Stage>
</template>

<style src="./coasts.css"></style>
