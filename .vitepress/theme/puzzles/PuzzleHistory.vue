<script setup lang="ts">
/** What each move did, and what the clients have seen. */
import { computed, useTemplateRef, watch } from 'vue'
import type { Playthrough } from './playthrough.ts'

const props = defineProps<{ play: Playthrough; hasClients: boolean; isOver: boolean }>()

const wrongRead = computed(() => (props.play.ending?.kind === 'wrong-read' ? props.play.ending : undefined))
const calls = computed(() => wrongRead.value?.calls ?? props.play.position.calls)

const turns = useTemplateRef<HTMLElement>('turns')
watch(
  () => props.play,
  () => turns.value?.scrollTo({ top: turns.value.scrollHeight }),
  { flush: 'post' },
)
</script>

<template>
  <div class="puzzle-history">
    <div ref="turns" class="puzzle-turns" :class="{ 'is-over': isOver }" role="log" aria-label="What happened" tabindex="0">
      <ol v-if="play.turns.length > 0">
        <li v-for="({ text }, at) in play.turns" :key="at">{{ text }}</li>
      </ol>
      <p v-else class="puzzle-note">
        You control the network and the clocks. Nothing happens until you press one of a node’s buttons, and a message arrives only if you send it.
        <template v-if="hasClients">The boxes are a node’s log. A filled one is an entry that this node considers committed.</template>
        <template v-else>Start by letting a node time out.</template>
      </p>
    </div>
    <div v-if="hasClients" class="puzzle-clients" role="group" aria-label="What the clients see">
      <p class="puzzle-note">What the clients see</p>
      <ul>
        <li v-for="call in calls" :key="call.id" :class="{ 'is-wrong': call === wrongRead?.read }">
          <code>{{ call.text }}</code> at {{ call.node }}:
          <i v-if="call.reply === undefined">waiting</i>
          <i v-else-if="call.reply === 'closed'">connection lost</i>
          <b v-else>{{ call.reply.split(' ')[0] }}</b>
        </li>
      </ul>
    </div>
  </div>
</template>
