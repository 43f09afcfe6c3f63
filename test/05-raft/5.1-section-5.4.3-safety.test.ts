import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Effect } from '#raft/core/effects'
import type { Message, ServerId, Term } from '#raft/core/messages'
import { type Saved, savedAfter } from '#raft/disk/storage'
import { type CaseLog, checkProperty } from '../harness/property.ts'
import { OneServer } from './fixtures/one-server.ts'

type Send = Extract<Effect, { readonly kind: 'send' }>

/**
 * A server with a disk. A save is pending until `disk` completes it, oldest first, and a crash loses all pending saves.
 */
class Voter {
  readonly #story: CaseLog
  #server = new OneServer({})
  #disk: Saved = { term: 0, votedFor: undefined, log: { entries: [] } }
  #pendingSaves: Extract<Effect, { readonly kind: 'save' }>[] = []
  #held: Send[] = []
  /** The candidate to which this server has sent its vote, by term. */
  readonly #promised = new Map<Term, ServerId>()
  #highestTermSent: Term = 0

  constructor(story: CaseLog) {
    this.#story = story
  }

  receives(from: ServerId, message: Message & { readonly kind: 'requestVote' }): void {
    const { term, lastIndex, lastTerm } = message
    this.#story.record(`${from} requests a vote in term ${term}; its log ends at index ${lastIndex}, term ${lastTerm}`)
    this.#server.receives(from, message)
    this.#runEffects()
  }

  timesOut(): void {
    this.#story.record('the election timeout of a expires')
    this.#server.timesOut()
    this.#runEffects()
  }

  disk(): void {
    const save = this.#pendingSaves.shift()
    if (save === undefined) return
    const { term, votedFor } = save
    this.#story.record(`save ${save.save} is on disk: term ${term}, vote for ${votedFor ?? 'no server'}`)
    this.#disk = savedAfter(this.#disk, save)
    this.#server.saves()
    this.#runEffects()
    const due = this.#held.filter(({ afterSave }) => afterSave <= save.save)
    this.#held = this.#held.filter(({ afterSave }) => afterSave > save.save)
    for (const send of due) this.#checkSend(send)
  }

  crash(): void {
    const { term, votedFor } = this.#disk
    this.#story.record(`a crashes, and restarts with term ${term} and a vote for ${votedFor ?? 'no server'}`)
    this.#server = new OneServer({ term, ...(votedFor === undefined ? {} : { votedFor }) })
    this.#pendingSaves = []
    this.#held = []
    this.#disk = { term, votedFor, log: { entries: [] } }
  }

  #runEffects(): void {
    for (const effect of this.#server.effects) {
      if (effect.kind === 'save') this.#pendingSaves.push(effect)
      if (effect.kind !== 'send' || effect.to === 'a') continue
      const onDisk = this.#server.state.saves - this.#pendingSaves.length
      if (effect.afterSave <= onDisk) this.#checkSend(effect)
      else this.#held.push(effect)
    }
  }

  #checkSend({ to, message }: Send): void {
    const { term } = message
    const isVote = message.kind === 'vote' && message.granted
    const candidate = message.kind === 'requestVote' ? 'a' : isVote ? to : undefined
    if (message.kind === 'requestVote') this.#story.record(`a requests a vote from ${to} in term ${term}`)
    else this.#story.record(`a ${isVote ? 'grants' : 'denies'} ${to} a vote in term ${term}`)
    if (term < this.#highestTermSent)
      expect.fail(`a has already sent a message with term ${this.#highestTermSent}: save the term before sending`)
    this.#highestTermSent = term
    if (candidate === undefined) return
    const earlier = this.#promised.get(term) ?? candidate
    if (earlier !== candidate) expect.fail(`a voted for both ${earlier} and ${candidate} in term ${term}`)
    this.#promised.set(term, candidate)
  }
}

describe('Figure 3, Election Safety: at most one leader in a term', () => {
  const step = fc.oneof(
    {
      weight: 5,
      arbitrary: fc.record({
        kind: fc.constant('ask' as const),
        from: fc.constantFrom('b', 'c'),
        term: fc.nat(4),
        lastIndex: fc.nat(1),
        lastTerm: fc.nat(1),
      }),
    },
    { weight: 4, arbitrary: fc.constant({ kind: 'disk' as const }) },
    { weight: 1, arbitrary: fc.constant({ kind: 'timeout' as const }) },
    { weight: 2, arbitrary: fc.constant({ kind: 'crash' as const }) },
  )

  test('for any requests and crashes, a server votes for one candidate per term, and its term never decreases', () =>
    checkProperty(fc.array(step, { maxLength: 20 }), 500, async (steps, story) => {
      const voter = new Voter(story)
      for (const each of steps) {
        if (each.kind === 'timeout') voter.timesOut()
        else if (each.kind === 'disk') voter.disk()
        else if (each.kind === 'crash') voter.crash()
        else voter.receives(each.from, { ...each, kind: 'requestVote' })
      }
    }))
})
