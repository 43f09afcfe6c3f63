/**
 * The demo of chapter 10: a box office rotates its certificates and upgrades to a new release while customers buy
 * tickets, and no customer notices.
 */
import { SimulatedService } from '#key-value-service/checker/simulated-service'
import { PEER_VERSION_MAX } from '#key-value-service/peers/messages'
import { type Clock, sleep } from '#message-passing/clock'
import { exponential } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { SimulatedTransport } from '#networking/transport/simulated'
import { rotation, type Trust } from '#production/rollout'
import { EncryptedTransport } from '#production/simulated/encrypted'
import { RollingService, type Setting } from '#production/simulated/rolling-service'
import { runIfMain } from '../commands/run-if-main.ts'
import { BadFlag, type DemoContext, heading, numberWithin, wholeNumber } from '../demo-context.ts'
import { legend, printEvent, SceneStuck, suggest } from '../demo-scenes.ts'

/** The demo's command-line flags, with their defaults in parentheses. */
export const flags = {
  customers: 'the number of concurrent customers, from 1 to 100 (default: 20)',
  steps: 'the number of steps in the CA rotation, 3 or 1 (default: 3)',
} as const

const STEP_MS = 20
const PAUSE_MS = 10
const ROLLOUT_MS_MAX = 30_000
const NODES = ['a', 'b', 'c']
const TICKETS = new TextEncoder().encode('tickets')

const before: Setting = { name: 'release 1', version: PEER_VERSION_MAX - 1, trust: { trusts: ['old'], shows: 'old' } }

/** Runs the parts of the demo in order. */
export async function demo(context: DemoContext): Promise<void> {
  const customers = numberWithin(context.options, 'customers', { usual: 20, least: 1, most: 100 })
  const steps = wholeNumber(context.options, 'steps', 3)
  if (steps !== 1 && steps !== 3) throw new BadFlag(`--steps must be 3 or 1, got ${steps}`)
  const office = new Office(context, customers)
  heading(context, `1. ${customers} customers buy tickets continuously`)
  await office.play(1_000)
  office.say(office.sales)
  await change(context, office, steps === 1 ? [{ trusts: ['new'], shows: 'new' }] : rotation('old', 'new'))
  heading(context, `${steps === 1 ? 3 : 5}. What did the customers notice?`)
  await office.end()
  suggest(context, '10-production', {
    'npm run chapter 10 -- --steps 1': 'replace the CA in one step',
  })
}

/** Rolls out new certificates and then a new release. Stops early if a node fails to become ready. */
async function change(context: DemoContext, office: Office, rotationSteps: readonly Trust[]): Promise<void> {
  heading(context, '2. The certificate authority (CA) is rotated')
  legend(
    context,
    'The nodes a, b and c accept a certificate only if a CA that they trust signed it.',
    'Each step names a new configuration, and restarts the nodes with it one at a time.',
  )
  let setting = before
  for (const trust of rotationSteps) {
    setting = { ...before, name: describeTrust(trust), trust }
    if (!(await office.rollOut(setting))) return
  }
  heading(context, '3. A new release')
  await office.rollOut({ ...setting, name: 'release 2', version: PEER_VERSION_MAX })
  heading(context, '4. An attacker presents an old certificate of c')
  await office.tryOldCertificate()
}

function describeTrust({ trusts, shows }: Trust): string {
  const trusted = trusts.length > 1 ? 'both CAs' : `the ${trusts.join()} CA`
  return `trust in ${trusted}, and a certificate from the ${shows} CA`
}

/** The nodes, and the customers who send them requests. */
class Office {
  readonly #context: DemoContext
  readonly #world: Simulation<Segment>
  readonly #service: SimulatedService
  readonly #rolling: RollingService
  #isOpen = true
  #sold = 0
  #errors = 0
  #longestMs = 0

  constructor(context: DemoContext, customers: number) {
    this.#context = context
    this.#world = new Simulation({ seed: context.seed, ...SEGMENT_OPTIONS, link: { latencyMs: exponential(2) } })
    this.#service = new SimulatedService(this.#world, NODES)
    this.#rolling = new RollingService(this.#world, this.#service, before)
    for (let n = 1; n <= customers; n++) {
      this.#world.host(`customer ${n}`, ({ clock, random }) => this.#buy(clock, () => random.uniform()))
    }
  }

  async #buy(clock: Clock, draw: () => number): Promise<void> {
    while (this.#isOpen) {
      await sleep(clock, PAUSE_MS * (1 + draw()))
      const { serving } = this.#rolling
      const node = serving[Math.floor(draw() * serving.length)]
      if (node === undefined) continue // the nodes are still starting up
      const sinceMs = clock.now()
      const kind = await new Promise<string>((resolve) => {
        node.update({ kind: 'increment', key: TICKETS, by: 1n }, (outcome) => {
          clock.schedule(1, () => resolve(outcome.kind)) // the response's network delay
        })
      })
      this.#longestMs = Math.max(this.#longestMs, clock.now() - sinceMs)
      if (kind === 'number') this.#sold += 1
      else this.#errors += 1
    }
  }

  say(text: string): void {
    printEvent(this.#context, this.#world.nowMs, text)
  }

  get sales(): string {
    return `${this.#sold} tickets sold, with ${this.#errors} errors; the longest wait was ${Math.round(this.#longestMs)} ms`
  }

  async play(ms: number): Promise<void> {
    for (const endMs = this.#world.nowMs + ms; this.#world.nowMs < endMs;) {
      await this.#world.run(this.#world.nowMs + STEP_MS)
      await sleep(this.#context.clock, STEP_MS)
    }
  }

  /** Restarts the nodes one at a time with this setting. Returns whether all of them run it. */
  async rollOut(setting: Setting): Promise<boolean> {
    this.say(setting.name)
    for (let waitedMs = 0; waitedMs < ROLLOUT_MS_MAX; waitedMs += STEP_MS) {
      const step = this.#rolling.step(setting)
      if (step.kind === 'change') this.say(`  ${step.id} restarts`)
      if (step.kind === 'stop') this.say(`  the rollout stops: ${step.reason}`)
      if (step.kind === 'done' || step.kind === 'stop') return step.kind === 'done'
      await this.play(STEP_MS)
    }
    throw new SceneStuck(`it waited ${ROLLOUT_MS_MAX / 1_000} simulated seconds for the rollout to end`)
  }

  /** Tries to connect with a certificate for node c that was signed by the CA that is no longer trusted. */
  async tryOldCertificate(): Promise<void> {
    // The attacker trusts both CAs, so that only the node can refuse the connection.
    const credentials = this.#rolling.credentials('node/c', { trusts: ['old', 'new'], shows: 'old' })
    let answer = ''
    this.#world.host('finder', async (host) => {
      const transport = new EncryptedTransport(new SimulatedTransport(host), () => credentials)
      const connected = transport.connect({ host: 'a', port: 7_000 }, () => ({ onBytes() {}, onClose() {} }))
      answer = await connected.then(
        () => 'a accepts the connection',
        () => 'a closes the connection',
      )
    })
    await this.play(200)
    this.say(answer)
  }

  /** Closes the box office, and compares the sales confirmed to customers with the stored count. */
  async end(): Promise<void> {
    this.#isOpen = false
    await this.play(200)
    this.say(this.sales)
    this.#service.running[0]?.read({ kind: 'get', key: TICKETS }, (outcome) => {
      const count = outcome.kind === 'value' ? new TextDecoder().decode(outcome.value) : 'nothing'
      this.say(`the stored count is ${count}`)
    })
    await this.play(200)
  }
}

runIfMain(10, import.meta.url)
