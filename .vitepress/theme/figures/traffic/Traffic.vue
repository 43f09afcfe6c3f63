<script setup lang="ts" generic="Lane extends { readonly name: string }">
/**
 * Draws traffic: horizontal lanes from a source on the left to nodes on the right, and the tokens that travel on them.
 * The default slot draws a lane's node. Positions are relative, so the picture fits any width without a script.
 */
import { computed } from 'vue'
import type { Token } from './requests.ts'

const {
  lanes,
  tokens,
  playing = undefined,
} = defineProps<{
  /** The headings of the left and the right end. */
  from: string
  to: string
  lanes: readonly Lane[]
  tokens: readonly Token[]
  legend?: readonly { readonly kind: Token['kind']; readonly text: string; readonly count?: number }[]
  /** Whether a live run is playing. If set, tokens glide between its frames, and there is a pause button. */
  playing?: boolean | undefined
}>()
const emit = defineEmits<{ toggle: [] }>()

const placed = computed(() =>
  tokens.flatMap((token) => {
    const row = lanes.findIndex(({ name }) => name === token.lane)
    return row === -1 ? [] : [{ ...token, y: (row + 0.5) / lanes.length }]
  }),
)
const positionOf = ({ at, stopsAt, y }: Token & { y: number }) => `--at:${at};--stops-at:${stopsAt};--y:${y}`
/** The lines between linked tokens. CSS can't animate a line's ends, so each line is a scaled diagonal. */
const links = computed(() =>
  placed.value.flatMap(({ id, at, y, linkedTo }) => {
    const other = placed.value.find((each) => each.id === linkedTo)
    if (other === undefined) return []
    const width = other.at - at || 0.001 // a shape that is scaled to 0 is not drawn
    return [{ id, transform: `translate(${at}px,${y}px) scale(${width},${other.y - y})` }]
  }),
)
</script>

<template>
  <div class="traffic" :class="{ 'is-playing': playing }">
    <p class="traffic-ends"><span>{{ from }}</span> <span>{{ to }}</span></p>
    <div class="traffic-lanes">
      <ul :style="`--lane-count:${lanes.length}`">
        <li v-for="lane in lanes" :key="lane.name">
          <div class="traffic-track"><slot name="track" :lane="lane" /></div>
          <slot :lane="lane" />
        </li>
      </ul>
      <div class="traffic-tokens" aria-hidden="true">
        <svg viewBox="0 0 1 1" preserveAspectRatio="none">
          <path v-for="{ id, transform } in links" :key="id" d="M0 0L1 1" :style="{ transform }" />
        </svg>
        <span
          v-for="token in placed" :key="token.id" class="traffic-token"
          :class="[`is-${token.kind}`, token.direction && `is-${token.direction}`]" :style="positionOf(token)"
        >{{ token.label }}</span>
      </div>
    </div>
    <div v-if="legend" class="traffic-legend">
      <p>
        <span v-for="{ kind, text, count } in legend" :key="kind">
          <i class="traffic-token" :class="`is-${kind}`" />{{ text }} <b v-if="count !== undefined">{{ count }}</b>
        </span>
      </p>
      <button v-if="playing !== undefined" type="button" @click="emit('toggle')">{{ playing ? 'Pause' : 'Play' }}</button>
    </div>
  </div>
</template>

<style src="./traffic.css"></style>
