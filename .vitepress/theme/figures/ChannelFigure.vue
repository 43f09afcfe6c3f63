<script setup lang="ts">
/**
 * Producers and consumers connected by the book's `#message-passing/channel`, running on a `VirtualClock` and recorded
 * ahead in a worker. Every change takes effect at the time shown, except a change of capacity, which reruns the whole
 * minute.
 */
import { computed, onMounted, shallowRef, watch } from 'vue'
import Clock from './Clock.vue'
import ChannelChart from './channel/ChannelChart.vue'
import ChannelControls from './channel/ChannelControls.vue'
import ChannelPicture from './channel/ChannelPicture.vue'
import { captionAt } from './channel/caption.ts'
import { RUN_MS } from './channel/events.ts'
import { layoutOf } from './channel/layout.ts'
import { pictureAt, TRAVEL_MS } from './channel/picture.ts'
import { conditionsAt, FIRST_PRESET, MAILBOX, OPENING_MS, PRESETS, type Preset } from './channel/presets.ts'
import { useRun } from './channel/run.ts'
import Fold from './Fold.vue'
import { usePlayback } from './playback.ts'
import Stage, { type Key } from './Stage.vue'
import { arrangementsAt, useScreen } from './screen.ts'

const props = defineProps<{
  /** Shows only what minikv's channel has: one consumer, a capacity of at least 1, and no closing or cancelling. */
  mailbox?: boolean
  /** Starts playing when first visible, unless the reader prefers reduced motion. */
  autoplay?: boolean
}>()

const chosen = shallowRef(props.mailbox ? MAILBOX : FIRST_PRESET)
const run = useRun(chosen.value, () => playback.nowMs.value)
const place = shallowRef<HTMLElement | null>(null)
const { onScreen, width, reducedMotion } = useScreen(place)
const travelMs = computed(() => (reducedMotion.value ? 0 : TRAVEL_MS))

const playback = usePlayback({
  startMs: OPENING_MS,
  endMs: RUN_MS,
  reachedMs: () => run.reachedMs.value,
  marksMs: () => run.history.value.totals.changes.slice(1).map(({ atMs }) => atMs + travelMs.value),
  onScreen,
  reducedMotion,
})
const { nowMs, playing } = playback

const totals = computed(() => run.history.value.totals.at(nowMs.value))
const conditions = computed(() => ({
  ...conditionsAt(run.setup.value, run.inputs.value, nowMs.value),
  capacity: run.setup.value.capacity,
}))
const sentence = computed(() => captionAt(totals.value, run.capacity.value))
const trouble = computed(() => {
  const problem = run.problem.value
  return problem && `The run stopped at ${(problem.atMs / 1_000).toFixed(1)} s. ${problem.sentence}`
})

const pictures = computed(() =>
  arrangementsAt(width.value).map((arrangement) => {
    const layout = layoutOf(arrangement, run.capacity.value)
    return { arrangement, picture: pictureAt(run.history.value, nowMs.value, layout, travelMs.value) }
  }),
)

const counters = computed(() => [
  { name: 'sent', value: totals.value.sent },
  { name: 'in the buffer', value: totals.value.buffered, swatch: 'buffered' },
  { name: 'received', value: totals.value.received },
  { name: 'senders waiting', value: totals.value.sendersWaiting, swatch: 'senders' },
  { name: 'receivers waiting', value: totals.value.receiversWaiting, swatch: 'receivers' },
])

function begin(situation: Preset): void {
  chosen.value = situation
  run.begin(situation.setup)
  playback.scrub(0)
  playback.play()
}

/** Reruns the same setup without the reader's actions. */
function restart(): void {
  run.begin(run.setup.value)
  playback.scrub(0)
}

function cancelSend(producer: number): void {
  if (run.history.value.producers[producer]?.at(nowMs.value).is === 'waiting')
    run.act({ kind: 'cancel-send', producer })
}
function cancelReceive(consumer: number): void {
  if (run.history.value.consumers[consumer]?.at(nowMs.value).is === 'waiting')
    run.act({ kind: 'cancel-receive', consumer })
}
/** Cancels the first waiting send, or otherwise the first waiting receive. */
function cancelFirst(): void {
  const picture = pictures.value[0]?.picture
  const sender = picture?.messages.find((message) => message.waits)
  const receiver = run.history.value.consumers.findIndex((track) => {
    const state = track.at(nowMs.value)
    return state.is === 'waiting' && state.position === 0
  })
  if (sender !== undefined) cancelSend(sender.producer)
  else if (receiver >= 0) cancelReceive(receiver)
}
function close(): void {
  if (!totals.value.closed) run.act({ kind: 'close' })
}

const playbackKeys: readonly Key[] = [
  { key: ' ', name: 'Space', does: 'play or pause', press: playback.toggle },
  { key: 'ArrowLeft', name: '←', does: 'step back', press: () => playback.step(-1) },
  { key: 'ArrowRight', name: '→', does: 'step forward', press: () => playback.step(1) },
  { key: 'r', name: 'R', does: 'start over', press: restart },
]
const channelKeys: readonly Key[] = [
  { key: 'x', name: 'X', does: 'cancel the first waiting send or receive', press: cancelFirst },
  { key: 'c', name: 'C', does: 'close the channel', press: close },
]
const keys = props.mailbox ? playbackKeys : [...playbackKeys, ...channelKeys]

onMounted(() => {
  let seen = false
  watch(onScreen, (isOn) => {
    if (!isOn) return run.stopWorker()
    if (run.reachedMs.value < RUN_MS && run.problem.value === undefined) run.record()
    if (!seen && props.autoplay && !reducedMotion.value) playback.play()
    seen = true
  })
})
</script>

<template>
  <Stage :title="`A channel between producers and ${mailbox ? 'one consumer' : 'consumers'}`" :sentence="sentence" :moving="playing" :keys="keys" :trouble="trouble">
    <template v-if="!mailbox" #situations>
      <div class="figure-situations" role="group" aria-label="Scenarios">
        <button
          v-for="situation in PRESETS" :key="situation.name" type="button"
          :aria-pressed="situation.name === chosen.name" @click="begin(situation)"
        >{{ situation.label }}</button>
      </div>
    </template>
    <div ref="place" class="channel-place" :inert="mailbox">
      <ChannelPicture
        v-for="{ arrangement, picture } in pictures" :key="arrangement" :arrangement="arrangement" :picture="picture"
        :totals="totals" :capacity="run.capacity.value" :sentence="sentence"
        @cancel-send="cancelSend" @cancel-receive="cancelReceive"
      />
    </div>
    <template #controls>
      <Clock :playback="playback" @restart="restart">
        <ChannelChart :history="run.history.value" :reached-ms="run.reachedMs.value" :now-ms="nowMs" />
      </Clock>
      <Fold>
      <dl class="figure-counters">
        <div v-for="counter in counters" :key="counter.name">
          <dt><i v-if="counter.swatch" :class="`is-${counter.swatch}`" />{{ counter.name }}</dt>
          <dd>{{ counter.value }}</dd>
        </div>
      </dl>
      <ChannelControls :conditions="conditions" :closed="totals.closed" :mailbox="mailbox" @act="run.act" @capacity="run.tryCapacity" />
      <p class="figure-hint"><template v-if="!mailbox">Click a waiting task to cancel its wait. </template>Changing the capacity reruns the minute.</p>
      </Fold>
    </template>
  </Stage>
</template>

<style src="./channel/channel.css"></style>
