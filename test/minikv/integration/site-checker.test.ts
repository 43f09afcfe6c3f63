/** When the site checks minikv itself, and how its checker ends. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { MinikvRuns } from '../../../.vitepress/dev-server/minikv.ts'
import { Checker } from '../../../.vitepress/dev-server/minikv-checker.ts'
import type { Outcome } from '../../../.vitepress/dev-server/minikv-state.ts'
import { root } from '../../../chapters/commands/files/root.ts'
import { hasHeartbeat, startHeartbeat } from '../../../chapters/commands/minikv/checking/heartbeat.ts'
import { fingerprintOfMine } from '../../../chapters/commands/minikv/progress/passes.ts'
import { copyProject } from '../../site/project-copy.ts'
import { readerAt, recordRun, savePass } from '../core-reader.ts'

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

/** Follows a reader's program with a fake checker. Its runs store nothing, unless `onRun` does. */
async function followWith(onRun: (reader: string, count: number) => Partial<Outcome>) {
  const reader = await readerAt('1b.1')
  const start = vi.spyOn(Checker.prototype, 'start').mockImplementation(() => {})
  const run = vi.spyOn(Checker.prototype, 'run').mockImplementation(async () => {
    await setImmediate()
    return { isDone: true, text: '', ...onRun(reader, run.mock.calls.length) }
  })
  const runs = new MinikvRuns(reader, () => {})
  onTestFinished(() => {
    runs.close()
    for (const spy of [start, run]) spy.mockRestore()
  })
  await expect.poll(() => runs.follow().running).toBeUndefined()
  return { reader, state: runs.follow(), versions: run.mock.calls.map(([, { files }]) => files) }
}

test('the site asks for its version of the program again, for as long as the runs meet saves that its polls miss', async () => {
  const { reader, state, versions } = await followWith((folder, count) => {
    if (count < 3) return { isDone: false, hasMissedSave: true }
    recordRun(folder, 'passed')
    savePass(folder)
    return {}
  })
  expect(versions).toEqual(Array(3).fill(fingerprintOfMine(reader)))
  expect(state.results['1b.1']?.isCurrent).toBe(true)
})

test('checks that report a problem run only once', async () => {
  const { state, versions } = await followWith(() => ({ text: 'The disk is full.' }))
  expect([versions.length, state.problem]).toEqual([1, 'The disk is full.'])
})

test('the checker tells the site if the program is not the version that the site has seen', {
  timeout: 120_000,
}, async () => {
  const copy = copyProject()
  const checker = new Checker(copy.root, () => {})
  onTestFinished(() => {
    checker.close()
    copy.remove()
  })
  const outcome = await checker.run('check', { step: '1a.1', files: 'another version' })
  expect(outcome).toEqual({ isDone: false, text: '', hasMissedSave: true })
})
