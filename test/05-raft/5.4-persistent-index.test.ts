import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Save } from '#raft/core/effects'
import type { Index } from '#raft/core/messages'
import type { RaftState } from '#raft/core/state'
import { type Saved, savedAfter } from '#raft/disk/storage'
import { noteSaved, type Unsaved } from '#raft/persistence'
import { type CaseLog, checkProperty } from '../harness/property.ts'
import { append, formatSave, replace, startedServer, vote, write } from './fixtures/log-changes.ts'
import { formatState } from './fixtures/wal-history.ts'

describe('durableIndex', () => {
  test('advances to the end of the completed save, not to the current end of the log', () => {
    const { state, unsaved } = startedServer([1, 1])
    append(state, unsaved, 1)
    unsaved.take()
    append(state, unsaved, 3)
    unsaved.take()
    expect(
      state.durableIndex,
      'durableIndex may advance only when a save completes, and not when it is requested',
    ).toBe(2)
    noteSaved(state, 1)
    expect(
      state.durableIndex,
      'a completed save must advance durableIndex only to its own lastIndex in state.pending, because the log may have grown since',
    ).toBe(3)
    noteSaved(state, 2)
    expect(
      state.durableIndex,
      'a completed save must advance durableIndex to the last index that take recorded for it in state.pending',
    ).toBe(6)
  })

  test('moves back when the log is truncated', () => {
    const { state, unsaved } = startedServer([1, 1, 1, 1, 1])
    write(state, unsaved, 3, [2, 2, 2])
    expect(
      state.durableIndex,
      'markLog must lower durableIndex to the entry before the change, because the disk’s later entries are outdated',
    ).toBe(2)
    unsaved.take()
    noteSaved(state, 1)
    expect(
      state.durableIndex,
      'a completed save must advance durableIndex to the last index that take recorded for it in state.pending',
    ).toBe(5)
  })

  test('does not count a pending save for entries that were replaced in the meantime', () => {
    const { state, unsaved } = startedServer([])
    append(state, unsaved, 5)
    unsaved.take()
    write(state, unsaved, 3, [2, 2, 2])
    unsaved.take()
    noteSaved(state, 1)
    const rule = 'save 1 wrote five entries, and then entries 3 to 5 were replaced'
    expect(
      state.durableIndex,
      `markLog must lower the lastIndex of every pending save to the entry before the change (${rule})`,
    ).toBe(2)
    noteSaved(state, 2)
    expect(
      state.durableIndex,
      'a completed save must advance durableIndex to the last index that take recorded for it in state.pending',
    ).toBe(5)
  })

  test('does not count any of several pending saves for replaced entries', () => {
    const { state, unsaved } = startedServer([])
    for (let n = 0; n < 3; n++) {
      append(state, unsaved, 2)
      unsaved.take()
    }
    write(state, unsaved, 2, [2])
    unsaved.take()
    const rule = 'saves 1 to 3 were pending, up to entries 2, 4 and 6, when all entries from index 2 on were replaced'
    for (const save of [1, 2, 3]) {
      noteSaved(state, save)
      expect(state.durableIndex, `${rule}. Save ${save} is complete: lower the lastIndex of every pending save`).toBe(1)
    }
    noteSaved(state, 4)
    expect(
      state.durableIndex,
      'a completed save must advance durableIndex to the last index that take recorded for it in state.pending',
    ).toBe(2)
  })

  test('treats a completed save as completing all earlier ones', () => {
    const { state, unsaved } = startedServer([])
    for (let n = 0; n < 3; n++) {
      append(state, unsaved, 2)
      unsaved.take()
    }
    unsaved.markVote()
    unsaved.take()
    noteSaved(state, 4)
    expect(state.durableIndex, 'saves reach the disk in order, so saves 1 to 3 and their entries are durable too').toBe(
      6,
    )
    expect(state.pending, 'noteSaved must remove the completed save and all earlier ones from state.pending').toEqual(
      [],
    )
  })

  test('is correct when saves complete together and a later one replaces entries of an earlier one', () => {
    const { state, unsaved } = startedServer([])
    append(state, unsaved, 5)
    unsaved.take()
    write(state, unsaved, 3, [2, 2])
    unsaved.take()
    write(state, unsaved, 2, [3])
    unsaved.take()
    const rule = 'save 1 ended at entry 5, save 2 replaced the entries from index 3, and save 3 those from index 2'
    noteSaved(state, 2)
    expect(state.durableIndex, `${rule}. Saves 1 and 2 are complete, so only entry 1 of the log is on disk`).toBe(1)
    noteSaved(state, 3)
    expect(state.durableIndex, `${rule}. The disk now has both entries of the log`).toBe(2)
  })

  test('is where disk and log match, for any appends, replacements and saves, and replaying the saves restores the log', () =>
    checkProperty(fc.array(step, { maxLength: 25, size: 'max' }), 300, async (steps, story) => {
      const { state, unsaved } = startedServer([1, 1])
      let disk: Saved = { term: state.term, votedFor: undefined, log: { entries: [...state.log.entries] } }
      const pendingSaves: Save[] = []
      for (const { kind, count } of steps) {
        if (kind === 'done') {
          const done = pendingSaves.splice(0, count)
          for (const save of done) disk = savedAfter(disk, save)
          const last = done.at(-1)
          if (last === undefined) continue
          story.record(`save ${last.save} completes`)
          noteSaved(state, last.save)
        } else if (kind === 'save') pendingSaves.push(...takeSave(state, unsaved, disk, pendingSaves, story))
        else applyChange(kind, count, state, unsaved, story)
        const rule = 'durableIndex must be the index up to which the completed saves match the log'
        expect(state.durableIndex, rule).toBe(lastSharedIndex(disk, state))
      }
    }))
})

