/**
 * Chapter 12 demo. Two customers change one cart on both sides of a partition, and the replicas converge. Then a node
 * is killed, gossip detects the failure, and anti-entropy fills its empty replacement.
 */
import { Cart, type CartChange, itemsIn } from '#eventual-consistency/cart'
import type * as Processes from '#eventual-consistency/processes/store.node'
import { SimulatedStore } from '#eventual-consistency/simulated/store'
import type { Message, Request, Response } from '#eventual-consistency/store/messages'
import type { NodeStatus } from '#eventual-consistency/store/node'
import { sleep } from '#message-passing/clock'
import { uniform } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { runIfMain } from '../commands/run-if-main.ts'
import { BadFlag, type DemoContext, heading, numberWithin } from '../demo-context.ts'
import { legend, SceneStuck, suggest } from '../demo-scenes.ts'

/** The demo's command-line flags, with their defaults. */
export const flags = {
  engine: 'where the nodes run: simulator, or processes for three real processes that use TCP (default: simulator)',
  keys: 'the number of keys to write before the kill, and again after it, from 1 to 500 (default: 20)',
} as const

/** The module that is loaded for `--engine processes`. */
export const outside = '#eventual-consistency/processes/store.node'

const NODES = ['a', 'b', 'c']
const POLL_MS = 100
const POLLS_MAX = 600
const PAUSE_MS = 700
/** How many replicas a read or a write of the cart needs. */
const CART_QUORUM = 1

/** What the second part of the demo needs from a cluster, simulated or real. */
interface Nodes {
  request(node: string, request: Request): Promise<Response>
  status(node: string): Promise<NodeStatus>
  kill(node: string): Promise<void>
  replace(node: string): Promise<void>
  wait(durationMs: number): Promise<void>
}

/** Runs the sections of the demo in order. */
export async function demo(context: DemoContext): Promise<void> {
  const keys = numberWithin(context.options, 'keys', { usual: 20, least: 1, most: 500 })
  const { engine = 'simulator' } = context.options
  if (engine === 'processes') return onProcesses(context, keys)
  if (engine !== 'simulator') throw new BadFlag(`--engine must be simulator or processes, not ${engine}`)
  await partition(context, simulatedStore(context))
  const store = simulatedStore(context)
  await killAndReplace(context, keys, {
    request: (node, request) => store.request(node, request),
    status: async (node) => store.node(node).status,
    kill: async (node) => store.simulation.crash(node),
    replace: async (node) => store.replace(node),
    wait: (durationMs) => store.run(durationMs).then(() => sleep(context.clock, durationMs)),
  })
}

function simulatedStore({ seed }: DemoContext): SimulatedStore {
  return new SimulatedStore(new Simulation<Message>({ seed, link: { latencyMs: uniform(2, 10) } }), NODES)
}

async function onProcesses(context: DemoContext, keys: number): Promise<void> {
  const loaded = (await context.outside?.()) as typeof Processes | undefined // the module that `outside` names
  if (loaded === undefined) throw new BadFlag('--engine processes needs a terminal; run npm run chapter 12')
  const store = new loaded.ProcessStore()
  // A demo without a pending timer counts as stuck, so one ticks while this one waits for the processes.
  let stopTicking = () => {}
  const tick = () => {
    stopTicking = context.clock.schedule(POLL_MS, tick)
  }
  tick()
  try {
    await store.start(NODES)
    await killAndReplace(context, keys, {
      request: (node, request) => store.request(node, request),
      status: (node) => store.status(node),
      kill: (node) => store.kill(node),
      replace: (node) => store.start([node]),
      wait: (durationMs) => sleep(context.clock, durationMs),
    })
  } finally {
    await store.close()
    stopTicking()
  }
}

