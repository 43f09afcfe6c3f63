<script setup lang="ts">
/** The cluster figure's picture, with the program's own names on its messages, and links that a click cuts. */
import { withBase } from 'vitepress'
import { computed } from 'vue'
import type { Action, Cuts, NodeState } from '#minikv-checks/playground/protocol'
import ClusterLegend from '../figures/cluster/ClusterLegend.vue'
import ClusterPicture from '../figures/cluster/ClusterPicture.vue'
import type { Layout, Place } from '../figures/cluster/layout.ts'
import type { ClusterSnapshot } from '../figures/cluster/scene.ts'
import type { DrawnFlight } from '../figures/cluster/view-model.ts'
import { membersOf, snapshotOf, waitLeftOf } from './cluster-scene.ts'
import { linkFault } from './faults.ts'
import { flightsAt, type Leg } from './flights.ts'
import type { Note } from './key-events/run-queries.ts'
import type { Timeline } from './timeline.ts'

const props = defineProps<{
  timeline: Timeline
  nowMs: number
  states: readonly NodeState[]
  links: Cuts['links']
  name: string
  isWide: boolean
  hasTerms: boolean
  /** Votes matter only in the stage that teaches elections. */
  showsVotes: boolean
  /** The node that has broken a rule. */
  culprit: string | undefined
  /** Whether to tell a reader whose nodes publish no log how to do that. */
  shouldPublish: boolean
  live: boolean
  chosen: string | undefined
  notes?: readonly Note[]
  /** Which messages to draw. Default: all. */
  draws?: (leg: Leg) => boolean
}>()
const emit = defineEmits<{ choose: [node: string]; act: [action: Action] }>()

const NOTE_CHARACTER_WIDTH = 7

const servers = computed(() => props.states.map((state) => snapshotOf(state, membersOf(props.states))))
const scene = computed<ClusterSnapshot>(() => ({
  atMs: props.nowMs,
  servers: servers.value.map((server) => ({
    ...server,
    waitLeft: waitLeftOf(props.timeline.run, server.id, props.nowMs),
  })),
  flights: flightsAt(props.timeline.flights, props.nowMs).filter(({ id }) => {
    const leg = props.timeline.flights.legs[id]
    return leg !== undefined && props.draws?.(leg) !== false
  }),
  cuts: props.links,
  broken: undefined,
}))
const hasVotes = computed(
  () => props.showsVotes && props.timeline.run.states.some(({ votedFor }) => votedFor !== undefined),
)
const hasLogs = computed(() => props.timeline.run.states.some(({ terms }) => terms !== undefined))
const hasCommits = computed(() => props.timeline.run.states.some(({ commitIndex }) => commitIndex !== undefined))
const hasSnapshots = computed(() => props.timeline.run.states.some(({ snapshotIndex }) => snapshotIndex))

function linksIn({ places }: Layout) {
  const nodes = places.map((place, at) => ({ ...place, node: props.states[at]?.node ?? '' }))
  return nodes.flatMap((from, at) =>
    nodes.slice(at + 1).map((to) => ({ from, to, ...linkFault(from.node, to.node, props.links) })),
  )
}

/** Names the first piece of news in each direction of a link, on the side of the link on which it travels. */
function labelsOf(flights: readonly DrawnFlight[], { center, places }: Layout) {
  if (places.length > 4) return [] // their links cross, and leave no room for a label
  const labelled = new Set<string>()
  return flights.flatMap(({ id, at, opacity }) => {
    const leg = props.timeline.flights.legs[id]
    if (!leg?.isNews || leg.name === '') return []
    const ends = [leg.message.from, leg.message.to]
    if (labelled.has(ends.toSorted().join())) return []
    labelled.add(ends.toSorted().join())
    const [from = center, to = center] = ends.map((node) => places[props.timeline.run.nodes.indexOf(node)])
    const side = Math.abs(from.y - to.y) < 1 ? 0 : Math.sign(from.x + to.x - 2 * center.x)
    const anchor = side === 0 ? 'middle' : side > 0 ? 'start' : 'end'
    return [
      {
        id,
        name: leg.name,
        x: side === 0 ? center.x : at.x + 20 * side,
        y: side === 0 ? from.y + 30 : at.y,
        anchor,
        opacity,
      },
    ]
  })
}

