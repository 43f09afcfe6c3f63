<script setup lang="ts">
/** Each host after the selected event's step. The host that took the step comes first. */
import { computed, ref } from 'vue'
import { abridge } from '#message-passing/simulation/replay'
import { formatTime } from './describe-event.ts'
import type { Row } from './rows.ts'
import type { Run } from './run.ts'

const { run, row } = defineProps<{ run: Run; row: Row }>()

/** Until a host is expanded, it shows this many fields and keys, and this much of each value. */
const ITEMS_MAX = 8
const VALUE_CHARS_MAX = 120

/** In a check of minikv's channel, only the client acts, and it can't report any state. */
const hasServer = computed(() => run.rows.some(({ host }) => host && host !== 'client'))
const expanded = ref<string>()
const hosts = computed(() =>
  run.hosts
    .at(row.index)
    .filter(
      ({ condition, cutFrom, state, disk, log }) =>
        condition !== 'up' || [cutFrom, state, disk, log].some(({ length }) => length > 0),
    )
    .sort((one, other) => Number(other.host === row.host) - Number(one.host === row.host))
    .map((host) => ({
      ...host,
      isLong: [host.state, host.disk].some(
        (items) => items.length > ITEMS_MAX || items.some(({ value = '' }) => value.length > VALUE_CHARS_MAX),
      ),
      itemsMax: expanded.value === host.host ? Infinity : ITEMS_MAX,
      fit: (text = 'nothing') => (expanded.value === host.host ? text : abridge(text, VALUE_CHARS_MAX)),
    })),
)
</script>

<template>
  <section class="replay-hosts" aria-label="Hosts after this step">
    <p class="replay-heading" aria-hidden="true">Hosts after this step</p>
    <div v-for="host in hosts" :key="host.host" class="replay-host" :class="{ 'is-acting': host.host === row.host }">
      <p>
        <strong>{{ host.host }}</strong>
        <span v-if="host.condition !== 'up'" class="replay-condition">{{ ` is ${host.condition}` }}</span>
        <span v-else-if="host.cutFrom.length > 0" class="replay-condition">{{ ` can’t reach ${host.cutFrom.join(', ')}` }}</span>
        <button v-if="host.isLong" type="button" :aria-expanded="expanded === host.host" @click="expanded = expanded === host.host ? undefined : host.host">
          {{ expanded === host.host ? 'Show less' : 'Show all' }}
        </button>
      </p>
      <p v-for="change in host.changes.slice(0, host.itemsMax)" :key="change" class="replay-change">{{ host.fit(change) }}</p>
      <dl>
        <div v-for="{ name, value, isNew } in host.state.slice(0, host.itemsMax)" :key="name" :class="{ 'is-new': isNew }">
          <dt>{{ name || 'state' }}</dt><dd>{{ host.fit(value) }}</dd>
        </div>
        <div v-for="{ key, value, unsynced, isNew } in host.disk.slice(0, host.itemsMax)" :key="key" :class="{ 'is-new': isNew }">
          <dt><b>disk</b> {{ key }} =</dt>
          <dd>{{ host.fit(value) }} <span v-if="unsynced" class="replay-unsynced">unsynced; durable: {{ host.fit(unsynced.durable) }}</span></dd>
        </div>
        <div v-for="{ index, atMs, text } in host.log" :key="index"><dt><b>at</b> {{ formatTime(atMs) }}</dt><dd>{{ host.fit(text) }}</dd></div>
      </dl>
    </div>
    <p v-if="!run.hosts.hasState && hasServer" class="replay-hint">
      To see variables here, add <code>node.inspect = () => ({ seen })</code> to a challenge, or
      <code>sim.inspect(() => ({ seen }))</code> to a simulated server. A node of minikv can publish its state.
    </p>
    <p v-else-if="hosts.length === 0" class="replay-hint">No host has reported its state yet.</p>
  </section>
</template>
