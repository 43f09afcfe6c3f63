<script setup lang="ts">
/** Why a check failed. The broken rule and the result come first, because a pinned panel shows only its first lines. */
import { withBase } from 'vitepress'
import { computed, useTemplateRef } from 'vue'
import { type CheckReport, type Failure, rerunFlags } from '#minikv-checks/report'
import { pageUrl } from '../book.ts'
import Harm from '../playground/Harm.vue'
import { useReplayLink } from '../replay/link.ts'
import PlaceLinks from './PlaceLinks.vue'
import PrintedOutput from './PrintedOutput.vue'
import { blocksOf } from './report-blocks.ts'
import { linkToStep } from './use-minikv.ts'

const { check, failure } = defineProps<{
  readonly step: string
  readonly check: CheckReport
  readonly failure: Failure
  /** The line to look at, such as `election.ts:12`. */
  readonly place: string | undefined
}>()
const emit = defineEmits<(event: 'watch', replayFile: string) => void>()

const root = useTemplateRef<HTMLElement>('root')
const linkTo = useReplayLink()
const replay = computed(() => /([^\\/]+)\.jsonl$/.exec(failure.replayFile ?? '')?.[1])
const rerun = computed(() => `npm run minikv check ${check.checkpoint ?? check.step} -- ${rerunFlags(failure)}`)

/** The function and its file, with the line that makes the file a link. */
const subject = computed(() => {
  const { violation, place: at } = failure
  return at && violation?.subject.endsWith(at.file) ? `${violation.subject}:${at.line}` : (violation?.subject ?? '')
})

const facts = computed(() => {
  const { input, actual, expected } = failure.violation ?? {}
  return Object.entries({ Input: input, Actual: actual, Expected: expected }).filter(([, text]) => text)
})

/** The text that the violation doesn't cover. A result of an earlier release has its finding only as text. */
const blocks = computed(() => {
  const { text, finding = '', violation } = failure
  return [...blocksOf(violation ? '' : finding), ...blocksOf(text.replace(finding, ''))]
})

function scrollToPart(selector: string): void {
  root.value?.querySelector(selector)?.scrollIntoView({ block: 'nearest' })
}
</script>

<template>
  <div ref="root" class="checks-failed minikv-failure">
    <dl v-if="failure.violation" class="minikv-report minikv-violation">
      <dt>Code</dt>
      <dd class="minikv-subject">
        <span><PlaceLinks :text="subject" /></span>
        <button v-if="failure.harm" type="button" class="checks-link" @click="scrollToPart('.minikv-harm')">What a client saw</button>
        <button v-if="check.output" type="button" class="checks-link" @click="scrollToPart('.minikv-output')">Your output</button>
      </dd>
      <dt>Rule</dt>
      <dd class="minikv-rule"><component :is="index % 2 === 1 ? 'code' : 'span'" v-for="(piece, index) in failure.violation.rule.split('`')" :key="index">{{ piece }}</component></dd>
      <template v-for="[name, text] in facts" :key="name">
        <dt>{{ name }}</dt>
        <dd><PlaceLinks :text="text ?? ''" /></dd>
      </template>
      <dt>Why</dt>
      <dd>{{ failure.violation.reason }} <a :href="withBase(failure.violation.lesson)">Read about this rule</a></dd>
    </dl>
    <p v-else class="minikv-rule">{{ check.name }}</p>
    <p class="checks-actions">
      <code v-if="place && !subject.includes(place)"><PlaceLinks :text="place" /></code>
      <a v-if="failure.task && failure.task.checkpoint !== step" :href="linkToStep(failure.task.checkpoint)">The task of {{ failure.task.checkpoint }}</a>
      <button v-if="replay && failure.canPlay" type="button" class="checks-link" @click="emit('watch', `${replay}.jsonl`)">Watch it in the playground</button>
      <a v-if="replay" v-bind="linkTo(replay)">Step through this run</a>
    </p>
    <Harm v-if="failure.harm" :harm="failure.harm" @watch="emit('watch', $event)" />
    <PrintedOutput v-if="failure.violation" :checks="[check]" />
    <p v-if="failure.violation">The failed check: {{ check.name }}</p>
    <div v-if="blocks.length > 0" class="minikv-report">
      <template v-for="({ kind, text }, index) in blocks" :key="index">
        <pre v-if="kind === 'table'" tabindex="0"><PlaceLinks :text="text" /></pre>
        <p v-else-if="kind === 'lesson'"><a :href="withBase(text)">Read about this rule</a></p>
        <p v-else><PlaceLinks :text="text" /></p>
      </template>
    </div>
    <PrintedOutput v-if="!failure.violation" :checks="[check]" />
    <p><a :href="`${withBase(pageUrl('/debugging'))}#minikv`">How to debug it</a>.<template v-if="failure.filter"> To run only this check: <code>{{ rerun }}</code></template></p>
  </div>
</template>
