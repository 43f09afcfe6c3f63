/**
 * A load generator that writes keys and reads them back. It tracks the acknowledged writes in the browser, so it
 * detects a lost write regardless of what happens to the nodes.
 *
 * Each write uses a new key, so a write with an unknown outcome is safe to retry. This file doesn't touch the DOM.
 */

/** The number of concurrent writers. A browser allows six connections to a server, and the page needs some too. */
const WRITERS = 3
/** Each writer's delay between writes, to keep the nodes busy without saturating them. */
const PACE_MS = 50
/** The timeout for a write. A write that times out is retried, possibly under a new leader. */
const TIMEOUT_MS = 1_500
const RETRY_MS = 250
const VERIFY_INTERVAL_MS = 700
/** The TTL of the keys. The page verifies them for only half of this time. */
const TTL_MS = 600_000
const PAGE_KEYS = 1_000

/** Marks a serialized load that was still writing. */
const WRITES = 'writes'

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))

export class Load {
  /** The prefix of this load's keys. */
  prefix
  startedMs
  isWriting = false
  /** The error that stopped the load, if any. */
  error
  /** The reason for the most recent failed write. */
  lastFailure
  /** The number of writes started. Their serials count from 0. */
  started = 0
  /** The unconfirmed writes by serial: `sent`, `refused`, or `unknown` if the write may have taken effect. */
  pending = new Map()
  /** The duration of the slowest write, including retries. It is unknown if a previous page began the load. */
  slowestMs
  /** The result of the last verification: how many keys were expected, and which were missing. */
  last = { expected: 0, lost: [] }
  /** The result of the last verification through each node. */
  byNode = new Map()
  #connection
  #writers = 0
  /** Whether the load was still writing when the previous page was left. */
  #wasWriting

  /** Creates a new load, or resumes one that a previous page serialized with `toString`. */
  constructor(connection, text = '') {
    this.#connection = connection
    const [, name, startedMs, started, pending, writes] = /^(\w{4})\.(\d+)\.(\d+)\.([\d-]*)\.(\w*)$/.exec(text) ?? []
    this.prefix = `load:${name ?? Math.random().toString(36).slice(2, 6).padEnd(4, '0')}:`
    this.startedMs = Number(startedMs ?? Date.now())
    this.started = Number(started ?? 0)
    for (const serial of pending?.split('-') ?? []) if (serial !== '') this.pending.set(Number(serial), 'unknown')
    this.#wasWriting = writes === WRITES
    if (this.started === 0) this.slowestMs = 0
  }

  /** Serializes the state that another page needs to resume the load. */
  toString() {
    const pending = [...this.pending.keys()].join('-')
    return [this.prefix.slice(5, 9), this.startedMs, this.started, pending, this.isWriting ? WRITES : ''].join('.')
  }

  get confirmed() {
    return this.started - this.pending.size
  }

  /** Whether the keys are still expected to exist. */
  get isActive() {
    return Date.now() < this.startedMs + TTL_MS / 2
  }

  /** Whether the load can continue writing. */
  get canContinue() {
    return this.isActive && this.error === undefined
  }

  start() {
    this.isWriting = true
    for (; this.#writers < WRITERS; this.#writers++) void this.#write() // a stopped writer may still be finishing
  }

  stop() {
    this.isWriting = false
  }

  async #write() {
    while (this.isWriting && this.canContinue) {
      const serial = this.started++
      const startedMs = Date.now()
      this.pending.set(serial, 'sent')
      await this.#writeUntilConfirmed(serial)
      if (this.slowestMs !== undefined) this.slowestMs = Math.max(this.slowestMs, Date.now() - startedMs)
      await sleep(PACE_MS)
    }
    this.#writers--
    this.isWriting = false
  }

  /** Retries a write until it is known to have taken effect. */
  async #writeUntilConfirmed(serial) {
    while (this.pending.has(serial) && this.canContinue) await this.#send(serial)
  }

  async #send(serial) {
    const path = `/keys/${this.#keyOf(serial)}?expiresAfterMs=${TTL_MS}`
    const request = { method: 'PUT', body: String(serial) }
    const response = await this.#connection.fetch(path, TIMEOUT_MS, request).catch(() => undefined)
    if (response?.ok) return this.pending.delete(serial)
    const { applied = 'unknown', detail } = (await response?.json().catch(() => undefined)) ?? {}
    if (!this.pending.has(serial)) return // a read has confirmed it in the meantime
    if (applied !== 'no') this.pending.set(serial, 'unknown')
    else if (this.pending.get(serial) === 'sent') this.pending.set(serial, 'refused')
    this.lastFailure = detail
    if (response !== undefined && response.status < 500)
      this.error = detail ?? `the node responded with status ${response.status}`
    await sleep(RETRY_MS)
  }

  #keyOf(serial) {
    return `${this.prefix}${String(serial).padStart(5, '0')}`
  }

  /** Repeatedly reads all keys back, through each node in turn. `nodes()` returns the responsive nodes. */
  async verify(nodes) {
    for (const serial of this.pending.keys()) void this.#writeUntilConfirmed(serial) // started by a previous page
    if (this.#wasWriting) this.start()
    for (let turn = 0; this.isActive; turn++) {
      const responding = nodes()
      const node = responding[turn % responding.length]
      const startedMs = Date.now()
      const isRead = node !== undefined && (await this.#verifyThrough(node).catch(() => false))
      const tookMs = isRead ? Date.now() - startedMs : 0
      await sleep(Math.max(VERIFY_INTERVAL_MS, 2 * tookMs)) // slow down as the number of keys grows
    }
  }

  /** Resolves with whether all keys could be read. A failed read proves nothing. */
  async #verifyThrough(node) {
    const confirmed = Array.from({ length: this.started }, (_, serial) => serial).filter(
      (serial) => !this.pending.has(serial),
    )
    const found = new Set()
    let next = `/keys?prefix=${this.prefix}&limit=${PAGE_KEYS}`
    while (next !== undefined) {
      const path = next.replace('/keys', `/dashboard/keys/${encodeURIComponent(node)}`)
      const response = await this.#connection.fetch(path, 2 * TIMEOUT_MS)
      if (!response.ok) return false
      const page = await response.json()
      for (const { key } of page.keys) found.add(key)
      next = page.next
    }
    const keys = confirmed.map((serial) => this.#keyOf(serial))
    this.last = { node, expected: keys.length, lost: keys.filter((key) => !found.has(key)) }
    this.byNode.set(node, this.last)
    // An unacknowledged write whose key exists did take effect.
    for (const serial of [...this.pending.keys()]) if (found.has(this.#keyOf(serial))) this.pending.delete(serial)
    return true
  }
}
