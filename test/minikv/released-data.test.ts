/** A node's data directory from release 0.4.0, whose own replica wrote `released-0.4.0/raft-a.wal`. */
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { Replica } from '#minikv/replica'
import { temporaryFolder } from '../harness/temporary-folder.ts'

test('a log of 0.4.0 opens with its vote and its entries, and records the members at the next term', async () => {
  const directory = temporaryFolder('minikv-released')
  onTestFinished(() => rmSync(directory, { recursive: true }))
  cpSync(join(import.meta.dirname, 'released-0.4.0'), directory, { recursive: true })
  const [sent, applied]: [string[], unknown[]] = [[], []]
  const contextOf = (members: string): Parameters<typeof Replica.start>[0] => ({
    id: 'a',
    members: [...members],
    directory,
    send: (_, { type }) => sent.push(type),
    onStatus: () => {},
    onApplied: (id, replies) => applied.push([id, ...replies]),
  })
  // It voted for c in term 2. Its log has an empty entry, "first" twice, and "second", which overwrote another.
  const replica = await Replica.start(contextOf('abc'))
  await replica.handle([
    { type: 'voteRequest', from: 'b', term: 2, lastIndex: 9, lastTerm: 2 },
    { type: 'append', from: 'b', term: 3, previousIndex: 4, previousTerm: 2, entries: [], commitIndex: 4 },
  ])
  await replica.stop()
  expect(sent).not.toContain('vote')
  expect(applied.flat()).toMatchObject(['first', { value: 1n }, 'second', { value: 2n }])
  await expect(Replica.start(contextOf('ab'))).rejects.toThrow('a,b,c before, and now a,b')
})
