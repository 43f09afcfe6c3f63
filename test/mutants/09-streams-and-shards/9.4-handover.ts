/** Planted mistakes in the partition handover, and the check that finds each. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/09-streams-and-shards/workers/partition-ownership.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'keeps working after a failed renewal',
    file,
    find: 'owned.untilMs = isMine ? askedAtMs + this.#leases.leaseMs : 0\n',
    replace: 'owned.untilMs = askedAtMs + this.#leases.leaseMs\n',
    caughtBy: 'detects the loss on renewal, stops the work, and leaves the new owner’s lease alone',
    sources: ['confluentinc/librdkafka#5604'],
  },
  {
    name: 'releases the lease before the work has finished',
    file,
    find: 'owned.ending ??= owned.work.stop().then(async () => {',
    replace: 'void owned.work.stop()\n    owned.ending ??= Promise.resolve().then(async () => {',
    caughtBy: 'is finished by its old owner before the new owner starts',
    sources: ['awslabs/amazon-kinesis-client#265'],
  },
  {
    name: 'counts the lease from the response instead of the request',
    file,
    find: 'untilMs: askedAtMs +',
    replace: 'untilMs: this.#clock.now() +',
    caughtBy: 'stops working as soon as another worker could take the partition',
  },
  {
    name: 'stops renewing the lease of a partition that it is releasing',
    file,
    find: 'const isMine = await this.#leases.renew(partition)',
    replace: 'const isMine = owned.ending !== undefined || (await this.#leases.renew(partition))',
    caughtBy: 'stays leased during a slow release, which delays no other partition',
  },
  {
    name: 'starts work without checking that it got the lease',
    file,
    find: '    if (!(await this.#leases.take(partition))) return\n',
    replace: '    await this.#leases.take(partition)\n',
    caughtBy: 'starts work only if it gets the lease',
  },
  {
    name: 'tries to take partitions that other workers have leased',
    file,
    find: ' && !leased.includes(partition)',
    replace: '',
    caughtBy: 'takes only the wanted partitions that are free',
  },
  {
    name: 'keeps the partition until the response to its release arrives',
    file,
    find: `      this.#owned.delete(partition)
      // If the store rejects the release, the lease expires on its own.
      await this.#leases.release(partition).catch(() => {})
`,
    replace: `      await this.#leases.release(partition).catch(() => {})
      this.#owned.delete(partition)
`,
    caughtBy: 'every partition has at most one worker and eventually gets one, despite crashes and pauses',
  },
  {
    name: 'keeps its old deadline after a failed renewal, and keeps working while it stops',
    file,
    find: 'this.#leases.leaseMs : 0',
    replace: 'this.#leases.leaseMs : owned.untilMs',
    caughtBy: 'stops immediately if a renewal fails before its own deadline',
  },
  {
    name: 'waits for slow work to stop after a failed renewal, while its other leases expire',
    file,
    find: 'if (!isMine) void this.#release',
    replace: 'if (!isMine) await this.#release',
    caughtBy: 'stops immediately if a renewal fails before its own deadline',
  },
  {
    name: 'counts a renewed lease from the response',
    file,
    find: 'isMine ? askedAtMs +',
    replace: 'isMine ? this.#clock.now() +',
    caughtBy: 'counts a renewed lease from the request',
  },
]
