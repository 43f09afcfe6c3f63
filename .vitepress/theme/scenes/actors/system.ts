/** Follows the events of an actor system, and keeps a step for each one that changes the picture. */
import { clip } from '../parts/shapes.ts'
import { duration } from '../script.ts'
import { field, type TraceEvent } from '../trace/events.ts'
import {
  type Actor,
  type BankCalls,
  type Guest,
  type Hop,
  type Letter,
  labelOf,
  orderOf,
  quote,
  type State,
  type Step,
} from './shots.ts'

/** The actor in whose code a call was made, and the message that it was handling. */
interface Origin {
  readonly path: string
  readonly letter?: Letter
}

/** A message that an actor has asked the library to send it. */
interface Reminder extends Pick<Letter, 'label' | 'order' | 'to'> {
  source: 'timer' | 'watch'
}

export class System {
  readonly steps: Step[] = []
  readonly actors = new Map<string, Actor>()
  readonly guests: Guest[] = []
  /** For each order: how often the bank was called, and whether that happened again after its decision. */
  readonly bankCalls = new Map<string, BankCalls>()
  office = ''
  clockMs = 0
  readonly #origins = new Map<number, Origin | undefined>()
  /** What to do when each call ends. */
  readonly #endings = new Map<number, (hasThrown: boolean, result: unknown) => void>()
  readonly #charges = new Map<number, State['charges'][number]>()
  readonly #reminders = new Map<number, Reminder>()
  /** The step that shows each letter arriving in a mailbox. */
  readonly #arrivals = new Map<Letter, Step>()
  /** The children that have yet to take a message. */
  readonly #newborn = new Set<string>()
  readonly #restarting = new Set<string>()
  #letters: Letter[] = []
  #lastId = 0
  /** Whether the bank's set `paid` is being watched. If it was renamed, only the bank's results show a payment. */
  #seesLedger = false

