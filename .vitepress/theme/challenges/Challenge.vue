<script setup lang="ts">
/** A challenge's editor and results. */
import { onBeforeUnmount, onMounted } from 'vue'
import YourTurn from '../components/YourTurn.vue'
import { useLive } from '../live.ts'
import ChallengeResults from './ChallengeResults.vue'
import { ChallengeSession } from './session.ts'
import { summaryOf } from './summary.ts'

const { name } = defineProps<{ readonly name: string }>()

const challenge = summaryOf(name)
const session = new ChallengeSession(challenge, useLive())

onMounted(() => addEventListener('pagehide', session.stop))
onBeforeUnmount(() => {
  removeEventListener('pagehide', session.stop)
  session.stop()
})
</script>

<template>
  <p class="pinned-note">Write your design in the editor on the right. The results of its levels appear below the code.</p>
  <YourTurn :exercise="name" :check="session.settled" class="is-challenge">
    <ChallengeResults :challenge="challenge" :session="session" />
  </YourTurn>
</template>
