<script setup lang="ts">
/** One partition hits Raft and the leaderless store side by side. The reader cuts the network and adds items to a cart. */

import { computed, ref } from 'vue'
import { useLiveRun } from '../reader-code/use-live-run.ts'
import Stage, { type Key } from '../Stage.vue'
import opening from './golden/opening.json'
import { beginPartition, CUSTOMERS, ITEMS, type PartitionPicture, type SidePicture, type UserAction } from './run.ts'
import type { Customer } from './systems.ts'

const { place, shown, trouble, playing, toggle, act, startOver } = useLiveRun<null, UserAction, PartitionPicture>(
  'partition',
  { start: null, run: opening },
  beginPartition(),
)
const picture = computed(() => shown.value.run)
const usesMajorities = ref(false)

/** Positions are percentages, so that the picture fits any width and its text keeps its size. */
const POSITIONS: Readonly<Record<string, readonly [number, number]>> = { a: [22, 28], b: [78, 28], c: [50, 74] }
const LINKS = [
  ['a', 'b'],
  ['a', 'c'],
  ['b', 'c'],
] as const

const positionOf = (node: string) => POSITIONS[node] ?? ([0, 0] as const)
const percent = (node: string, axis: 0 | 1) => `${positionOf(node)[axis]}%`

function between(from: string, to: string, progress: number): { transform: string } {
  const along = (axis: 0 | 1) => positionOf(from)[axis] * (1 - progress) + positionOf(to)[axis] * progress
  return { transform: `translate(${along(0)}%, ${along(1)}%)` }
}

function describe({ title, nodes }: SidePicture): string {
  return `${title}: ${nodes.map(({ name, items }) => `${name} has ${items.join(', ') || 'no items'}`).join('; ')}`
}

const nextItem = (customer: Customer) => ITEMS[customer][picture.value.added[customer]]
const toggleCut = () => act({ kind: picture.value.isCut ? 'heal' : 'cut' })
const add = (customer: Customer) => act({ kind: 'add', customer, quorum: usesMajorities.value ? 2 : 1 })

const keys: readonly Key[] = [
  { key: 'c', name: 'C', does: 'cut or heal the network', press: toggleCut },
  { key: 'a', name: 'A', does: 'Ada adds an item on a', press: () => add('Ada') },
  { key: 'b', name: 'B', does: 'Ben adds an item on c', press: () => add('Ben') },
  { key: 'r', name: 'R', does: 'start over', press: () => startOver(null) },
]
</script>

<template>
  <Stage class="partition" title="One partition, two designs" :sentence="picture.sentence" :moving="playing" :toggle="toggle" :keys="keys" :trouble="trouble">
    <div ref="place" class="partition-sides">
      <div v-for="side in picture.sides" :key="side.title" class="partition-side">
        <b>{{ side.title }}</b>
        <svg role="img" :aria-label="describe(side)">
          <line
            v-for="[from, to] in LINKS" :key="from + to" class="partition-link" :class="{ 'is-cut': picture.isCut && to === 'c' }"
            :x1="percent(from, 0)" :y1="percent(from, 1)" :x2="percent(to, 0)" :y2="percent(to, 1)"
          />
          <line v-if="picture.isCut" class="partition-cut" x1="4%" y1="52%" x2="96%" y2="52%" />
          <circle
            v-for="{ id, from, to, progress, hasData } in side.messages" :key="id" class="partition-message"
            :class="{ 'has-data': hasData }" :r="hasData ? 6 : 3" :style="between(from, to, progress)"
          />
          <g v-for="{ name, isLeader, items } in side.nodes" :key="name" :style="between(name, name, 0)">
            <circle class="partition-node" :class="{ 'is-leader': isLeader }" r="16" />
            <text y="5" :class="{ 'is-leader': isLeader }">{{ name }}</text>
            <text v-for="(customer, row) in CUSTOMERS" :key="customer" :class="`partition-items-${row}`" :y="(name === 'c' ? 32 : -38) + 15 * row">
              {{ items.filter((item) => ITEMS[customer].includes(item)).join(' ') }}
            </text>
          </g>
        </svg>
        <p v-for="{ customer, item, outcome } in side.writes" :key="customer" class="partition-write" :class="{ 'is-rejected': outcome === 'rejected' }">
          {{ customer }}: {{ item }} {{ outcome }}
        </p>
      </div>
    </div>
    <template #controls>
      <div class="figure-actions">
        <button type="button" class="is-cause" @click="toggleCut">{{ picture.isCut ? 'Heal' : 'Cut' }} the network</button>
        <button type="button" :aria-disabled="!nextItem('Ben')" data-next-step @click="add('Ben')">Ben adds {{ nextItem('Ben') }} on c</button>
        <button type="button" :aria-disabled="!nextItem('Ada')" data-next-step @click="add('Ada')">Ada adds {{ nextItem('Ada') }} on a</button>
        <button type="button" @click="startOver(null)">Start over</button>
      </div>
      <label class="partition-quorum"><input v-model="usesMajorities" type="checkbox" /> the store waits for two replicas (R = W = 2)</label>
      <p class="figure-hint">The filled node is Raft's leader. Large dots carry items, and small dots are all other messages.</p>
    </template>
  </Stage>
</template>

<style src="./partition.css"></style>
