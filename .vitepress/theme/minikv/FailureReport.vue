<script setup lang="ts">
/** Why a check failed: what went wrong, one example, and why it matters. The whole rule and any other run are folded. */
import { withBase } from 'vitepress'
import { computed, useTemplateRef } from 'vue'
import { type CheckReport, type Failure, rerunFlags } from '#minikv-checks/report'
import { pageUrl } from '../book.ts'
import { useReplayLink } from '../replay/link.ts'
import { runNameOf } from './best-view.ts'
import LogCells from './LogCells.vue'
import PlaceLinks from './PlaceLinks.vue'
import PrintedOutput from './PrintedOutput.vue'
import ReportText from './ReportText.vue'
import { linkToStep, useMinikv } from './use-minikv.ts'
import WatchButton from './WatchButton.vue'

const { step, check, failure } = defineProps<{
  readonly step: string
  readonly check: CheckReport
  readonly failure: Failure
  /** The line to look at, such as `election.ts:12`. */
  readonly place: string | undefined
}>()
const emit = defineEmits<(event: 'watch', replayFile: string) => void>()

const root = useTemplateRef<HTMLElement>('root')
const { state } = useMinikv()
const isUntouched = computed(
  () => state.value?.core?.tasks.find(({ file }) => file === failure.task?.file)?.isUntouched,
)
const linkTo = useReplayLink()
const replay = computed(() => runNameOf(failure.replayFile))
const otherTask = computed(() => (failure.task?.checkpoint === step ? undefined : failure.task?.checkpoint))
const rerun = computed(() => `npm run minikv check ${check.checkpoint ?? check.step} -- ${rerunFlags(failure)}`)

/** The function and its file, with the line that makes the file a link. */
const subject = computed(() => {
  const { violation, place: at } = failure
  return at && violation?.subject.endsWith(at.file) ? `${violation.subject}:${at.line}` : (violation?.subject ?? '')
})

/** The text that the violation doesn't cover. */
const rest = computed(() => (failure.violation ? failure.text.replace(failure.finding ?? '', '') : ''))

function showOutput(): void {
  root.value?.querySelector('.minikv-output')?.scrollIntoView({ block: 'nearest' })
}
</script>

<template>
  <div ref="root" class="checks-failed minikv-failure">
    <div v-if="failure.violation" class="minikv-report minikv-violation">
      <p class="minikv-summary"><strong>{{ failure.violation.summary ?? failure.violation.rule.replaceAll('`', '') }}</strong></p>
      <dl>
        <dt>Code</dt>
        <dd><PlaceLinks :text="subject" /><template v-if="otherTask">, from <a :href="linkToStep(otherTask)">task {{ otherTask }}</a></template><template v-else-if="isUntouched">, which you haven’t changed for this task yet</template></dd>
        <template v-if="failure.violation.input">
          <dt>Input</dt>
          <dd><PlaceLinks :text="failure.violation.input" /></dd>
        </template>
        <template v-if="failure.violation.logs">
          <dt>Logs</dt>
          <dd><LogCells :logs="failure.violation.logs" /></dd>
        </template>
        <dt>Actual</dt>
        <dd><PlaceLinks :text="failure.violation.actual" /></dd>
        <dt>Expected</dt>
        <dd><PlaceLinks :text="failure.violation.expected" /></dd>
        <dt>Why</dt>
        <dd>{{ failure.violation.reason }} <a :href="withBase(failure.violation.lesson)">Read about this rule</a></dd>
      </dl>
    </div>
    <div class="checks-actions">
      <WatchButton :failure="failure" @watch="emit('watch', $event)" />
      <button v-if="check.output" type="button" class="checks-link" @click="showOutput">Your output</button>
      <code v-if="place && !subject.includes(place)"><PlaceLinks :text="place" /></code>
      <a v-if="otherTask && !failure.violation" :href="linkToStep(otherTask)">The task of {{ otherTask }}</a>
    </div>
    <ReportText v-if="!failure.violation" :report="failure.text" />
    <p v-if="failure.harm" class="minikv-harm">{{ failure.harm.text }}</p>
    <PrintedOutput :checks="[check]" />
    <details class="fold minikv-details">
      <summary>Details</summary>
      <p>The failed check: {{ check.name }}</p>
      <ReportText v-if="rest" :report="rest" />
      <p class="checks-actions">
        <a v-if="replay" v-bind="linkTo(replay)">Step through the check’s run</a>
        <button v-if="replay && failure.canPlay && failure.harm?.replayFile" type="button" class="checks-link" @click="emit('watch', `${replay}.jsonl`)">Watch the check’s run</button>
        <a :href="`${withBase(pageUrl('/debugging'))}#minikv`">How to debug it</a>
      </p>
      <p v-if="failure.filter">To run only this check: <code>{{ rerun }}</code></p>
      <slot></slot>
    </details>
  </div>
</template>
