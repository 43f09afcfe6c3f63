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
import { root } from '../../../chapters/commands/files/root.ts'
import { hasHeartbeat, startHeartbeat } from '../../../chapters/commands/minikv/checking/heartbeat.ts'
import { fingerprintOfMine } from '../../../chapters/commands/minikv/progress/passes.ts'
import { saveResults } from '../../../chapters/commands/minikv/progress/results.ts'
import { edit, readerAt, recordRun, savePass } from '../core-reader.ts'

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
async function followWith(onRun: (reader: string, count: number) => string | undefined) {
  const reader = await readerAt('1b.1')
  const start = vi.spyOn(Checker.prototype, 'start').mockImplementation(() => {})
  const run = vi.spyOn(Checker.prototype, 'run').mockImplementation(async () => {
    await setImmediate()
    return { isDone: true, text: onRun(reader, run.mock.calls.length) ?? '' }
  })
  const runs = new MinikvRuns(reader, () => {})
  onTestFinished(() => {
    runs.close()
    for (const spy of [start, run]) spy.mockRestore()
  })
  const settled = async () => {
    await expect.poll(() => runs.follow().running).toBeUndefined()
    return { state: runs.follow(), runCount: run.mock.calls.length }
  }
  return { reader, settled, ...(await settled()) }
}

test('the site repeats a run that was discarded while an editor saved the same text again', async () => {
  const { state, runCount } = await followWith((reader, count) => {
    if (count === 1) return
    recordRun(reader, 'passed')
    savePass(reader)
  })
  expect([runCount, state.results['1b.1']?.isCurrent]).toEqual([2, true])
})

test.for([
  ['twice if they give no reason', undefined, 2],
  ['once if they report a problem', 'The disk is full.', 1],
] as const)('checks that store no result run %s', async ([, problem, count]) => {
  const { state, runCount } = await followWith(() => problem)
  expect([runCount, state.problem]).toEqual([count, problem])
})

test('each version of the program gets a repeat, also if its run has left only an unfinished result', async () => {
  const { reader, settled, runCount } = await followWith((folder) => {
    saveResults(folder, { step: '1b.1', passed: true, checks: [], isUnfinished: true }, fingerprintOfMine(folder))
  })
  edit(reader, 'channel.ts', (text) => `${text}void 'edited'\n`)
  expect([runCount, (await settled()).runCount]).toEqual([2, 4])
})
