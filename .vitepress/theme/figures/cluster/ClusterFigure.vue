<script setup lang="ts">
/**
 * An interactive cluster of the book's Raft servers, running in the book's simulation. The reader's actions take effect
 * at the time shown, and leave the earlier part of the run unchanged. Raft's invariants are checked throughout.
 */
import { computed, onMounted, shallowRef, useTemplateRef, watch } from 'vue'
import Clock from '../Clock.vue'
import Fold from '../Fold.vue'
import Stage, { type Key } from '../Stage.vue'
import { arrangementsAt } from '../screen.ts'
import { changed, defaultActions } from './actions.ts'
import { copyClusterUrl, readUrlState } from './address.ts'
import ClusterControls from './ClusterControls.vue'
import ClusterLegend from './ClusterLegend.vue'
import ClusterPicture from './ClusterPicture.vue'
import ClusterTrack from './ClusterTrack.vue'
import { captionOf, latestOf } from './caption.ts'
import { nextCutOff } from './cut-line.ts'
import { initialFrameOf } from './initial-frame.ts'
import type { Arrangement } from './layout.ts'
import { MISTAKES } from './mistakes.ts'
import { OUTAGE, outageActions } from './outage.ts'
import { PRESETS, type Preset } from './presets.ts'
import type { Action, RunSpec, Setup } from './setups.ts'
import { useCluster } from './use-cluster.ts'
import WriteStatus from './WriteStatus.vue'
import { openWorker } from './workers.ts'
import { writesIn } from './writes.ts'

const props = defineProps<{
  /** The name of the preset to show. Without one, the figure offers all presets and shows all controls. */
  situation?: string
}>()

/** With reduced motion, the outage jumps this far ahead after an action, instead of playing. */
const OUTAGE_JUMP_MS = 1_500
const HINT =
  'Click a server to crash or restart it, or a message to drop it. Drag a line across the circle to partition the network.'

const place = useTemplateRef<HTMLElement>('place')
const opening = initialFrameOf(props.situation)
const { run, playback, scene, brokenMs, isOver, width, ...cluster } = useCluster(place, {
  opening,
  startMs: opening.stillMs,
  openWorker,
})
const { nowMs, playing } = playback
const isOutage = props.situation === OUTAGE.name
if (isOutage) playback.speed.value = 4 // the outage takes several elections to show
const chosenSituation = shallowRef<string | undefined>(opening.name)
const chosen = shallowRef('a')
const copied = shallowRef('')
const linkTrouble = shallowRef<string>()

const sentence = computed(() =>
  // The details of a violation are shown next to the picture.
  scene.value.broken === undefined ? captionOf(scene.value) : 'The run ends here: a Raft invariant is violated.',
)
const latest = computed(() => latestOf(run.latest.value.inputs, nowMs.value))
const setup = computed(() => run.latest.value.setup)
const past = computed(() => run.latest.value.inputs.filter(({ atMs }) => atMs <= nowMs.value))
const buttons = computed(() => (isOutage ? outageActions(scene.value, past.value) : defaultActions(scene.value)))
const writes = computed(() => (isOutage ? writesIn(run.drawing.value.history.notes, nowMs.value) : undefined))
const hasPreVote = computed(() => past.value.some(({ action }) => action.kind === 'stabilize'))
const cutOff = computed(() => nextCutOff(chosen.value, scene.value))
const trouble = computed(() => {
  const problem = run.trouble.value
  return problem === undefined
    ? linkTrouble.value
    : `The run stopped at ${Math.round(problem.atMs)} ms. ${problem.sentence}`
})

const arrangements = computed<readonly Arrangement[]>(() => (isOutage ? ['narrow'] : arrangementsAt(width.value)))

// The full run is recorded only once the reader interacts with the figure.
watch([nowMs, playing], () => run.wake())
watch(
  () => setup.value.servers,
  () => {
    if (!scene.value.servers.some(({ id }) => id === chosen.value)) chosen.value = 'a'
  },
)

/** Records a run, and shows it at `atMs`. */
function show(spec: RunSpec, atMs: number): void {
  linkTrouble.value = undefined
  copied.value = ''
  run.record(spec)
  playback.scrub(atMs)
}

function begin(situation: Preset): void {
  chosenSituation.value = situation.name
  show(situation, 0)
  playback.play()
}

function act(action: Action, atMs?: number): void {
  if (isOver.value) return
  copied.value = ''
  chosenSituation.value = undefined
  cluster.act(action, atMs)
}
/** Performs an action and starts playback, so that the reader sees its effect. */
function actAndPlay(action: Action): void {
  act(action)
  if (!cluster.reducedMotion.value) playback.play()
  else if (isOutage) playback.scrub(nowMs.value + OUTAGE_JUMP_MS)
}
function lose(flight?: number): void {
  const loss = cluster.lossOf(flight)
  if (loss !== undefined) act(loss.action, loss.atMs)
}

function change(next: Setup): void {
  chosenSituation.value = undefined
  const { inputs } = run.latest.value
  show(changed({ setup: next, inputs }), nowMs.value)
}

function mistake(id: string | undefined): void {
  chosenSituation.value = undefined
  const found = MISTAKES.find((each) => each.id === id)
  if (found !== undefined) return begin(found.situation)
  show({ setup: { ...setup.value, mistake: id }, inputs: run.latest.value.inputs }, nowMs.value)
}

/** Returns to the figure's preset or, if it has none, reruns the current setup without inputs. */
function restart(): void {
  if (props.situation === undefined) return show({ setup: setup.value, inputs: [] }, 0)
  chosenSituation.value = opening.name
  show(opening, isOutage ? opening.stillMs : 0)
}

