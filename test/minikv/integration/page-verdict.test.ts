/** What the dev server does, and what it postpones, so that a page gets its verdict soon. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { expect, onTestFinished, test, vi } from 'vitest'
import { jsonLine } from '#minikv-checks/workers/messages'
import { openTask } from '../../../chapters/commands/minikv/backups/start.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { copyProject } from '../../site/project-copy.ts'
import { edit, progressOf, savePass } from '../core-reader.ts'
import { startPlaygroundSite } from '../playground-site.ts'

test("a playground runs a save after the checkpoint's verdict, or after 8 s without one", async () => {
  const site = await startPlaygroundSite()
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] })
  onTestFinished(() => site.close().finally(() => vi.useRealTimers()))
  await openTask(site.root, findStep('1b.1'), () => {})
  await site.run({ step: '1b.1' })
  const isAnnouncedWithin = (ms: number) =>
    Promise.race([site.nextNotice().then(() => true), vi.advanceTimersByTimeAsync(ms).then(() => false)])

  edit(site.root, 'channel.ts', (text) => `${text}// first\n`)
  expect(await isAnnouncedWithin(5_000), 'while the checks run').toBe(false)
  savePass(site.root)
  expect(await isAnnouncedWithin(300), 'after the verdict').toBe(true)

  edit(site.root, 'channel.ts', (text) => `${text}// second\n`)
  expect(await isAnnouncedWithin(8_500), 'without a verdict').toBe(true)
}, 120_000)

test("after a stub's verdict, the earlier tasks' checks warm the workers up, and record nothing", {
  timeout: 120_000,
  tags: 'exhaustive',
}, async () => {
  const { root, remove } = copyProject()
  onTestFinished(remove)
  await openTask(root, findStep('5a.4'), () => {})
  // The report of this mistake, which no page shows, is the only sign that the earlier checks ran.
  edit(root, 'record.ts', (text) => text.replace(/^export function .*\{$/m, "$& throw new Error('planted')"))
  const progress = progressOf(root)
  const args = ['chapters/commands/launch.mjs', '.vitepress/dev-server/minikv-commands.ts']
  const checker = spawn(process.execPath, args, { cwd: root, stdio: ['pipe', 'pipe', 'inherit'] })
  const closed = once(checker, 'close')
  onTestFinished(async () => {
    checker.stdin.end()
    await closed
  })
  const events: string[] = []
  checker.stdin.write(jsonLine({ command: 'check', step: '5a.4' }))
  for await (const line of createInterface({ input: checker.stdout })) {
    if (line.startsWith('{"message":')) events.push('verdict')
    if (!line.includes('record.ts') || events.includes('earlier check')) continue
    events.push('earlier check')
    checker.stdin.end()
  }
  expect(events).toEqual(['verdict', 'earlier check'])
  expect(progressOf(root)).toBe(progress)
})
