<script setup lang="ts">
/**
 * Eight servers receive orders with a flag. One still runs an old program, in which that flag has a different meaning.
 * The reader sends orders, swaps programs, and moves the flag to an unused field.
 */
import { computed } from 'vue'
import Options from '../Options.vue'
import { useLiveRun } from '../reader-code/use-live-run.ts'
import Stage, { type Key } from '../Stage.vue'
import { captionOf, formatNumber } from './caption.ts'
import opening from './golden/opening.json'
import { beginServers, type UserAction } from './run.ts'
import type { FlagNumber, ServersPicture } from './servers.ts'

const still = { start: 3 as FlagNumber, run: opening as ServersPicture } // `npm run fix` generates the JSON from this type
const { place, shown, trouble, playing, toggle, act, startOver } = useLiveRun<FlagNumber, UserAction, ServersPicture>(
  'flag',
  still,
  beginServers(),
)
const now = computed(() => shown.value.run)
const fields = computed(() =>
  ['stock ACME', '100 shares', 'retail: yes'].map((meaning, at) => ({
    meaning,
    number: at === 2 ? now.value.flagNumber : at + 1,
    hex: now.value.message[at]?.map((byte) => byte.toString(16).padStart(2, '0')).join(' '),
  })),
)

const FLAGS: readonly { readonly number: FlagNumber; readonly label: string }[] = [
  { number: 3, label: 'field 3, used before' },
  { number: 4, label: 'field 4, never used' },
]
const MEANINGS = { retail: 'retail', 'power peg': 'keep buying' } as const

const keys: readonly Key[] = [
  { key: 'o', name: 'O', does: 'send each server an order', press: () => act({ kind: 'send' }) },
  ...opening.servers.map((_, server) => ({
    key: `${server + 1}`,
    name: `${server + 1}`,
    does: `switch server ${server + 1} to the other program`,
    press: () => act({ kind: 'exchange', server }),
  })),
  {
    key: 'f',
    name: 'F',
    does: 'switch the flag’s field number',
    press: () => startOver(now.value.flagNumber === 3 ? 4 : 3),
  },
  { key: 'r', name: 'R', does: 'start over', press: () => startOver(now.value.flagNumber) },
]
</script>

<template>
  <Stage class="flag" title="Eight servers that buy shares" :sentence="captionOf(now)" :moving="playing" :toggle="toggle" :keys="keys" :trouble="trouble">
    <div ref="place">
      <ol class="flag-order" aria-label="Fields of an order">
        <li v-for="{ meaning, number, hex } in fields" :key="meaning">
          <span>{{ number }}</span> <b>{{ meaning }}</b> <code>{{ hex }}</code>
        </li>
      </ol>
      <ol class="flag-servers">
        <li v-for="({ program, flag, ordered, bought, goesOn }, server) in now.servers" :key="server" :class="{ 'is-old': program === 'old', 'goes-on': goesOn }">
          <p><b>{{ server + 1 }}</b> <span>{{ program }}</span></p>
          <p class="flag-meaning">{{ ordered === 0 ? '' : `${now.flagNumber}: ${flag ? MEANINGS[flag] : 'skipped'}` }}</p>
          <p class="flag-bought" :class="{ 'is-wrong': bought > ordered }"><b>{{ formatNumber(bought) }}</b> bought</p>
          <button type="button" :aria-label="`${program === 'old' ? 'install the new program on' : 'remove the new program from'} server ${server + 1}`" @click="act({ kind: 'exchange', server })">{{ program === 'old' ? 'Install' : 'Remove' }}</button>
        </li>
      </ol>
    </div>
    <template #controls>
      <div class="figure-actions">
        <button type="button" class="is-cause" @click="act({ kind: 'send' })">Send each server an order</button>
        <button type="button" @click="startOver(now.flagNumber)">Start over</button>
      </div>
      <Options legend="The new flag is" :options="FLAGS.map(({ number, label }) => ({ value: number, label }))" :chosen="now.flagNumber" @choose="startOver" />
    </template>
  </Stage>
</template>

<style src="./flag.css"></style>
