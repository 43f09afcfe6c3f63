/** How stream commands count toward the limits on a transaction's work. */
import { expect, test } from 'vitest'
import { attachBudget, UpdateBudget } from '#key-value-service/store/update-budget'
import { countElements } from '#key-value-service/store/update-size'
import { stream } from '#streams-and-shards/stream/value'
import { ask, times } from '../redis/conversation.ts'
import { StreamingNode } from './streaming-client.ts'

/** Creates the streams s and t with a group. Each later update starts with this much of its budget spent. */
async function start(spent: Partial<Pick<UpdateBudget, 'changeWork' | 'queryWork'>>, entries = 2) {
  const client = new StreamingNode().client()
  for (const key of 'st') await ask(client, ...times(entries, `XADD ${key} 1-* f v`), `XGROUP CREATE ${key} g 0`)
  const apply = client.service.update.bind(client.service)
  const elements: number[] = []
  client.service.update = (update, settle) => {
    const budget = new UpdateBudget({ isAwaited: true, isSaved: false, isBounded: true, usageMax: Infinity })
    attachBudget(update, Object.assign(budget, spent))
    elements.push(countElements(update, { stream }))
    apply(update, settle)
  }
  return { client, elements }
}

test('an ID counts once, and four times in XCLAIM', async () => {
  const { client, elements } = await start({})
  await ask(client, 'XDEL s 1 2 3', 'XACK s g 1 2 3', 'XCLAIM s g ada 0 1 2 3')
  expect(elements).toEqual([3, 3, 12])
})

test('after 50,000 entries, only XREADGROUP, XAUTOCLAIM and DELCONSUMER fail', async () => {
  const { client } = await start({ changeWork: 50_000 })
  for (const line of ['XREADGROUP GROUP g ada STREAMS s >', 'XAUTOCLAIM s g ada 0 0', 'XGROUP DELCONSUMER s g ada'])
    expect(await ask(client, 'MULTI', line, 'EXEC'), line).toContain('*1|-ERR too much work for one transaction')
  const others = ['XADD s * f v', 'XACK s g 1', 'XCLAIM s g ada 0 1', 'XDEL s 1', 'XTRIM s MAXLEN 0']
  expect(await ask(client, 'MULTI', ...others, 'EXEC')).toMatch(/\*5\|\$3\|1-2\|:0\|\*0\|:1\|:2$/)
})

test('XREADGROUP leaves later streams for the next call, but fails if it is rereading', async () => {
  const { client } = await start({ changeWork: 49_997 })
  const read = (rest: string) => ask(client, `XREADGROUP GROUP g ada ${rest}`)
  expect(await read('STREAMS s t > >')).toMatch(/^\*1\|\*2\|\$1\|s\|/)
  expect(await read('STREAMS s t > >')).toMatch(/^\*1\|\*2\|\$1\|t\|/)
  expect(await read('STREAMS s t 0 0')).toMatch(/^-ERR too much work/)
  expect(await read('COUNT 1 STREAMS s t 0 0')).toMatch(/^\*2\|/)
})

test.each([
  [20, /\|:80$/],
  [10, /\|-ERR the replies of this transaction are too large[^|]*$/],
])(
  'about eight entries count as one value: with %i values left, a read after 80 entries gives %s',
  async (left, reply) => {
    const { client } = await start({ queryWork: 100_000 - left }, 80)
    expect(await ask(client, 'MULTI', 'XRANGE s - +', 'XLEN s', 'EXEC')).toMatch(reply)
  },
)

test('the keys of a SCAN with TYPE count toward the replies of a transaction', async () => {
  const { client } = await start({ queryWork: 99_996 })
  expect(await ask(client, 'MULTI', 'SCAN 0 TYPE stream', 'XLEN s', 'EXEC')).toMatch(/\|t\|-ERR the replies/)
})
