<script setup lang="ts">
/** The editor for the reader's rule, the verdicts of the checks, and a replay of the cluster that ran the rule. */
import { computed, nextTick, onBeforeUnmount, onMounted, shallowRef, useTemplateRef } from 'vue'
import StateDot from '../../components/StateDot.vue'
import { Recorder } from '../recorder.ts'
import Stage, { type Key } from '../Stage.vue'
import OfficePicture from './OfficePicture.vue'
import RuleEditor from './RuleEditor.vue'
import { STARTER } from './rule.ts'
import { recallChecked, rememberChecked, useRuleText } from './rule-text.ts'
import { CHECKS, CHECKS_MS, inputsOf, type Verdict } from './scenarios.ts'
import { explainFailure, useOffice } from './use-office.ts'
import { captionOf } from './view.ts'

/** The check that is replayed if all pass: the failure of the opening figure. */
const OPENING_CHECK = 1

const text = useRuleText()
const { place, view, trouble, playback, play, clear } = useOffice({ text: STARTER, servers: 5 })
const { playing } = playback
const controls = useTemplateRef<HTMLElement>('controls')
/** The text that the verdicts are about. */
const checkedText = shallowRef<string>()
const verdicts = shallowRef<readonly Verdict[]>([])
const failure = shallowRef<string>()
const chosen = shallowRef<Verdict>()
/** Whether the reader started the run. A run that restores earlier results must not scroll the page. */
let isRequested = false

const open = () => new Worker(new URL('./check-rule.worker.ts', import.meta.url), { type: 'module' })
const recorder = new Recorder<string, never, Verdict>(open, (chunk) => {
  if (chunk.trouble !== undefined) failure.value = explainFailure(chunk.trouble)
  else verdicts.value = [...verdicts.value, ...chunk.events]
  if (verdicts.value.length < CHECKS.length || chosen.value !== undefined) return
  replay(verdicts.value.find(({ isPassed }) => !isPassed) ?? verdicts.value[OPENING_CHECK])
  if (!isRequested || checkedText.value === undefined) return
  rememberChecked(checkedText.value)
  void nextTick(revealResults)
})
onMounted(() => {
  const earlier = recallChecked()
  if (earlier !== undefined) check(earlier)
})
onBeforeUnmount(() => recorder.close())

const summary = computed(() => {
  if (checkedText.value === undefined) return ''
  if (checkedText.value !== text.value) return 'Your code has changed. Run it again.'
  if (failure.value !== undefined) return ''
  if (verdicts.value.length < CHECKS.length) return 'Running…'
  const failed = verdicts.value.filter(({ isPassed }) => !isPassed).length
  return failed === 0
    ? 'Your rule passes every check. Now try to break it, below.'
    : `Your rule fails ${failed} of ${CHECKS.length} checks.`
})
const sentence = computed(() =>
  chosen.value === undefined ? 'When you run your code, these servers replay a check with it.' : captionOf(view.value),
)
/** The verdict says what the replay shows, so the replay's captions would only talk over it. */
const spoken = computed(() => {
  if (chosen.value === undefined) return [summary.value]
  const { scenario, sentence: reason, calls } = chosen.value
  return [summary.value, [`${scenario.title}.`, reason, ...calls.map((call) => `${call}.`)].join(' ')]
})

/** Scrolls to the replay's caption, but keeps the summary in view. A phone has no room for both. */
function revealResults(): void {
  controls.value?.closest('figure')?.querySelector('.figure-sentence')?.scrollIntoView({ block: 'nearest' })
  controls.value?.scrollIntoView({ block: 'nearest' })
}

function run(): void {
  isRequested = true
  check(text.value)
}

function check(rule: string): void {
  checkedText.value = rule
  verdicts.value = []
  failure.value = undefined
  chosen.value = undefined
  clear()
  recorder.close() // the previous text may still be looping
  recorder.record(rule, [], CHECKS_MS)
}

function replay(verdict: Verdict | undefined): void {
  if (verdict === undefined || checkedText.value === undefined) return
  chosen.value = verdict
  const { scenario, endMs } = verdict
  play({ setup: { text: checkedText.value, servers: scenario.servers }, inputs: inputsOf(scenario), endMs })
}

function toggle(): void {
  if (chosen.value !== undefined && playback.nowMs.value < playback.endMs) playback.toggle()
  else replay(chosen.value)
}

function stateOf(verdict: Verdict | undefined): 'passed' | 'failed' | 'running' | undefined {
  if (verdict !== undefined) return verdict.isPassed ? 'passed' : 'failed'
  return checkedText.value !== undefined && failure.value === undefined ? 'running' : undefined
}

const keys: readonly Key[] = [
  { key: 'r', name: 'R', does: 'run your code (in the editor, Ctrl+Enter or ⌘+Enter)', press: run },
  { key: ' ', name: 'Space', does: 'pause or continue the replay', press: toggle },
]
</script>

<template>
  <Stage class="office-rule" title="The servers run your rule" :sentence="sentence" :spoken="spoken" :moving="playing" :toggle="chosen && toggle" :keys="keys" :trouble="trouble">
    <template #situations>
      <div class="office-work">
        <RuleEditor v-model="text" @run="run" />
        <div ref="controls" class="figure-actions office-run">
          <button type="button" class="office-main is-primary" @click="run">Run my code</button>
          <strong>{{ summary }}</strong>
          <button type="button" @click="text = STARTER">Reset</button>
        </div>
        <p v-if="failure" class="figure-trouble office-failure" role="alert">{{ failure }}</p>
        <div class="office-checks" role="group" aria-label="Checks. Choose one to replay it">
          <button
            v-for="({ name }, index) in CHECKS" :key="name" type="button" :disabled="!verdicts[index]"
            :aria-pressed="chosen !== undefined && chosen === verdicts[index]" @click="replay(verdicts[index])"
          ><StateDot :state="stateOf(verdicts[index])" />{{ name }}</button>
        </div>
        <div v-if="chosen" class="office-verdict" :class="`is-${stateOf(chosen)}`">
          <p><strong>{{ chosen.scenario.title }}.</strong> {{ chosen.sentence }}</p>
          <p v-for="call in chosen.calls" :key="call"><code>{{ call }}</code></p>
        </div>
      </div>
    </template>
    <div ref="place"><OfficePicture :view="view" shows-calls /></div>
  </Stage>
</template>
