<script setup lang="ts">
/** The cluster's picture, and a row for each node with its state, its log and its moves. */
import { computed, nextTick, useTemplateRef } from 'vue'
import ClusterPicture from '../figures/cluster/ClusterPicture.vue'
import type { Layout } from '../figures/cluster/layout.ts'
import type { ClusterSnapshot } from '../figures/cluster/scene.ts'
import { hueOf } from '../figures/cluster/view-model.ts'
import type { Game } from './engine/game.ts'
import { formatMove } from './engine/moves.ts'
import { type Move, NODE_IDS, type NodeView } from './engine/puzzle.ts'
import { labelOf, type Playthrough } from './playthrough.ts'

const props = defineProps<{ game: Game; play: Playthrough; hinted: Move | undefined; isFrozen: boolean }>()
const emit = defineEmits<{ move: [move: Move] }>()

const hasLogs = props.game.puzzle.goal !== 'two-leaders'
const hasIds = props.game.puzzle.goal === 'applied-twice'
const idOf = (requestId: string) => props.play.position.calls.findIndex(({ id }) => id === requestId) + 1
const rows = computed(() => {
  const moves = props.game.movesAt(props.play.position)
  return NODE_IDS.map((id) => ({
    ...props.play.position.nodes[id].view,
    isDown: id === props.game.puzzle.down,
    moves: moves.filter(({ node }) => node === id),
  }))
})
const scene = computed<ClusterSnapshot>(() => ({
  atMs: 0,
  servers: rows.value.map(({ id, isDown, role, term, commitIndex }) => ({
    id,
    condition: isDown ? 'down' : 'up',
    role: role === 'precandidate' ? 'candidate' : role,
    term,
    votedFor: undefined, // the node's row says that in words
    terms: [],
    firstIndex: 1,
    commitIndex,
    waitLeft: 0,
  })),
  flights: [],
  cuts: [],
  broken: undefined,
}))

function detailsOf({ id, role, term, votedFor, commitIndex, members }: NodeView): string {
  return [
    `in term ${term}`,
    ...(votedFor === null || role === 'leader' ? [] : [`voted for ${votedFor === id ? 'itself' : votedFor}`]),
    ...(hasLogs ? [`commit index ${commitIndex}`] : []),
    ...(props.game.puzzle.moves.includes('remove') ? [`members ${members.join(' ')}`] : []),
  ].join(', ')
}

/** An arrow along the link that the last move used. */
function arrowIn({ places }: Layout): { readonly d: string; readonly transform: string } | undefined {
  const move = props.play.turns.at(-1)?.move
  if (move === undefined || !('other' in move) || move.kind === 'remove' || move.node === move.other) return undefined
  const [from, to] = [move.node, move.other].map((id) => places[NODE_IDS.indexOf(id)])
  if (from === undefined || to === undefined) return undefined
  const degrees = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI
  const end = Math.hypot(to.x - from.x, to.y - from.y) - 40
  return { d: `M40 0H${end}m-11 -7l11 7l-11 7`, transform: `translate(${from.x} ${from.y}) rotate(${degrees})` }
}

const board = useTemplateRef<HTMLElement>('board')
/** A move can remove its own button. The keyboard's focus then stays in that node's row. */
async function press(move: Move): Promise<void> {
  if (props.isFrozen) return
  emit('move', move)
  await nextTick()
  if (document.activeElement !== document.body) return
  const row = board.value?.querySelector<HTMLElement>(`[data-node="${move.node}"]`)
  ;(row?.querySelector('button') ?? row)?.focus({ preventScroll: true })
}
</script>

<template>
  <div ref="board" class="puzzle-board" >
    <div class="puzzle-picture" inert>
      <ClusterPicture :scene="scene" arrangement="circle" name="The three nodes. The rows that follow describe each.">
        <template #links="{ layout }"><path v-if="arrowIn(layout)" class="puzzle-arrow" v-bind="arrowIn(layout)" /></template>
      </ClusterPicture>
    </div>
    <div class="puzzle-nodes">
      <div v-for="row in rows" :key="row.id" class="puzzle-node" :class="{ 'is-down': row.isDown }" :data-node="row.id" role="group" :aria-label="`Node ${row.id}`" tabindex="-1">
        <p class="puzzle-state">
          <b class="puzzle-name" :class="[hueOf(row.term), { 'is-filled': row.role === 'leader' }]">{{ row.id }}</b>
          <span v-if="row.isDown">is down</span>
          <span v-else><b>{{ row.role }}</b> {{ detailsOf(row) }}</span>
        </p>
        <template v-if="!row.isDown">
          <ol v-if="hasLogs" class="puzzle-log" :aria-label="`The log of ${row.id}`">
            <li v-for="(entry, at) in row.log" :key="at" :class="[hueOf(entry.term), { 'is-filled': at < row.commitIndex }]">
              <small class="puzzle-index">{{ at + 1 }}</small> <code>{{ entry.text }}</code> <small v-if="hasIds && entry.requestId">ID {{ idOf(entry.requestId) }}</small> <small class="puzzle-term">term {{ entry.term }}</small><span v-if="at < row.commitIndex" class="visually-hidden">, committed</span>
            </li>
            <li v-if="row.log.length === 0" class="is-none">no entries</li>
          </ol>
          <div class="figure-actions">
            <button v-for="move in row.moves" :key="formatMove(move)" type="button" :data-move="formatMove(move)" :class="{ 'is-primary': move === hinted }" :aria-disabled="isFrozen" data-next-step @click="press(move)">{{ labelOf(game, play.position, move) }}</button>
            <span v-if="row.moves.length === 0" class="puzzle-note">In this puzzle, a {{ row.role }} only answers.</span>
          </div>
        </template>
      </div>
    </div>
  </div>
</template>
