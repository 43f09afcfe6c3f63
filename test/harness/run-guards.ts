/** Ends a run early if the reader's program prints without end, or does something that the simulator can't follow. */
import type { ChildProcess } from 'node:child_process'
import { subscribe } from 'node:diagnostics_channel'
import type { Worker } from 'node:worker_threads'
import { abridge } from '#message-passing/simulation/replay'
import type { Violation } from '#sim/failure'
import { currentProcess, type HostProcess, outsideHosts } from '#sim/host-process.node'
import { timelineOf } from '#sim/report/timeline'
import type { Outcome } from '#sim/run.node'
import { unsupportedCommand } from '#sim/statements'
import type { World } from '#sim/world.node'

const OUTPUT_MAX = { lines: 50_000, characters: 20_000_000 } as const
const FILE_WRITE = /^(?:writeFile|appendFile|createWriteStream|mkdir|rename|fsync)$/

/** The cause of a violation that says nothing about the program. */
export class Unjudged extends Error {}

function unjudged(seen: string): Violation {
  return { kind: 'vacuous', rule: 'the simulator can run the design', seen, cause: new Unjudged(seen) }
}

subscribe('child_process', (message) => {
  const { process: child } = message as { readonly process: ChildProcess } // Node documents the message
  if (!refuse('a child process')) return
  Object.assign(child, {
    spawn() {
      throw new Error('the simulator cannot run a child process')
    },
  })
})

subscribe('worker_threads', (message) => {
  const { worker } = message as { readonly worker: Worker } // Node documents the message
  if (refuse('a worker thread')) outsideHosts(() => setImmediate(() => worker.on('error', () => {}).terminate()))
})

/** Returns false if the calling code is not guarded. */
function refuse(what: string): boolean {
  const process = currentProcess.getStore()
  if (!process?.copies.has(guard)) return false
  process.os?.suspect(what, true)
  return true
}

/** Call it when the process starts. It adds the process's host to `fileWriters` if that writes a real file. */
export function guard(process: HostProcess, world: World, fileWriters: Set<string>): void {
  const { os, name } = process
  if (os === undefined) return
  process.copies.set(guard, true) // marks the process for `refuse`
  const { log, suspect } = os
  const printed = { lines: 0, characters: 0 }
  os.log = (text) => {
    printed.lines += 1
    printed.characters += text.length
    if (printed.lines <= OUTPUT_MAX.lines && printed.characters <= OUTPUT_MAX.characters) return log(abridge(text))
    const amount = `${printed.lines.toLocaleString('en')} lines (${printed.characters.toLocaleString('en')} characters)`
    const cause = new Error(`${name} prints without end`)
    const seen = `The run was stopped after ${amount}. Look for a loop that prints.`
    world.violation ??= { kind: 'stuck', rule: `${name} doesn't print without end`, seen, cause }
    throw cause // a synchronous loop would continue
  }
  os.suspect = (what, isProgram) => {
    if (isProgram)
      world.violation ??= unjudged(
        `${name} starts ${what}, which the simulator can't run. Your design may well be right, but these checks need one that stays in a single thread.`,
      )
    suspect(what)
  }
  process.files = {
    call({ method }, args, real) {
      const [, flags] = args
      const opensToWrite = method === 'open' && typeof flags === 'string' && /[wa+]/.test(flags)
      if (opensToWrite || FILE_WRITE.test(method)) fileWriters.add(name)
      return real(...args)
    },
  }
}

/** Returns why the run says nothing about the program, if that is so. */
export function whyUnjudged({ cause }: Violation): string | undefined {
  return cause instanceof Unjudged ? cause.message : undefined
}

/** Withdraws a failure if the program has used something that the simulator lacks, because that may be its cause. */
export function unsupportedDesign(outcome: Outcome, fileWriters: ReadonlySet<string>): Violation | undefined {
  if (outcome.violation === undefined || whyUnjudged(outcome.violation) !== undefined) return undefined
  const [writer] = fileWriters
  if (writer !== undefined)
    return unjudged(
      `${writer} writes a file, which the simulator doesn't reset between runs, so the checks can't tell whether your design is to blame for a failed run. They need one that uses no files.`,
    )
  for (const event of timelineOf(outcome)) {
    if (event.kind !== 'message' || !outcome.topology.nodes.includes(event.from)) continue
    const command = unsupportedCommand(event)
    if (command !== undefined)
      return unjudged(
        `${event.to} sent ${command}, and the simulated Redis replied "${event.text}", so the checks can't tell whether your design is right. Check the command's spelling. If Redis itself has it, use another one here.`,
      )
  }
  return undefined
}

/** Returns the real cause of a failure, if a server has never listened where the others look for it. */
export function refusedConnection({ violation, attempts, listeners }: Outcome): Violation | undefined {
  const isAssertion = violation?.cause instanceof Error && violation.cause.name === 'AssertionError'
  if (violation?.kind !== 'invariant' && !isAssertion) return undefined
  for (const { host, peer, address, openPorts } of attempts) {
    if (peer === undefined || openPorts === undefined || (openPorts.length === 0 && listeners.has(peer))) continue
    const why = openPorts.length > 0 ? `listens on port ${openPorts.join(', ')}` : 'never listened on a port'
    const seen = `${host} could not connect, because ${peer} ${why}.`
    return { kind: 'stuck', rule: `${peer} accepts connections on port ${address.port}`, seen }
  }
  return undefined
}
