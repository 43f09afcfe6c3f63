/** When the site checks minikv itself, and how its checker ends. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { hasHeartbeat, startHeartbeat } from '../../../chapters/commands/minikv/checking/heartbeat.ts'

const folder = mkdtempSync(join(tmpdir(), 'quorum-checker-'))
afterAll(() => rmSync(folder, { recursive: true }))

test('the checker ends with its input, and deletes its workers’ folder', {
  timeout: 120_000,
  tags: 'exhaustive',
}, async () => {
  const args = ['chapters/commands/launch.mjs', '.vitepress/dev-server/minikv-commands.ts']
  const checker = spawn(process.execPath, args, { cwd: root, env: { ...process.env, TMPDIR: folder, TEMP: folder } })
  onTestFinished(() => void checker.kill())
  const scratch = () => readdirSync(folder).filter((name) => name.startsWith('minikv-'))
  checker.stdin.write('{"command":"solve","step":"5b"}\n') // no reader is at a whole step
  expect(String(await once(checker.stdout, 'data'))).toContain('not at 5b, so nothing was changed')
  expect(scratch()).toHaveLength(1)
  checker.stdin.end()
  expect(await once(checker, 'close')).toEqual([0, null])
  expect(scratch()).toEqual([])
})

test('the site leaves the checks to a terminal’s watcher only while its heartbeat lasts', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const watcher = new AbortController()
  expect(hasHeartbeat(folder)).toBe(false)
  startHeartbeat(folder, watcher.signal, () => true)
  vi.advanceTimersToNextTimer()
  expect(hasHeartbeat(folder)).toBe(true)
  watcher.abort()
  vi.advanceTimersByTime(10_000)
  expect(hasHeartbeat(folder)).toBe(false)
})
