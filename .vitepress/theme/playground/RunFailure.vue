<script setup lang="ts">
/** Why a program could not run, or not to the end. */
defineProps<{ text: string }>()
</script>

<template>
  <pre class="playground-failure" role="alert" tabindex="0">{{ text }}

The playground runs again when you save.</pre>
</template>
