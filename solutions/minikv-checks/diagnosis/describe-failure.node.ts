/** Turns a run that has failed into a report, with its diagnosis and its replay file. */

import { clusterIn } from '#minikv-checks/cluster/cluster.node'
import { diagnose } from '#minikv-checks/diagnosis/diagnose'
import { Evidence, type Records } from '#minikv-checks/diagnosis/evidence'
import { saveReplay } from '#minikv-checks/diagnosis/replay.node'
import type { BrokenRule } from '#minikv-checks/harness/broken-rule'
import type { Check } from '#minikv-checks/harness/check'
import { placesIn } from '#minikv-checks/harness/exceptions.node'
import type { Job } from '#minikv-checks/harness/job'
import { isTaught } from '#minikv-checks/harness/lessons'
import { limitNote } from '#minikv-checks/harness/limits'
import { outputStack } from '#minikv-checks/harness/output'
import { brokenOf, type Result, type Shrunk, withoutPaths } from '#minikv-checks/harness/run-job.node'
import { saveRun } from '#minikv-checks/harness/saved-run.node'
import { Broken, tell } from '#minikv-checks/harness/story'
import type { Failure } from '#minikv-checks/report'
import { isBefore } from '#minikv-checks/step-order'

/** Describes a result of `runJob`. `id` is the check's step or checkpoint. */
export function describeFailure(shrunk: Shrunk, check: Check, job: Job, id: string): Failure {
  const { seed, simulationSeed, plan, outcome, violation } = shrunk
  const { recording, lab } = outcome
  const untaught = untaughtOf(outcome)
  const symptom = brokenOf(violation)
  const isCause = untaught !== undefined && symptom.cause === undefined && isTaught(untaught.lesson, job.target)
  const found = isCause ? Broken.byTurn(untaught) : symptom
  const [thrownAt] = placesIn(String(Object(found.cause).stack), job.folder)
  const stack = thrownAt === undefined ? outputStack(recording) : []
  const place = thrownAt ?? stack[0]
  const at = thrownAt === undefined ? '' : `\n    at ${thrownAt.file}:${thrownAt.line}`
  const seen = withoutPaths(found.message, job) + at + limitNote(outcome.suspects)
  const broken = new Broken(found.promise, seen, found)
  const records = recordsOf(outcome)
  const evidence = new Evidence(records, broken.storyLength, broken.turn?.atMs)
  const reached = job.target !== undefined && isBefore(id, job.target) ? job.target : id
  const diagnosis = { ...diagnose(broken, evidence, id, reached), ...(check.lesson && { lesson: check.lesson }) }
  const hosts = [...outcome.topology.clients, ...outcome.topology.servers]
  const failedRun = { check: check.name, seed, hosts, records, broken, diagnosis }
  const replayFile = job.replayFolder && saveReplay(failedRun, job.replayFolder, id)
  const saved = { step: id, name: check.name, plan, simulationSeed, ...(isCause && { showsRule: true }) }
  const canPlay = replayFile !== undefined && check.entry !== 'channel.ts' && saveRun(replayFile, saved)
  return {
    text: tell(broken, recording, lab?.keysOfNotes ?? new Map(), (text) => withoutPaths(text, job), diagnosis),
    seed,
    ...(replayFile && { replayFile }),
    ...(canPlay && { canPlay }),
    ...(place && { place }),
    ...(stack.length > 0 && { stack }),
    ...(diagnosis.lesson && { lesson: diagnosis.lesson }),
  }
}

/** Returns the rule of a later checkpoint than the check's, if one broke before the run ended. */
export function untaughtOf({ lab }: Result): BrokenRule | undefined {
  return lab && clusterIn(lab)?.inspector.untaught
}

/** Returns what a diagnosis may know about a run. */
export function recordsOf({ lab, recording, endMs }: Result): Records {
  const { calls = [], history } = lab ?? {}
  const { inUse: nodes = [], members = [], inspector, monitor } = (lab && clusterIn(lab)) ?? {}
  const snapshots = (inspector?.history.length ? inspector : monitor)?.history ?? []
  const keepsRules = inspector?.history.length ? !inspector.broken && !inspector.untaught : undefined
  return { recording, endMs, calls, operations: history?.operations ?? [], nodes, members, snapshots, keepsRules }
}
