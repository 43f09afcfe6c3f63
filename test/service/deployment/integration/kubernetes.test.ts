/** Starts, probes and stops nodes as the Kubernetes manifests specify. */
// @module-tag exhaustive
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Manifest } from '#operations/deployment/kubernetes'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { onlyOnLinux } from '../../../harness/windows.ts'
import { freePort } from '../../cluster-command.ts'
import { commandsOn, Machines } from '../machines.ts'
import { Pods } from '../pods.ts'

/** Kubernetes kills a pod that takes longer than this to stop. */
const GRACE_MS = 25_000

test('pods become ready together, stop gracefully, and are rejected after losing their volume', async (context) => {
  onlyOnLinux(context, 'routes 127.0.0.2 without configuration')
  const folder = temporaryFolder('pods')
  const machines = new Machines(folder, await freePort())
  const commands = commandsOn('handbook/deployment.md', 'Kubernetes')
  const steps = commands.filter((command) => /kv init|kv upgrade|kubectl apply/.test(command))
  const names = steps.map((command) => /kv (\w+)/.exec(command)?.[1])
  expect(names, 'a new release compiles the worker first').toEqual(['init', 'kubernetes', 'upgrade', 'kubernetes'])
  for (const command of steps) await machines.type(command)
  const { items } = JSON.parse(readFileSync(join(folder, 'applied'), 'utf8')) as {
    readonly items: readonly Manifest[]
  } // a List manifest
  const pods = new Pods(folder, join(folder, 'blue/a/node.mjs'), items)
  context.onTestFinished(() => {
    pods.kill()
    rmSync(folder, { recursive: true })
  })
  expect(pods.names).toEqual(['quorum-0', 'quorum-1', 'quorum-2'])
  for (const pod of pods.names) pods.start(pod)
  await Promise.all(pods.names.map((pod) => pods.passes(pod, 'startupProbe')))
  await Promise.all(pods.names.map((pod) => pods.passes(pod, 'readinessProbe')))
  await pods.passes('quorum-1', 'livenessProbe')
  const { tookMs, exitCode } = await pods.stop('quorum-1')
  expect(exitCode).toBe(0)
  expect(tookMs).toBeLessThan(GRACE_MS)
  pods.loseVolume('quorum-1')
  pods.start('quorum-1')
  const refused = await pods.end('quorum-1')
  expect(refused.said).toContain('is empty, but b had data before: check that its disk is mounted')
  expect(refused.exitCode).toBe(3)
  await pods.passes('quorum-0', 'readinessProbe')
}, 120_000)
