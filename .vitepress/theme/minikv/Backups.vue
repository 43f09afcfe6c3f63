<script setup lang="ts">
/** Lists the programs that were backed up, and does what `npm run minikv resume` does. */

import { useRouter } from 'vitepress'
import { computed, nextTick, ref } from 'vue'
import type { Backup } from '../../../chapters/commands/minikv/backups/backups.ts'
import { describeWork } from '../../../chapters/commands/minikv/backups/recommend.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import type { Outcome } from '../../dev-server/minikv-state.ts'
import SwitchButton from './SwitchButton.vue'
import { linkToStep, useMinikv } from './use-minikv.ts'

const { state } = useMinikv()
const router = useRouter()
const backups = computed(() => state.value?.backups ?? [])
const isOpen = ref(false)
const report = ref<Outcome>()

function titleOf({ checkpoint }: Backup): string {
  return checkpoint === undefined ? 'Unknown checkpoint' : `${checkpoint} ${findStep(checkpoint).title}`
}

function dateOf({ savedAtMs }: Backup): string {
  return new Date(savedAtMs).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' })
}

function onToggle({ newState }: ToggleEvent): void {
  isOpen.value = newState === 'open'
}

async function show(outcome: Outcome): Promise<void> {
  const checkpoint = outcome.isDone ? state.value?.core?.checkpoint : undefined
  report.value = checkpoint === undefined ? outcome : undefined // otherwise that checkpoint's panel has it
  await nextTick()
  if (checkpoint !== undefined) await router.go(linkToStep(checkpoint))
}
</script>

<template>
  <details v-if="backups.length > 0 || report" class="minikv-backups" @toggle="onToggle">
    <summary>Your backups ({{ backups.length }})</summary>
    <template v-if="isOpen">
      <p>Resuming one backs up your present program first, and merges nothing.</p>
      <p v-if="report" :class="report.isDone ? 'minikv-notice' : 'checks-warning'" role="alert">{{ report.text }}</p>
      <ul>
        <li v-for="backup in backups" :key="backup.name">
          <span>{{ titleOf(backup) }}<small><template v-if="!backup.problem">{{ describeWork(backup) }}, </template>{{ dateOf(backup) }}, {{ backup.name }}</small></span>
          <span v-if="backup.problem" class="checks-warning">{{ backup.problem }}</span>
          <SwitchButton v-else command="resume" :target="backup.name" :label="`Resume ${backup.checkpoint ?? 'it'}`" :on-ended="show" />
        </li>
      </ul>
    </template>
  </details>
</template>
