<script setup lang="ts">
/** The checks of a step of minikv. Under `npm start` it shows their latest results, and elsewhere only the command. */
import { withBase } from 'vitepress'
import { computed, onBeforeUnmount, onMounted, ref, shallowRef, useTemplateRef } from 'vue'
import { isCheckOf, rerunFlags } from '#minikv-checks/report'
import { type MinikvState, minikvAddress, minikvEvents } from '../../dev-server/minikv-state.ts'
import { pageUrl } from '../book.ts'
import { useLive } from '../live.ts'
import MinikvPlayground from '../playground/MinikvPlayground.vue'
import { useOpenedCheck } from '../playground/use-opened-check.ts'
import { useReplayLink } from '../replay/link.ts'

const { step } = defineProps<{ readonly step: string }>()

const TYPE_ERRORS_MAX = 3

const { served } = useLive()
const linkTo = useReplayLink()
const latest = shallowRef<MinikvState>()
const warning = ref('')
const { opened, open } = useOpenedCheck(useTemplateRef<HTMLElement>('panel'))

function receive(state: MinikvState): void {
  latest.value = state
}
onMounted(() => {
  import.meta.hot?.on(minikvEvents.state, receive)
  import.meta.hot?.send(minikvEvents.ask)
})
onBeforeUnmount(() => import.meta.hot?.off(minikvEvents.state, receive))

const result = computed(() => latest.value?.results[step])
const isRunning = computed(() => latest.value?.running === step)
const failed = computed(() => result.value?.checks.find(({ state }) => state === 'failed'))
const own = computed(() => result.value?.checks.filter((check) => isCheckOf(check, step)) ?? [])
const others = computed(() => own.value.filter(({ state }) => state !== 'failed'))
const passedCount = computed(() => own.value.filter(({ state }) => state === 'passed').length)
const replay = computed(() => /([^\\/]+)\.jsonl$/.exec(failed.value?.failure?.replayFile ?? '')?.[1])

const rerun = computed(() => {
  const { checkpoint, step: id, failure } = failed.value ?? {}
  return failure?.filter && `npm run minikv check ${checkpoint ?? id} -- ${rerunFlags(failure)}`
})

const state = computed(() => {
  if (isRunning.value) return 'running'
  if (!result.value?.isCurrent) return 'fresh'
  return failed.value ? 'failed' : 'passed'
})

const summary = computed(() => {
  if (isRunning.value) return 'Running'
  if (result.value === undefined) return 'Not checked yet'
  if (!result.value.isCurrent) return `${failed.value ? 'Failed' : 'Passed'} before your last change`
  if (result.value.isUnfinished) return `The checks of step ${step} pass; the earlier steps follow`
  if (failed.value === undefined) return `Step ${step} passes`
  const id = failed.value.checkpoint ?? failed.value.step
  return isCheckOf(failed.value, step) ? `Step ${id} fails` : `Step ${id}, an earlier step, fails`
})

async function run(): Promise<void> {
  if (isRunning.value) return
  warning.value = ''
  try {
    warning.value = await (await fetch(minikvAddress + step, { method: 'POST' })).text()
  } catch {
    warning.value = 'The checks could not be run: check that npm start is still running.'
    latest.value = { results: latest.value?.results ?? {}, running: undefined }
  }
}
</script>

<template>
  <div v-if="served" ref="panel" class="your-turn" :data-step="step">
    <section class="checks minikv-checks" :class="state" :aria-label="`Checks for step ${step}`">
      <header>
        <span class="checks-mark" aria-hidden="true"></span>
        <strong role="status">{{ summary }}</strong>
        <code class="checks-command">npm run minikv check {{ step }}</code>
        <button type="button" class="checks-link" :aria-disabled="isRunning" @click="run">Run the checks</button>
      </header>
      <p v-if="result === undefined">Write your code in <code>chapters/minikv/</code>, in your own editor. While <code>npm run minikv</code> runs in a terminal, it checks every save, and the results appear here too.</p>
      <p v-for="{ file, line, column, message } in result?.typeErrors?.slice(0, TYPE_ERRORS_MAX)" :key="`${file}:${line}:${column}`" class="checks-warning">Type error at <code>{{ file }}:{{ line }}</code>: {{ message }}</p>
      <div v-if="failed" class="checks-failed">
        <details class="fold" open>
          <summary>{{ failed.name }}</summary>
          <pre tabindex="0">{{ failed.failure?.text }}</pre>
          <p class="checks-actions">
            <button v-if="replay && failed.failure?.canPlay" type="button" class="checks-link" @click="open(`${replay}.jsonl`)">Watch it in the playground</button>
            <a v-if="replay" v-bind="linkTo(replay)">Step through this run</a>
            <a :href="`${withBase(pageUrl('/debugging'))}#minikv`">How to debug it</a>
            <code v-if="failed.failure?.place">chapters/minikv/{{ failed.failure.place.file }}:{{ failed.failure.place.line }}</code>
          </p>
          <p v-if="rerun">To run only this check: <code>{{ rerun }}</code></p>
        </details>
      </div>
      <details v-if="others.length > 0" class="checks-passed fold">
        <summary>{{ passedCount }} of {{ own.length }} checks passed<template v-if="passedCount < others.length">, and {{ others.length - passedCount }} did not run</template></summary>
        <ul>
          <li v-for="check in others" :key="check.name" :class="check.state">{{ check.name }}</li>
        </ul>
      </details>
      <p v-for="check in own.filter((each) => each.warning)" :key="check.name" class="checks-warning">{{ check.warning }}</p>
      <p v-if="warning" class="checks-warning">{{ warning }}</p>
    </section>
    <template v-if="opened">
      <MinikvPlayground :key="opened" :step="step" :check="opened" />
      <button type="button" class="checks-link" @click="open()">Close the playground</button>
    </template>
  </div>
  <div v-else class="language-sh"><pre tabindex="0"><code><span class="line">npm run minikv check {{ step }}</span></code></pre></div>
</template>
