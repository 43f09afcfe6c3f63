/** The watchdog's clean-up when the server doesn't end with its test process. Shell scripts replace PostgreSQL. */
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, onTestFinished } from 'vitest'
import { launch } from '#sim/postgres/server.node'
import { gateRuns } from '../../../harness/exhaustive.ts'
import { notOnWindows } from '../../../harness/windows.ts'

beforeEach((context) => notOnWindows(context, 'has no sim.postgres'))

/** In both scripts, `$2` is the data directory. */
function programsOf(scripts: { initdb: string; postgres: string }): string {
  const folder = mkdtempSync('/tmp/quorum-programs-') // `TMPDIR` may be closed to `nobody`
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [name, script] of Object.entries(scripts)) writeFileSync(join(folder, name), `#!/bin/sh\n${script}`)
  for (const name of ['.', ...Object.keys(scripts)]) chmodSync(join(folder, name), 0o755)
  return folder
}

const READY = 'echo $PPID > "$2/watchdog"; echo ready to accept connections >&2'

gateRuns().each(['initdb', 'postgres'])(
  'if %s fails, its output is reported and the folder is deleted',
  async (program) => {
    const programs = programsOf({ initdb: '', postgres: READY, [program]: 'echo "no space in $2" >&2; exit 1' })
    const message = await launch(programs, []).then(({ stop }) => stop(), String)
    const [, folder = ''] = /no space in (.*)/.exec(String(message)) ?? []
    expect(folder).toContain('quorum-sim-')
    await expect.poll(() => existsSync(folder), { timeout: 30_000 }).toBe(false)
  },
)

gateRuns().each(['SIGHUP', 'SIGINT', 'SIGTERM'])('a watchdog that gets %s deletes the folder', async (signal) => {
  const { folder, stop } = await launch(programsOf({ initdb: '', postgres: READY }), [])
  onTestFinished(stop)
  process.kill(Number.parseInt(readFileSync(join(folder, 'watchdog'), 'utf8'), 10), signal)
  await expect.poll(() => existsSync(folder), { timeout: 30_000 }).toBe(false)
})
