/** Tests the provided cart together with deletes. */
import { expect, test } from 'vitest'
import { Cart, itemsIn } from '#eventual-consistency/cart'
import { SimulatedStore } from '#eventual-consistency/simulated/store'
import type { Message } from '#eventual-consistency/store/messages'
import { Simulation } from '#message-passing/simulation'

const key = 'cart:ada'

function setUp() {
  const store = new SimulatedStore(new Simulation<Message>({ seed: 1 }), ['a', 'b', 'c'])
  const phone = new Cart(key, 'phone')
  const add = (node: string, item: string, quorum: number) =>
    store.waitFor((done) =>
      phone.change(
        (request, respond) => store.node(node).handle(request, respond),
        { kind: 'add', item },
        quorum,
        done,
      ),
    )
  const read = async () => {
    const response = await store.request('b', { kind: 'get', key, quorum: 3 })
    if (response.kind !== 'found') throw new Error(`the read failed: ${response.kind}`)
    return response
  }
  return { store, add, read }
}

test('the items of a deleted cart stay gone when the same device adds another', async () => {
  const { store, add, read } = setUp()
  await add('a', 'wine', 3)
  await store.request('b', { kind: 'put', key, quorum: 3, context: (await read()).context, value: undefined })
  await add('a', 'mug', 3)
  expect(itemsIn((await read()).values)).toEqual(['mug'])
})

test("a stale read does not remove the device's own items", async () => {
  const { store, add, read } = setUp()
  store.simulation.network.partition(['a'], ['b', 'c'])
  await add('a', 'wine', 1)
  await add('c', 'mug', 1)
  store.simulation.network.repair()
  expect(itemsIn((await read()).values)).toEqual(['mug', 'wine'])
})