function toggle(server: string): void {
  const isDown = scene.value.servers.find(({ id }) => id === server)?.condition === 'down'
  chosen.value = server
  act({ kind: isDown ? 'restart' : 'crash', server })
}
function command(): void {
  const server = scene.value.servers.find(({ id }) => id === chosen.value)
  const isLeader = server?.condition === 'up' && server.role === 'leader'
  act(isLeader ? { kind: 'command', server: chosen.value } : { kind: 'command' })
}
const campaign = () => act({ kind: 'campaign', server: chosen.value })
const part = (servers: readonly string[]) => act({ kind: 'partition', servers })
const repair = () => act({ kind: 'repair' })

function pick(id: string): void {
  chosen.value = id
}
function choose(by: 1 | -1): void {
  const ids = scene.value.servers.map(({ id }) => id)
  pick(ids.at((ids.indexOf(chosen.value) + by) % ids.length) ?? chosen.value)
  place.value?.querySelector<SVGElement>(`[data-server="${chosen.value}"]`)?.focus({ preventScroll: true })
}

async function copy(): Promise<void> {
  copied.value = await copyClusterUrl(run.latest.value, nowMs.value, place.value)
}

const keys: readonly Key[] = [
  { key: ' ', name: 'Space', does: 'play or pause', press: playback.toggle },
  { key: 'ArrowLeft', name: '←', does: 'step back', press: () => playback.step(-1) },
  { key: 'ArrowRight', name: '→', does: 'step forward', press: () => playback.step(1) },
  { key: 'ArrowUp', name: '↑', does: 'select the previous server', press: () => choose(-1) },
  { key: 'ArrowDown', name: '↓', does: 'select the next server', press: () => choose(1) },
  { key: 'x', name: 'X', does: 'crash or restart the selected server', press: () => toggle(chosen.value) },
  { key: 't', name: 'T', does: 'make it time out and start an election', press: campaign },
  {
    key: 'c',
    name: 'C',
    does: 'send a command to the leader (the selected one, if there are several)',
    press: command,
  },
  { key: 'l', name: 'L', does: 'drop the message that is closest to arriving', press: lose },
  {
    key: 'p',
    name: 'P',
    does: 'cut it off; press again to add a neighbour to its side',
    press: () => part(cutOff.value),
  },
  { key: 'n', name: 'N', does: 'heal the partition', press: repair },
  { key: 'r', name: 'R', does: 'start over and discard your actions', press: restart },
]

onMounted(() => {
  const found = readUrlState()
  if (found === undefined) return
  if (!found.ok) {
    linkTrouble.value = found.sentence
    return
  }
  chosenSituation.value = undefined
  show(found.saved, found.saved.atMs)
  place.value?.closest('figure')?.scrollIntoView({ block: 'nearest' })
})
</script>

<template>
  <Stage
    :class="{ 'cluster-full': situation === undefined }"
    :title="situation === undefined ? 'A cluster of Raft servers' : opening.label"
    :sentence="sentence" :moving="playing" :keys="keys" :trouble="trouble"
    @pointerenter="run.wake" @focusin="run.wake"
  >
    <template v-if="situation === undefined" #situations>
      <div class="figure-situations" role="group" aria-label="Scenarios">
        <button
          v-for="each in PRESETS" :key="each.name" type="button"
          :aria-pressed="each.name === chosenSituation" @click="begin(each)"
        >{{ each.label }}</button>
      </div>
    </template>
    <div ref="place" class="cluster-place" :class="{ 'is-outage': isOutage }">
      <ClusterPicture
        v-for="arrangement in arrangements" :key="arrangement" :scene="scene" :arrangement="arrangement" :name="sentence"
        live :chosen="chosen" @press="toggle" @choose="pick" @part="part" @lose="lose"
      />
      <div class="cluster-aside" :class="{ 'is-broken': scene.broken }">
        <div v-if="scene.broken" class="cluster-broken" role="alert">
          <strong>Violated: {{ scene.broken.rule }}</strong> {{ scene.broken.seen }}
        </div>
        <WriteStatus v-else-if="writes" :writes="writes" :is-cut="scene.cuts.length > 0" :has-pre-vote="hasPreVote" />
        <ClusterLegend :servers="scene.servers" />
      </div>
    </div>
    <template #controls>
      <div v-if="situation !== undefined" class="figure-actions cluster-few">
        <button v-for="(button, at) in buttons" :key="at" type="button" :class="{ 'is-cause': button.isCause }" :disabled="isOver || !button.action" @click="button.action && actAndPlay(button.action)">{{ button.text }}</button>
      </div>
      <Clock :playback="playback" in-ms @restart="restart">
        <ClusterTrack :leader-terms="run.drawing.value.leaderTerms.all" :inputs="run.latest.value.inputs" :writes="writes" :now-ms="nowMs" :broken-ms="brokenMs" />
      </Clock>
      <p class="cluster-latest">{{ latest }}</p>
      <p v-if="situation !== undefined" class="figure-hint cluster-hint">{{ HINT }}</p>
      <Fold :always="situation !== undefined">
        <ClusterLegend :servers="scene.servers" class="is-folded" />
        <ClusterControls
          :servers="scene.servers" :setup="setup" :chosen="chosen" :cut-off="cutOff" :is-cut="scene.cuts.length > 0" :over="isOver" :copied="copied"
          @choose="pick" @toggle="toggle(chosen)" @campaign="campaign" @command="command" @cut="part(cutOff)" @repair="repair"
          @setup="change" @mistake="mistake" @copy="copy"
        />
        <p class="figure-hint"><span :class="{ 'cluster-hint-again': situation }">{{ HINT }}</span> Your actions take effect at the time shown, and replace any later actions.</p>
      </Fold>
    </template>
  </Stage>
</template>

<style src="./controls.css"></style>
