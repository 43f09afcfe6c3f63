/** A real node behind a link whose delay is longer than the time for which the client's circuits stay open. */
// @module-tag exhaustive
import { expect, onTestFinished, test } from 'vitest'
import { connect } from '#client/connection/connect.node'
import { NodeProcesses } from '../../service/node-processes.ts'
import { startSlowLink, startTraffic } from './slow-link.ts'

test('a client under steady traffic serves every call again after an outage', { timeout: 120_000 }, async () => {
  const cluster = await NodeProcesses.plan(['a'])
  onTestFinished(() => cluster.close())
  cluster.start('a')
  await cluster.untilOk('a', '/ready')
  const link = await startSlowLink(cluster.member('a').forHttp.port)
  const kv = await connect({ nodes: [link.address] })
  await kv.set('seat', 'Ada')

  const calls: Promise<unknown>[] = []
  const stopTraffic = startTraffic(() => {
    calls.push((calls.length % 2 === 0 ? kv.get('seat') : kv.set('seat', 'Ada')).then(() => 'served', String))
  })
  link.cut()
  await expect.poll(() => link.state.resets, { timeout: 30_000 }).toBeGreaterThan(10)
  link.state.isDown = false
  const first = calls.length
  await expect.poll(() => calls.length, { timeout: 30_000 }).toBeGreaterThan(first + 20)
  expect(new Set(await Promise.all(calls.slice(first)))).toEqual(new Set(['served']))
  stopTraffic()
  await kv.close()
})
