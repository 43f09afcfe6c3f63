/** A whole service on `sim.postgres`, and the end of the private server. */
// @module-tag exhaustive
import { execFileSync, spawn } from 'node:child_process'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { simulate } from 'quorum/sim'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { bundle } from '../../../../chapters/commands/packaging/build-client.ts'
import { application, failureOf } from '../../support.ts'
import { BUGS, WALLET, wallets } from '../wallet.ts'

/** Records where its server is, and then hangs while a backend is stopped. */
const HANGING_TEST = `require('./sim.cjs').simulate({}, (sim) => {
  const { url } = sim.postgres('db')
  sim.client('ada', async () => {
    const pool = new (require('pg').Pool)({ connectionString: url })
    const [holder, waiter] = [await pool.connect(), await pool.connect()]
    const { rows } = await waiter.query("select current_setting('data_directory') as folder, current_setting('listen_addresses') as addresses, real_pg_backend_pid() as pid")
    await holder.query('select pg_advisory_lock(1)')
    waiter.query('select pg_advisory_lock(1)')
    await holder.query('select pg_sleep(0.1)')
    require('fs').writeFileSync('server.json', JSON.stringify(rows[0]))
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
  })
})`

const replicasOf = (source: string) => wallets(join(application({ 'wallet.js': source }), 'wallet.js'))

describe('a service on PostgreSQL', { timeout: 120_000 }, () => {
  test('fails if it counts a retry after a lost reply to COMMIT', async () => {
    const { message } = await failureOf({ faults: ['lost-reply'] }, replicasOf(BUGS['lost COMMIT']))
    expect(message).toMatch(/the balance is 7.*\[LOST\]/s)
  })

  test('passes once it is idempotent', async () => {
    await expect(simulate({ seeds: 6, quiet: true }, replicasOf(WALLET))).resolves.toMatchObject({ warnings: [] })
  })

  test("has a private server, which is removed when the test's process group is killed", async () => {
    const simulator = bundle(join(import.meta.dirname, '../../../..'), 'chapters/sim.ts', 'cjs')
    const cwd = application({ 'sim.cjs': simulator, 'test.js': HANGING_TEST })
    const child = spawn(process.execPath, ['test.js'], { cwd, detached: true, stdio: 'inherit' })
    onTestFinished(() => void child.kill('SIGKILL'))
    const read = () => JSON.parse(readFileSync(join(cwd, 'server.json'), 'utf8'))
    const { folder, addresses, pid } = await vi.waitFor(read, { timeout: 60_000 })
    const serverPid = Number.parseInt(readFileSync(join(folder, 'postmaster.pid'), 'utf8'), 10)
    expect({ addresses, mode: statSync(folder).mode & 0o777 }).toEqual({ addresses: '', mode: 0o700 })
    expect(folder).toMatch(/^\/(dev\/shm|tmp)\/[^/]+$/)
    const owner = execFileSync('id', process.getuid?.() === 0 ? ['-u', 'nobody'] : ['-u'], { encoding: 'utf8' })
    expect(statSync(folder).uid).toBe(Number(owner))
    process.kill(-Number(child.pid), 'SIGKILL')
    await expect.poll(() => existsSync(folder), { timeout: 60_000 }).toBe(false)
    for (const each of [pid, serverPid]) expect(() => process.kill(each, 0)).toThrow('ESRCH')
  })
})