function culpritIn({ places }: Layout): Place | undefined {
  return places[props.states.findIndex(({ node }) => node === props.culprit)]
}

/** A note lies between its node and the circle's middle. One without a node lies halfway down the circle. */
function notesIn({ places, center, discRadius }: Layout) {
  const ys = places.map(({ y }) => y)
  const middleY = (Math.min(...ys) + Math.max(...ys)) / 2
  return (props.notes ?? []).flatMap(({ node, text, isWrong }) => {
    const place = node === undefined ? center : places[props.timeline.run.nodes.indexOf(node)]
    if (place === undefined) return []
    const width = NOTE_CHARACTER_WIDTH * text.length + 12
    const x = Math.max(0, Math.min(place.x - width / 2, 2 * center.x - width))
    const y = node === undefined ? middleY - 10 : place.y + (place.y < center.y ? discRadius + 8 : -discRadius - 28)
    return { text, isWrong, x, width, y }
  })
}

function drop(flight: number): void {
  const message = props.timeline.flights.legs[flight]?.message
  if (message !== undefined) emit('act', { kind: 'drop', from: message.from, to: message.to })
}
</script>

<template>
  <div class="playground-cluster" :class="{ 'is-wide': isWide, 'has-no-terms': !hasTerms, 'has-no-votes': !hasVotes, 'has-no-logs': !hasLogs, 'is-large': states.length > 3 }">
    <ClusterPicture
      :scene="scene" :arrangement="isWide ? 'wide' : 'narrow'" :short="states.length <= 4" :name="name" :live="live" :chosen="chosen" press-label="Aim at it"
      @press="emit('choose', $event)" @part="emit('act', { kind: 'partition', nodes: $event })" @lose="drop"
    >
      <template #links="{ layout }">
        <g v-for="{ from, to, text, action, isCause } in linksIn(layout)" :key="from.node + to.node" class="playground-link" :class="{ 'is-cut': !isCause, 'is-live': live }" @click="live && action && emit('act', action)">
          <title v-if="live">{{ text }}</title>
          <line :x1="from.x" :y1="from.y" :x2="to.x" :y2="to.y" />
          <path d="M-5 -5L5 5M5 -5L-5 5" :transform="`translate(${(from.x + to.x) / 2} ${(from.y + to.y) / 2})`" />
        </g>
      </template>
      <template #flights="{ flights, layout }">
        <circle v-if="culpritIn(layout)" class="playground-culprit" :cx="culpritIn(layout)?.x" :cy="culpritIn(layout)?.y" :r="layout.discRadius + 7" />
        <text v-for="{ id, name, x, y, anchor, opacity } in labelsOf(flights, layout)" :key="id" class="cluster-term playground-label" :x="x" :y="y" :text-anchor="anchor" :opacity="opacity" aria-hidden="true">{{ name }}</text>
        <g v-for="{ text, isWrong, x, y, width } in notesIn(layout)" :key="`${x} ${y}`" class="playground-note" :class="{ 'is-wrong': isWrong }">
          <rect :x="x" :y="y" :width="width" height="20" rx="4" />
          <text :x="x + width / 2" :y="y + 14.5" text-anchor="middle">{{ text }}</text>
        </g>
      </template>
    </ClusterPicture>
    <details class="playground-aside" :open="isWide">
      <summary>How to read the picture</summary>
      <p v-if="hasLogs">Each row is a node’s log. A box is an entry, and shows its term.{{ hasSnapshots ? ' A grey bar is a snapshot.' : '' }}</p>
      <p v-else-if="!hasTerms">Each arrow is a message on its way to another node.</p>
      <p v-else-if="shouldPublish">To see each node’s log here, <a :href="withBase('/debugging.html#the-playground')">publish its state</a>.</p>
      <ClusterLegend v-if="hasTerms" :servers="servers" :without-timeouts="!timeline.run.timers?.length" :without-commits="!hasCommits" noun="node" />
      <p v-if="culprit">The red ring marks {{ culprit }}, which broke the rule.</p>
      <p v-if="live">Click a node to aim faults at it, a link to cut it, or a message to drop it.</p>
    </details>
  </div>
</template>

<style src="../figures/cluster/controls.css"></style>
