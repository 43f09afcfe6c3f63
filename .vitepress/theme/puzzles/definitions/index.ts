/** Every puzzle's definition, by its ID. */
import type { PuzzleId } from '../catalog.ts'
import type { Puzzle } from '../engine/puzzle.ts'
import { conflict, followerCommit, lateAppend } from './repair.ts'
import { restart, retry, staleRead, twoChanges } from './service.ts'
import { figure8, longestLog, staleCandidate, twoLeaders } from './votes.ts'

export const PUZZLES: Readonly<Record<PuzzleId, Puzzle>> = {
  'two-leaders': twoLeaders,
  conflict,
  'late-append': lateAppend,
  'follower-commit': followerCommit,
  'stale-candidate': staleCandidate,
  'longest-log': longestLog,
  'figure-8': figure8,
  restart,
  retry,
  'stale-read': staleRead,
  'two-changes': twoChanges,
}
