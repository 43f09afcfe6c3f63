/** The box office of chapter 4's opening, whether it is a loop or an actor, and a shot of it after each change. */
import { listOf } from '../../list-of.ts'
import { clip } from '../parts/shapes.ts'
import type { Cue } from '../script.ts'

export interface Request {
  readonly id: number
  readonly name: string
  /** `outside` is a request whose sender waits for room. `lost` is one that failed its handler, or was never handled. */
  place: 'outside' | 'mailbox' | 'desk' | 'seat' | 'done' | 'lost'
  payment: '' | 'asked' | 'paid' | 'declined'
}

export interface OfficeState {
  readonly requests: readonly Request[]
  readonly status: 'absent' | 'running' | 'crashed' | 'restarting' | 'ended'
  /** The variable `seatsLeft`, while it exists. */
  readonly seatsLeft: string | undefined
  /** The supervisor's decision about the latest failure, until the box office carries on. */
  readonly directive: string
  readonly printed: string
}

export interface OfficeShot extends Cue, OfficeState {}

const BEAT_MS = 1_200
const NAMED_MAX = 5

export class Office {
  /** What the program calls the place where requests wait. */
  readonly queue: 'channel' | 'mailbox'
  readonly shots: OfficeShot[] = []
  readonly requests: Request[] = []
  status: OfficeState['status'] = 'absent'
  seatsLeft: string | undefined
  directive = ''
  clockMs = 0
  /** Whether `seatsLeft` belongs to the running loop or actor, and so ends with it. */
  ownsCounter = false
  /** The time of the shot that shows the latest restart. */
  restartMs: number | undefined
  #printed = ''
  #nextMs = 0
  #starts = 0
  /** The requests that have arrived since the last shot of anything else. */
  #arrivals: Request[] = []

  constructor(queue: Office['queue']) {
    this.queue = queue
  }

  get atDesk(): Request | undefined {
    return this.requests.find(({ place }) => place === 'desk')
  }

  add(name: string): Request {
    const request: Request = { id: this.requests.length, name, place: 'outside', payment: '' }
    this.requests.push(request)
    return request
  }

  /** Returns the oldest request of this customer that has yet to be taken. */
  waiting(name: string): Request {
    return (
      this.requests.find((each) => each.name === name && ['outside', 'mailbox'].includes(each.place)) ?? this.add(name)
    )
  }

  arrive(request: Request | undefined): void {
    if (request?.place !== 'outside') return
    request.place = 'mailbox'
    const isSameBurst = this.#arrivals.length > 0 && this.shots.at(-1)?.clockMs === this.clockMs
    const arrivals = [...(isSameBurst ? this.#arrivals : []), request]
    if (isSameBurst) this.#nextMs = this.shots.pop()?.atMs ?? 0
    const who = arrivals.length > NAMED_MAX ? `${arrivals.length} customers` : listOf(arrivals.map(({ name }) => name))
    const sends = arrivals.length > 1 ? 'send requests' : 'sends a request'
    this.shoot(
      `${who} ${sends}${this.status === 'ended' ? `. The send succeeds, but nothing reads the ${this.queue}` : ''}.`,
    )
    this.#arrivals = arrivals
  }

  start(): void {
    this.status = 'running'
    const state = this.ownsCounter ? `, and sets seatsLeft to ${this.seatsLeft}` : ''
    if (++this.#starts > 1) this.restartMs = this.#nextMs
    const waiting = this.requests.filter(({ place }) => place === 'mailbox').length
    const kept =
      waiting > 0 ? ` The ${this.queue} still has ${waiting === 1 ? 'a request' : `${waiting} requests`}.` : ''
    this.shoot(
      this.#starts > 1 ? `The box office starts again${state}.${kept}` : `The box office starts${state}.`,
      this.#starts > 1 ? 2.4 : 1,
    )
    this.directive = ''
  }

  take(name: string): void {
    this.finish()
    this.waiting(name).place = 'desk'
    Object.assign(this, { status: 'running', directive: '' })
    this.shoot(`The box office takes ${name}’s request.`)
  }

  finish(place: 'done' | 'lost' = 'done'): void {
    const request = this.atDesk
    if (request) request.place = place
  }

  /** Shows the call of the bank in the shot that has just taken the request, if there is one. */
  askBank(request: Request): void {
    request.payment = 'asked'
    const taking = `The box office takes ${request.name}’s request`
    if (this.shots.at(-1)?.sentence !== `${taking}.`)
      return this.shoot(`The box office asks the bank about ${request.name}’s card.`)
    this.#nextMs = this.shots.pop()?.atMs ?? 0
    this.shoot(`${taking}, and asks the bank.`)
  }

  discardState(status: OfficeState['status']): void {
    this.status = status
    if (this.ownsCounter) this.seatsLeft = undefined
    this.ownsCounter = false
  }

  /** A customer is seated when the program says so. Any other line only appears below the picture. */
  print(line: string): void {
    this.#printed = clip(line, 80)
    const taken = this.requests.filter(({ place }) => place === 'desk' || place === 'done')
    const seated = taken.findLast(({ name }) => ` ${line}`.includes(` ${name} has a seat`))
    const last = this.shots.at(-1)
    if (seated) {
      seated.place = 'seat'
      this.shoot(`${seated.name} has a seat.`, 0.9)
    } else if (last?.clockMs === this.clockMs) {
      this.shots[this.shots.length - 1] = { ...last, printed: this.#printed }
    }
  }

  shoot(sentence: string, beats = 1): void {
    const { status, seatsLeft, directive, clockMs } = this
    const requests = this.requests.map((request) => ({ ...request }))
    this.shots.push({
      atMs: this.#nextMs,
      clockMs,
      sentence,
      requests,
      status,
      seatsLeft,
      directive,
      printed: this.#printed,
    })
    this.#nextMs += Math.round(beats * BEAT_MS)
    this.#arrivals = []
  }
}