  get state(): State {
    const [actors, charges] = [[...this.actors.values()], [...this.#charges.values()]]
    return structuredClone({ actors, charges, letters: this.#letters, guests: this.guests })
  }

  apply(event: TraceEvent): void {
    const { kind, name, call, caller = 0, value } = event
    this.clockMs = event.atMs
    if (kind === 'return' || kind === 'throw') this.#endings.get(call)?.(kind === 'throw', value)
    if (name === 'paid' && Array.isArray(value)) {
      this.#seesLedger = true
      this.#pay(value)
    }
    if (kind !== 'call') return
    const path = String(field(event.self, 'path'))
    const [first, second] = [field(value, 0), field(value, 1)]
    const origin = this.#origins.get(caller)
    this.#origins.set(call, origin)
    if (path === '' && name !== 'spawn' && name !== 'forget') return // the root of the system isn't drawn
    if (name === 'spawn') this.#spawn(call, `${path}/${first}`)
    else if (name === '#start') this.#start(call, path)
    else if (name === 'tell') this.#tell(call, origin?.path, path, first)
    else if (name === 'receive') this.#receive(call, path, first)
    else if (name === '#begin') this.#remind(call, origin?.path ?? '', first)
    else if (name === 'watch') Object.assign(this.#reminders.get(caller) ?? {}, { source: 'watch' })
    else if (name === 'lose') this.#lose(path, first)
    else if (name === 'fail') this.#fail(path, String(first))
    else if (name === 'restart') this.#restarting.add(path)
    else if (name === 'forget') Object.assign(this.actors.get(`${path}/${first}`) ?? {}, { isStopped: true })
    else if (name === 'charge') this.#charge(call, origin)
    else if (name === 'log') this.#answer(origin?.path, String(first), String(second))
  }

  #spawn(call: number, path: string): void {
    this.#endings.set(call, (hasThrown) => {
      if (hasThrown) return
      this.actors.set(path, { path, failure: undefined, isStopped: false })
      if (path.lastIndexOf('/') > 0) this.#newborn.add(path)
    })
  }

  #start(call: number, path: string): void {
    this.#origins.set(call, { path })
    if (!this.#restarting.delete(path)) return
    Object.assign(this.actors.get(path) ?? {}, { failure: undefined })
    this.#shoot(`The supervisor restarts ${path}, which keeps its mailbox.`, 1.5)
  }

  #tell(call: number, sender: string | undefined, to: string, message: unknown): void {
    const name = field(message, 'reply', 'path')
    const isGuest = sender === undefined && labelOf(message) === 'book' && typeof name === 'string' && name[0] !== '/'
    const letter = this.#post(sender ?? (isGuest ? name : ''), to, message)
    const seat = String(field(message, 'order', 'seat'))
    if (isGuest) {
      this.office ||= to
      this.guests.push({ name, order: letter.order, seat, answer: '', answers: 0, hasBooked: false, hasPaid: false })
    }
    const isBusy = this.#letters.some((each) => each.to === to && each.state === 'handled')
    const sentence = `${quote(letter)} goes to ${to}${isBusy ? ', which is busy, so the message waits' : ''}.`
    this.#arrivals.set(letter, this.#shoot(sentence, 1.3))
    this.#endings.set(call, (hasThrown) => {
      if (!hasThrown) return
      letter.state = 'lost'
      this.#shoot(`The mailbox of ${to} rejects ${quote(letter)}.`, 1.5)
    })
  }

  #receive(call: number, path: string, message: unknown): void {
    Object.assign(this.actors.get(path) ?? {}, { failure: undefined })
    const letter = this.#queued(path, message) ?? this.#post(path, path, message)
    letter.state = 'handled'
    this.#origins.set(call, { path, letter })
    this.#endings.set(call, (hasThrown) => {
      if (hasThrown) letter.state = 'lost'
      else this.#letters = this.#letters.filter((each) => each !== letter)
    })
    const arrival = this.#arrivals.get(letter)
    const isToNewActor = this.#newborn.delete(path)
    if (arrival === undefined) {
      this.#shoot(`The ${this.#sourceOf(letter)} of ${path} sends it ${quote(letter)}.`, 0.9)
    } else if (arrival.clockMs === this.clockMs) {
      this.steps.splice(this.steps.indexOf(arrival), 1)
      this.#shoot(`${quote(letter)} goes to ${path}.`, 1, { letter, isToNewActor }).taken = letter
    } else {
      this.#shoot(
        `After ${duration(this.clockMs - arrival.clockMs)}, ${path} takes ${quote(letter)} from its mailbox.`,
        1.5,
      ).taken = letter
    }
  }

  #remind(call: number, to: string, message: unknown): void {
    const reminder: Reminder = { to, label: labelOf(message), order: orderOf(message), source: 'timer' }
    this.#reminders.set(call, reminder)
    this.#endings.set(call, (hasThrown) => {
      if (!hasThrown && reminder.source === 'timer') this.#shoot(`${to} schedules ${quote(reminder)} for later.`, 1.2)
    })
  }

  #sourceOf(letter: Letter): string {
    const matching = [...this.#reminders.values()].filter(
      (each) => each.to === letter.to && quote(each) === quote(letter),
    )
    const sources = new Set(matching.map(({ source }) => source))
    return sources.size === 1 ? [...sources].join() : 'watch or timer'
  }

  #lose(path: string, message: unknown): void {
    const letter = this.#queued(path, message) ?? this.#post(path, path, message)
    letter.state = 'lost'
    this.#shoot(`${path} never gets ${quote(letter)}: it is a dead letter.`, 1.5)
  }

  #fail(path: string, failure: string): void {
    Object.assign(this.actors.get(path) ?? {}, { failure })
    const lost = this.#letters.find(({ state, to }) => state === 'lost' && to === path)
    this.#shoot(`${path} crashes with “${clip(failure, 70)}”${lost ? `, and ${quote(lost)} is gone` : ''}.`, 2.2)
  }

  #charge(call: number, origin: Origin | undefined): void {
    const [from, order] = [origin?.path ?? '', origin?.letter?.order ?? '']
    const calls = this.bankCalls.get(order) ?? { count: 0, isDecided: false, isRepeated: false }
    this.bankCalls.set(order, calls)
    calls.count += 1
    calls.isRepeated ||= calls.isDecided
    this.#charges.set(call, { from, order })
    this.#endings.set(call, (hasThrown, result) => {
      this.#charges.delete(call)
      calls.isDecided ||= !hasThrown
      if (result === true && !this.#seesLedger) this.#pay([order])
    })
    const last = this.steps.at(-1)
    if (last?.clockMs === this.clockMs && last.taken !== undefined && last.taken === origin?.letter) {
      Object.assign(last, { state: this.state, callsBank: true })
    } else {
      this.#shoot(`${from || 'The program'} calls the bank.`, 0.7)
    }
  }

  /** Customers aren't actors, so their answers come from the program's log. */
  #answer(sender: string | undefined, name: string, text: string): void {
    const guest = this.guests.find((each) => each.name === name)
    if (guest === undefined) return
    const answer = /^← (.*) \(seat/s.exec(text)?.[1]
    if (answer === undefined) {
      if (text !== 'gives up') return
      guest.answer = text
      this.#shoot(`${name} gives up.`, 1.2)
      return
    }
    guest.answer = answer
    guest.hasBooked ||= answer === 'booked'
    guest.answers += 1
    const letter = this.#post(sender ?? name, name, { kind: answer, order: { id: guest.order } })
    this.#shoot(`${name} receives “${clip(answer, 40)}”.`, 1.2)
    this.#letters = this.#letters.filter((each) => each !== letter)
  }

  #pay(orders: readonly unknown[]): void {
    for (const guest of this.guests) guest.hasPaid ||= orders.includes(guest.order)
  }

  #post(from: string, to: string, message: unknown): Letter {
    const letter: Letter = {
      id: ++this.#lastId,
      label: labelOf(message),
      order: orderOf(message),
      from,
      to,
      state: 'queued',
    }
    this.#letters.push(letter)
    return letter
  }

  #queued(path: string, message: unknown): Letter | undefined {
    const queue = this.#letters.filter(({ to, state }) => to === path && state === 'queued')
    return queue.find(({ label, order }) => label === labelOf(message) && order === orderOf(message))
  }

  #shoot(sentence: string, beats: number, hop?: Hop): Step {
    const step: Step = { state: this.state, clockMs: this.clockMs, sentence, beats, ...(hop && { hop }) }
    this.steps.push(step)
    this.#letters = this.#letters.filter((letter) => letter.state !== 'lost')
    return step
  }
}
