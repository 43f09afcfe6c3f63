<script setup lang="ts">
/** The conditions of a challenge's levels. Each level is a group of rows, so that the table fits a narrow column. */
import { formatValue } from './plot.ts'
import { summaryOf } from './summary.ts'

const { name } = defineProps<{ readonly name: string }>()

const { levels } = summaryOf(name)

/** Turns `requests to services` into `request to services`. */
const singular = (label: string): string => label.replace(/(?<=\w\w)s\b/, '')
</script>

<template>
  <table class="level-table">
    <tbody v-for="level in levels" :key="level.number">
      <tr><th colspan="2" scope="rowgroup">Level {{ level.number }}: {{ level.title }}</th></tr>
      <tr><th scope="row">cluster</th><td>{{ level.cluster }}</td></tr>
      <tr><th scope="row">load</th><td>{{ level.load }}</td></tr>
      <tr><th scope="row">faults</th><td>{{ level.faults }}</td></tr>
      <tr><th scope="row">must serve</th><td>{{ level.availability }}</td></tr>
      <tr v-if="level.adversary"><th scope="row">adversary</th><td>{{ level.adversary }}</td></tr>
      <tr v-if="level.budget.length > 0">
        <th scope="row">budget</th>
        <td><div v-for="{ figure, limit, label } in level.budget" :key="figure">at most {{ formatValue(limit) }} {{ limit === 1 ? singular(label) : label }}</div></td>
      </tr>
    </tbody>
  </table>
</template>
