/** Runs the experiments that the pages of 9.3 and 9.4 suggest, and checks the stream names that the handbook lists. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { transform } from 'sucrase'
import { expect, onTestFinished, test, vi } from 'vitest'
import { groupPartition } from '#streams-and-shards/workers/group-partition'
import { outputOf } from '../../harness/program.ts'
import { BillingStore } from '../fixtures/billing-store.ts'
import { simulateHandovers } from '../fixtures/handover-world.ts'
import { billedOnce } from '../programs/billed-once.ts'

test('without the guard, billed-once bills every order twice', async () => {
  const { apply } = BillingStore.prototype
  const unguarded = vi.spyOn(BillingStore.prototype, 'apply').mockImplementation(function (
    this: BillingStore,
    transaction,
  ) {
    return apply.call(this, { ...transaction, guards: [] })
  })
  onTestFinished(() => unguarded.mockRestore())
  expect(await outputOf(billedOnce)).toContain('ada pays for 1 1\nben pays for 2 2 4 4')
})

test('releasing before finishing fails with a timeline that shows the release and the overlap', {
  tags: 'exhaustive',
}, async () => {
  const source = readFileSync(
    join(import.meta.dirname, '../../../solutions/09-streams-and-shards/workers/partition-ownership.ts'),
    'utf8',
  )
  const swapped = source
    .replace('await this.#leases.release(partition)', 'await owned.work.stop()')
    .replace('??= owned.work.stop()', '??= this.#leases.release(partition)')
  const { code } = transform(swapped, { transforms: ['typescript'], disableESTransforms: true })
  const { Handover } = await import(`data:text/javascript,${encodeURIComponent(code)}`)
  const report = await simulateHandovers(Handover).then(() => expect.fail('the simulation passed'), String)

  const [, brokenAtMs, partition] = /but at ([\d.]+) ms: \w+ and \w+ may work on (\d)/.exec(report) ?? []
  const [, durationMs] = /fails with \d+ hosts, (\d+) ms/.exec(report) ?? []
  expect(Number(durationMs), report).toBe(Math.ceil(Number(brokenAtMs)))
  expect(report).toMatch(new RegExp(`releases lease ${partition}[^]*starts work on ${partition}`))
})

test.each([1, 2, 3, 4, 5, 6, 7, 8])('the handbook lists the stream tags of %i partitions', (count) => {
  const page = readFileSync(join(import.meta.dirname, '../../../docs/handbook/event-workers.md'), 'utf8')
  const tags = Array.from(
    { length: count },
    (_, partition) => `\`{${groupPartition('orders', partition, count).tag}}\``,
  )
  expect(page).toContain(`| ${count} | ${tags.join(' ')} |`)
})