const step = fc.record({
  kind: fc.constantFrom('append', 'replace', 'vote', 'save', 'save', 'done'),
  count: fc.integer({ min: 1, max: 4 }),
})

function applyChange(
  kind: 'append' | 'replace' | 'vote',
  count: number,
  state: RaftState,
  unsaved: Unsaved,
  story: CaseLog,
): void {
  const { length } = state.log.entries
  if (kind === 'append') {
    append(state, unsaved, count)
    story.record(
      count === 1 ? `entry ${length + 1} is appended` : `entries ${length + 1} to ${length + count} are appended`,
    )
  } else if (kind === 'replace') {
    replace(state, unsaved, count)
    story.record(`the log from index ${state.log.entries.length} on is replaced by one entry of term ${state.term}`)
  } else {
    vote(state, unsaved)
    story.record(`term ${state.term} starts, with a vote for b`)
  }
}

/** Requests a save, and checks that the disk will have the current state once all saves up to this one complete. */
function takeSave(
  state: RaftState,
  unsaved: Unsaved,
  disk: Saved,
  pendingSaves: readonly Save[],
  story: CaseLog,
): readonly Save[] {
  const { afterSave } = unsaved
  const save = unsaved.take()
  story.record(`a save is requested, and take() returns ${formatSave(save)}`)
  expect(state.saves, 'afterSave must be the number of the save that covers all changes').toBe(afterSave)
  const saves = save === undefined ? [] : [save]
  let later: Saved = { ...disk, log: { entries: [...disk.log.entries] } }
  for (const each of [...pendingSaves, ...saves]) later = savedAfter(later, each)
  const [found, expected] = [formatState(later), formatState(state)]
  expect(found, "once all saves complete, the disk must have the server's state").toBe(expected)
  return saves
}

/** Returns the index up to which the disk and the log have identical entries. */
function lastSharedIndex({ log: { entries } }: Saved, { log }: RaftState): Index {
  const differing = log.entries.findIndex((entry, at) => entry !== entries[at])
  return differing < 0 ? log.entries.length : differing
}