async function partition(context: DemoContext, store: SimulatedStore): Promise<void> {
  const carts = { Ada: new Cart('cart', 'ada'), Ben: new Cart('cart', 'ben') }
  const report = async (event: string, durationMs = 50) => {
    await store.run(durationMs)
    const columns = NODES.map((node) => `${node}: ${itemsIn(store.valuesOn(node, 'cart')).join(' ')}`.padEnd(16))
    context.print(`   ${event.padEnd(28)}${columns.join('')}`.trimEnd())
    await sleep(context.clock, PAUSE_MS)
  }
  const change = async (customer: keyof typeof carts, node: string, kind: CartChange['kind'], item: string) => {
    const response = await store.waitFor((done) =>
      carts[customer].change(
        (request, respond) => store.node(node).handle(request, respond),
        { kind, item },
        CART_QUORUM,
        done,
      ),
    )
    await report(`${customer} ${kind}s ${item} on ${node}`)
    if (response.kind !== 'stored') context.print(`      the change fails (${response.kind})`)
  }
  heading(context, 'One cart on both sides of a partition')
  legend(
    context,
    `The nodes a, b and c each have a replica of the cart. A read or a write needs ${CART_QUORUM} of them.`,
    'Each row shows an event, and the replicas after it.',
  )
  await change('Ada', 'a', 'add', 'wine')
  store.simulation.network.partition(['a', 'b'], ['c'])
  await report('c is cut off')
  await change('Ada', 'a', 'add', 'mug')
  await change('Ben', 'c', 'remove', 'wine')
  await change('Ben', 'c', 'add', 'poster')
  store.simulation.network.repair()
  await report('the partition heals', 2_000)
}

async function killAndReplace(context: DemoContext, keys: number, nodes: Nodes): Promise<void> {
  const say = (text: string) => context.print(`   ${text}`)
  const write = async (first: number) => {
    let stored = 0
    for (let n = first; n < first + keys; n++) {
      const response = await nodes.request('a', {
        kind: 'put',
        key: `cart:${n}`,
        value: `${n}`,
        context: {},
        quorum: 2,
      })
      if (response.kind === 'stored') stored += 1
    }
    say(`${stored} of ${keys} writes are acknowledged`)
  }
  const until = async (event: string, node: string, holds: (status: NodeStatus) => boolean) => {
    for (let polls = 0; !holds(await nodes.status(node)); polls++) {
      if (polls === POLLS_MAX) throw new SceneStuck(`it waited ${(POLLS_MAX * POLL_MS) / 1_000} seconds for "${event}"`)
      await nodes.wait(POLL_MS)
    }
    say(event)
  }
  heading(context, 'A node is killed and replaced')
  legend(
    context,
    'A write needs 2 replicas. Nodes tell each other who is alive (gossip), and compare',
    'their data in the background to copy what is missing (anti-entropy).',
  )
  await write(0)
  await nodes.kill('c')
  say('c is killed, and its data is lost')
  await write(keys)
  await until('gossip: a considers c dead', 'a', ({ dead }) => dead.includes('c'))
  await nodes.replace('c')
  say('an empty node replaces c')
  await until('gossip: a learns that c is alive', 'a', ({ dead }) => !dead.includes('c'))
  await until(`anti-entropy: c has all ${2 * keys} keys`, 'c', ({ keyCount }) => keyCount === 2 * keys)
  let correct = 0
  for (let n = 0; n < 2 * keys; n++) {
    const response = await nodes.request('c', { kind: 'get', key: `cart:${n}`, quorum: 1 })
    if (response.kind === 'found' && response.values.join() === `${n}`) correct += 1
  }
  say(`${correct} of ${2 * keys} reads from c alone return the value that was written`)
  const verdict =
    correct === 2 * keys
      ? 'No write was lost, and no node was ever in charge.'
      : `${2 * keys - correct} writes are missing on c.`
  for (const line of ['', verdict]) context.print(line)
  suggest(context, '12-eventual-consistency', {
    'npm run chapter 12 -- --engine processes': 'kill and replace a real process',
    'npm run chapter 12 -- --keys 500': 'more keys to copy',
  })
}

runIfMain(12, import.meta.url)
