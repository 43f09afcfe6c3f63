<script setup lang="ts">
/**
 * The report of one run: a link to the replay if a simulation violated an invariant, the failures, the parts that are
 * not written yet, and the checks that pass.
 */

import { computed } from 'vue'
import { type CheckReport, isUnwritten } from '../../../chapters/commands/exercise-runner/report.ts'
import { useReplayLink } from '../replay/link.ts'
import CheckOutput from './CheckOutput.vue'
import FailedCheck from './FailedCheck.vue'
import FailureText from './FailureText.vue'
import { replayOf } from './replay-of.ts'

const { report } = defineProps<{ readonly report: CheckReport }>()

/** The number of failures that are listed without unfolding. The first ones are the most useful. */
const listedMax = 6

const failed = computed(() => report.checks.filter(({ state, failure }) => state === 'failed' && !isUnwritten(failure)))
const listed = computed(() => failed.value.slice(0, listedMax))
const folded = computed(() => failed.value.slice(listedMax))
const others = computed(() => report.checks.filter((check) => check.state !== 'failed'))
/** The console output that is not shown with a failed check. */
const otherOutput = computed(() =>
  report.printed.filter(({ check }) => !failed.value.some(({ name }) => name === check)),
)
const linkTo = useReplayLink()
const replay = computed(() => failed.value.map(({ failure }) => replayOf(failure)).find((each) => each !== undefined))

/** The unwritten parts, each with its location and the number of checks that need it. */
const unwritten = computed(() => {
  const failures = report.checks.flatMap(({ failure = '' }) => (isUnwritten(failure) ? [failure] : []))
  return [...new Set(failures)].sort().map((failure) => {
    const [said = '', place = ''] = failure.split('\n')
    const [part = '', what = ''] = said.split(' is not written yet: ')
    return {
      part,
      what,
      place: place.replace(/^\s*at /, ''),
      waiting: failures.filter((each) => each === failure).length,
    }
  })
})
/** An aborted run has no results for the remaining checks, and does not know which files ran. */
const wasAborted = computed(() => report.hung === true || report.crashed === true)
const othersTitle = computed(() => {
  const checks = `${others.value.length} ${others.value.length === 1 ? 'check' : 'checks'}`
  if (wasAborted.value) return `${checks} passed before the run stopped`
  return others.value.length === 1 ? `${checks} passes` : `${checks} pass`
})
</script>

<template>
  <a v-if="replay" class="checks-replay" v-bind="linkTo(replay.run)">
    <span class="label">Your cluster violated an invariant</span>
    <strong>{{ replay.rule }}</strong>
    <span>{{ replay.seen }}</span>
    <span class="checks-replay-on">Replay this run</span>
  </a>
  <pre v-if="report.problem" class="checks-problem" tabindex="0"><FailureText :message="report.problem" /></pre>
  <ul v-if="failed.length > 0" class="checks-failed">
    <li v-for="(check, index) in listed" :key="check.name"><FailedCheck :check="check" :report="report" :open="index === 0" /></li>
  </ul>
  <details v-if="folded.length > 0" class="checks-more fold">
    <summary>and {{ folded.length }} more {{ folded.length === 1 ? 'fails' : 'fail' }}</summary>
    <ul class="checks-failed">
      <li v-for="check in folded" :key="check.name"><FailedCheck :check="check" :report="report" :open="false" /></li>
    </ul>
  </details>
  <ul v-if="unwritten.length > 0" class="checks-unwritten" aria-label="Left to write">
    <li v-for="{ part, what, place, waiting } in unwritten" :key="part + what">
      <strong>{{ part }}</strong>
      <span>{{ what }}</span>
      <small><FailureText :message="place" /><template v-if="place">, </template>{{ waiting }} {{ waiting === 1 ? 'check needs' : 'checks need' }} it</small>
    </li>
  </ul>
  <details v-if="others.length > 0" class="checks-passed fold">
    <summary>{{ othersTitle }}</summary>
    <ul>
      <li v-for="check in others" :key="check.name" :class="check.state">{{ check.name }}</li>
    </ul>
  </details>
  <details v-if="otherOutput.length > 0" class="checks-printed fold">
    <summary>{{ otherOutput.length < report.printed.length ? 'Other console output' : 'Console output' }}</summary>
    <CheckOutput v-for="output in otherOutput" :key="output.check ?? ''" :output="output" :title="output.check ?? 'Outside the checks'" />
  </details>
  <p class="checks-tested">
    <template v-if="report.tested.length > 0">Tested: {{ report.tested.join(', ') }}. All other modules came from the reference solution.</template>
    <template v-else-if="wasAborted">The other checks did not run.</template>
    <template v-else>None of your files ran.</template>
    {{ (report.durationMs / 1000).toFixed(2) }} s
  </p>
</template>
