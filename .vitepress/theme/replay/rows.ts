/** Turns events into the rows of the replay, which the reader steps through and filters. */
import { isFault, NO_HOST, type ReplayEvent } from '#message-passing/simulation/replay'
import { labelOf } from '#message-passing/simulation/trace'
import { rowsOf } from '#message-passing/simulation/trace-rows'
import { changesOf, isRecord } from './changes.ts'
import { cut, describeEvent } from './describe-event.ts'
import { type HostTimeline, isSameFault } from './hosts.ts'

/** One event, or all the link events of one partition. */
export interface Row {
  /** The index of the (first) event. */
  readonly index: number
  readonly event: ReplayEvent
  /** The host on whose lane the row is drawn, or `NO_HOST`. */
  readonly host: string
  /** The other end of a message. */
  readonly peer: string | undefined
  readonly role: 'message' | 'state' | 'disk' | 'log' | 'fault' | 'gap' | 'violation'
  /** A message's type, or else the role in parentheses. */
  readonly type: string
  /** The text in the diagram. */
  readonly label: string
  readonly sentence: string
  /** All of the message or text. */
  readonly detail: string
  /** What the text filter searches. It has no quotes or message IDs, and includes a reply's request and disk keys. */
  readonly searchable: string
  /** For the arrival or loss of a message, the row that sent it. */
  readonly sent: Row | undefined
  /** For a reply in Maelstrom's protocol, the row that sent the request. */
  readonly request?: Row | undefined
  /** For a send, the rows in which its copies arrive or are lost. */
  readonly ends: Row[]
}

const SENTENCE_CHARS_MAX = 240

export class RowList {
  readonly rows: Row[] = []
  readonly #events: readonly ReplayEvent[]
  readonly #hosts: HostTimeline
  readonly #sends = new Map<number, Row>()
  /** By sender and `msg_id`. */
  readonly #requests = new Map<string, Row>()

  constructor(events: readonly ReplayEvent[], hosts: HostTimeline) {
    this.#events = events
    this.#hosts = hosts
  }

  /** Adds the row of the next event. A state that equals the previous one gets no row. */
  add(event: ReplayEvent, index: number): void {
    if (isSameFault(event, this.#events[index - 1])) return
    const role = roleOf(event)
    const host = event.kind === 'broken' ? NO_HOST : event.host
    const sentence = describeEvent(event)
    const label = event.kind === 'note' ? event.text : sentence
    const detail = event.disk?.map(({ key, value = 'nothing' }) => `${key} = ${value}`).join('\n') ?? label
    const plain = { index, event, host, peer: undefined, role, type: `(${role})`, label, sentence, detail }
    const parts = {
      ...plain,
      sent: undefined,
      ends: [],
      request: this.#requestOf(event),
      ...this.#specifics(event, index),
    }
    const keys = event.disk?.map(({ key }) => `key:${key}`) ?? []
    const text = [parts.sentence, parts.detail, parts.request?.detail ?? '', ...keys].join(' ')
    const row: Row = { ...parts, searchable: text.replaceAll(/"(?:msg_id|in_reply_to)":\d+|"/g, '') }
    if (role === 'state' && row.label === '' && index > 0) return
    if (event.kind === 'send') this.#sends.set(event.id, row)
    if (event.kind === 'send' && isRecord(event.message) && 'msg_id' in event.message)
      this.#requests.set(`${host} ${event.message.msg_id}`, row)
    row.sent?.ends.push(row)
    this.rows.push(row)
  }

  #requestOf(event: ReplayEvent): Row | undefined {
    if (event.kind !== 'send') return 'id' in event ? this.#sends.get(event.id)?.request : undefined
    return isRecord(event.message) ? this.#requests.get(`${event.to} ${event.message.in_reply_to}`) : undefined
  }

  #specifics(event: ReplayEvent, index: number): Partial<Row> {
    if (event.kind === 'send') return { ...describeMessage(event.message), peer: event.to }
    if (event.kind === 'receive') {
      const sent = this.#sends.get(event.id)
      const { type, label, detail } = sent ?? describeMessage(event.message)
      return { type, label, detail, sent, peer: event.from }
    }
    if (event.kind === 'lose') {
      const sent = this.#sends.get(event.id)
      if (sent === undefined) return { peer: event.to }
      const sentence = `lost${event.why === 'lost' ? '' : ` (${event.why})`} from ${event.host} to ${event.to}: ‘${cut(sent.label, SENTENCE_CHARS_MAX)}’`
      return { type: sent.type, label: `lost: ${sent.label}`, detail: sent.detail, sentence, sent, peer: event.to }
    }
    if (event.kind === 'state') {
      const disk = (event.disk ?? []).map(
        ({ key, value, unsynced }) => `${unsynced ? 'writes' : 'has synced'} ${key} = ${value}`,
      )
      const label = [...changesOf(this.#hosts.stateAt(event.host, index - 1), event.state), ...disk].join('; ')
      return { label, detail: label, sentence: `${event.host}: ${cut(label, SENTENCE_CHARS_MAX)}` }
    }
    return 'to' in event ? this.#links(event, index) : {}
  }

  #links(first: ReplayEvent, index: number): Partial<Row> {
    let end = index + 1
    while (isSameFault(first, this.#events[end])) end++
    const links = this.#events.slice(index, end)
    const [merged] = rowsOf(links, [...new Set(links.flatMap((link) => ('to' in link ? [link.host, link.to] : [])))])
    const text = links.length > 1 && merged?.kind === 'everywhere' ? `links ${merged.text}` : describeEvent(first)
    return { host: NO_HOST, label: text, sentence: text, detail: text }
  }
}

function roleOf(event: ReplayEvent): Row['role'] {
  if (isFault(event)) return 'fault'
  if (event.kind === 'broken') return 'violation'
  if (event.kind === 'state') return 'state'
  if (event.topic !== undefined) return event.topic === 'gap' ? 'gap' : 'disk'
  return 'id' in event ? 'message' : 'log'
}

function describeMessage(message: unknown): Pick<Row, 'type' | 'label' | 'detail'> {
  const label = labelOf(message) || '(empty)'
  const { inWords: _label, ...fields } = isRecord(message) ? message : {}
  const name = fields.type ?? fields.kind
  const type = typeof name === 'string' ? name : (/[a-z][\w-]*/i.exec(label)?.[0] ?? 'other')
  const hasFields = typeof name === 'string' && Object.keys(fields).length > 1
  const detail = hasFields ? JSON.stringify(fields) : label
  return { type, label, detail: typeof fields.abridged === 'string' ? fields.abridged : detail }
}

/** Whether the row is one that the reader can jump between: a fault, a cited event or the violation. */
export function isLandmark({ role, event }: Row): boolean {
  return role === 'fault' || role === 'violation' || event.cited !== undefined
}
