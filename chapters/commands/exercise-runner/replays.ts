/**
 * A setup file that writes the trace of a failed simulated check to `.data/replays/`, where the /replay page finds it.
 * The checks themselves never access the disk.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach } from 'vitest'
import type {} from './check-meta.ts'

const folder = join(import.meta.dirname, '../../../.data/replays')

afterEach(({ task }) => {
  const { replay } = task.meta
  if (replay === undefined) return
  delete task.meta.replay // the trace is saved here, so the report does not need it
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, `${replay.name}.jsonl`), replay.lines)
})
