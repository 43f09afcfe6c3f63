/** The summary warns if a server did something that the simulator can't test, and only then. */
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { fetchWithRetries, simulate } from 'quorum/sim'
import { expect, test } from 'vitest'
import { SERVICES, sourceOf } from '../blind-spot-services.ts'
import { application, CALM } from '../support.ts'

test.each(Object.entries(SERVICES))('a service that %s gets the right warning', async (_, service) => {
  const entry = join(application({ 'main.js': sourceOf(service) }), 'main.js')
  const { warnings } = await simulate(CALM, (sim) => {
    sim.server('queue', () => createServer((_, response) => response.end()).listen(80))
    sim.process('app', entry, { disk: '/data' })
    const use = () => (service.isWorker ? setTimeout(1_000) : fetchWithRetries('http://app/'))
    sim.client('ada', async () => {
      await use()
      sim.crash('app')
      sim.restart('app') // this start-up happens while a client waits
      await use()
    })
  })
  expect(warnings).toEqual(service.names === undefined ? [] : [expect.stringMatching(`^app .*${service.names}\\. No`)])
})

test('a sim.server gets a warning too, but a client and a check get none', async () => {
  const read = () => readFile(import.meta.filename)
  const { warnings } = await simulate(CALM, (sim) => {
    sim.server('shop', () => createServer(async (_, response) => response.end(await read())).listen(80))
    const visit = async () => void (await fetch('http://shop/').then(() => promisify(gzip)('x')))
    sim.client('ada', visit)
    sim.atEnd('the shop answers', visit)
  })
  expect(warnings).toEqual([
    'shop awaited the file system. No other request runs during that wait, so a race across it is tested only if you also await a timer there',
  ])
})
