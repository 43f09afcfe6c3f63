/** Mistakes that only one variant of one check exposes. A page warns of most of them. */
// @module-tag exhaustive

import { expect, test } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { type Edit, programFolder } from '../program-folder.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

interface Mistake {
  readonly mistake: string
  /** The checkpoint whose program is edited, and whose check runs. */
  readonly step: string
  /** Set if the check belongs to an earlier checkpoint than the program. */
  readonly checkpoint?: string
  readonly names: RegExp
  /** If a change moves the seed that exposes the mistake, `ANY_SEED=1` names the new one. */
  readonly seed: number
  readonly edits: readonly Edit[]
  /** A part of the failure, or of the warning if the check is optional. */
  readonly says: string
}

const checkStep = checkStepInWarmWorker()
const folderWith = programFolder()

function insertBefore(file: string, text: string, code: string): Edit {
  return [file, text, `${code}\n${text}`]
}

const MISTAKES: readonly Mistake[] = [
  {
    mistake: 'destroys a socket when its input ends',
    step: '3b.3',
    names: /sending side/,
    seed: 1,
    edits: [insertBefore('connection.ts', 'try {', "socket.on('end', () => socket.destroy())")],
    says: 'every command that was sent before the FIN is answered',
  },
  {
    mistake: 'counts a torn tail as synced',
    step: '4a.2',
    names: /page cache/,
    seed: 3,
    edits: [
      insertBefore('log.ts', 'await fs.truncate(path, length)', 'const { size } = await fs.stat(path)'),
      ['log.ts', 'new Log(file, path, length)', 'new Log(file, path, size)'],
    ],
    says: 'replies stay true when the disk fails',
  },
  {
    mistake: 'retries a failed sync',
    step: '4a.2',
    names: /page cache/,
    seed: 1,
    edits: [['durable.ts', 'file.datasync()', 'file.datasync().catch(() => file.datasync())']],
    says: 'replies stay true when the disk fails',
  },
  {
    mistake: 'replies again when a command is applied after its deadline',
    step: '6a.1',
    names: /true reply/,
    seed: 1,
    edits: [
      ['cluster.ts', 'this.#waiting.delete(request.id)', 'if (replies === timedOut) error.late = result'],
      insertBefore(
        'server.ts',
        'for (const reply of replies)',
        "replies[0]?.late?.then(() => socket.write(':1\\r\\n'))",
      ),
    ],
    says: 'arrived when no command was waiting',
  },
  {
    mistake: 'sheds a command that it has proposed',
    step: '6a.2',
    names: /overloaded/,
    seed: 3,
    edits: [insertBefore('load-shedder.ts', 'return commands.map(', 'void run()')],
    says: 'a command that got NOTDONE never takes effect',
  },
  {
    mistake: 'keeps only the last thousand IDs',
    step: '6b',
    names: /many other commands/,
    seed: 2,
    edits: [
      insertBefore(
        'state-machine.ts',
        'this.#appliedIds.add(request.id)',
        'if (this.#appliedIds.size >= 1000) this.#appliedIds.delete(this.#appliedIds.values().next().value)',
      ),
    ],
    says: 'a command applies at most once',
  },
  {
    mistake: 'has no upper limit on its backoff',
    step: '6b',
    names: /whenever the leader dies/,
    seed: 10,
    edits: [['retry.ts', 'BACKOFF_MS_MAX = 800', 'BACKOFF_MS_MAX = Infinity']],
    says: 'a follower retries a command until it has the real result',
  },
  {
    mistake: 'takes no snapshot after a DEL',
    step: '7a.1',
    names: /deleting the data/,
    seed: 1,
    edits: [['compactor.ts', 'appended + deleted', 'appended']],
    says: 'After the only key was deleted',
  },
  {
    mistake: 'takes a snapshot that is cut short for a torn append',
    step: '7a.2',
    names: /ends inside/,
    seed: 1,
    edits: [['snapshot-file.ts', 'found < expected', 'false']],
    says: 'GET b returned (nil)',
  },
  {
    mistake: 'votes as if an empty log ended in term 0',
    step: '7a.3',
    names: /empty log refuses/,
    seed: 3,
    edits: [['election.ts', 'lastTerm: state.termAt(lastIndex)', 'lastTerm: state.entries.at(-1)?.term ?? 0']],
    says: 'GET x',
  },
  {
    mistake: 'appends during the switch to a new file',
    step: '7a.6',
    names: /writes during/,
    seed: 1,
    edits: [['log.ts', 'new Lock()', '{ run: (task) => task() }']],
    says: 'exited with code 1', // the next start finds a gap in the log
  },
  {
    mistake: "keeps an earlier leader's pieces",
    step: '7b.2',
    names: /predecessor/,
    seed: 1,
    edits: [
      ['raft.ts', 'this.#receiver.accept(', '(this.receiver ??= new SnapshotReceiver()).accept('],
      // A snapshot may list its keys in any order. Ours has the same one on every node, which hides the mistake.
      ['store.ts', 'key, value }))', 'key, value })).sort(() => Math.random() - 0.5)'],
    ],
    says: "the follower has exactly the leader's data",
  },
  {
    mistake: 'repeats a read only if its own connection breaks',
    step: '7c.2',
    names: /whenever the leader dies/,
    seed: 4,
    edits: [['retry.ts', ' || isReadOnly(request)', '']],
    says: 'a follower retries a command until it has the real result',
  },
  {
    mistake: 'answers MEMBER ahead of earlier commands',
    step: '7d.2',
    names: /malformed/,
    seed: 1,
    edits: [['service.ts', '[...before, reply, ...after]', '[reply, ...before, ...after]']],
    says: 'MEMBER keeps its place',
  },
  {
    mistake: 'ignores a leader that it does not know as a member',
    step: '7d.5',
    names: /missed the change/,
    seed: 1,
    edits: [
      insertBefore(
        'raft.ts',
        'if (!election.acceptTerm(',
        "if (message.type === 'append' && this.peers.length > 0 && !this.peers.includes(from)) return",
      ),
    ],
    says: 'every member executes commands',
  },
  {
    mistake: 'does not answer a message of an older term',
    step: '7d.5',
    names: /votes before/,
    seed: 2,
    edits: [['raft.ts', "this.send(from, { type: 'newerTerm' })", 'undefined']],
    says: 'a majority has a leader within 5 s',
  },
  {
    mistake: 'keeps its new file open after the sync of the directory has failed',
    step: '7d.7',
    checkpoint: '7a.2',
    names: /failed write or sync in/,
    seed: 3,
    edits: [
      ['replace-file.ts', 'await syncDirectory(dirname(path))', ''],
      [
        'log.ts',
        "this.#file = await fs.open(this.#path, 'a')",
        "this.#file = await fs.open(this.#path, 'a')\nawait syncDirectory(join(this.#path, '..'))",
      ],
    ],
    says: 'a failed snapshot loses no write',
  },
  {
    mistake: 'takes the snapshot of an empty store for a heartbeat',
    step: '7d.7',
    checkpoint: '7b.1',
    names: /empty store/,
    seed: 1,
    edits: [['snapshot-receiver.ts', 'received < total', 'received < total || total === 0']],
    says: 'a follower that needs deleted entries catches up',
  },
  {
    mistake: 'installs a snapshot while its own hangs in a disk call',
    step: '7d.7',
    checkpoint: '7b.1',
    names: /fall behind and catch up/,
    seed: 4,
    edits: [['replica.ts', 'await this.#compactor.finish() // our own', '// our own']],
    says: 'the program keeps running',
  },
  {
    mistake: 'serves waiting reads as soon as it has installed a snapshot',
    step: '7d.7',
    checkpoint: '7b.1',
    names: /fall behind and catch up/,
    seed: 1,
    edits: [
      insertBefore(
        'state-machine.ts',
        'this.#sessions = new Sessions(snapshot.sessions)',
        'for (const { request } of this.#reads.splice(0)) this.execute(request)',
      ),
    ],
    says: 'No order of the commands explains that',
  },
  {
    mistake: 'ignores the replies to pieces when it counts its followers',
    step: '7c.4',
    names: /long transfer/,
    seed: 1,
    edits: [
      [
        'progress.ts',
        'this.heardAt = performance.now()',
        "if (reply.type === 'appendReply') this.heardAt = performance.now()",
      ],
    ],
    says: 'count as heartbeats',
  },
  {
    mistake: 'answers NOTDONE for a change that has reached it in a snapshot',
    step: '7d.7',
    checkpoint: '7d.3',
    names: /next leader commits/,
    seed: 1,
    edits: [
      [
        'member-changer.ts',
        'request.respond(OK)',
        "request.respond(OK)\nelse request.respond(errorReply('NOTDONE', 'overwritten'))",
      ],
    ],
    says: 'NOTDONE or ERR changes nothing',
  },
  {
    mistake: 'lets its backoff grow from the upper limit',
    step: '7d.7',
    checkpoint: '6b',
    names: /hundred waiting/,
    seed: 1,
    edits: [['retry.ts', 'Math.min(2 * backoffMs', 'Math.max(2 * backoffMs']],
    says: 'ms after the election',
  },
  {
    mistake: "doesn't wait for a single server's snapshot",
    step: '7d.7',
    checkpoint: '7a.2',
    names: /beside a slow/,
    seed: 1,
    edits: [['standalone.ts', 'await compact() // the log', 'void compact() // the log']],
    says: 'a write that fails during a snapshot',
  },
  {
    mistake: 'keeps a transfer whose snapshot had the only missing entry',
    step: '7d.7',
    checkpoint: '7b.1',
    names: /lacks one deleted/,
    seed: 1,
    edits: [['progress.ts', 'reply.index >= this.nextIndex', 'reply.index > this.nextIndex']],
    says: 'a follower that needs deleted entries catches up',
  },
  {
    mistake: 'measures a newer snapshot by a late piece of an older one',
    step: '7d.7',
    checkpoint: '7b.2',
    names: /late piece/,
    seed: 1,
    edits: [['snapshot-receiver.ts', 'this.#partial?.index !== index', '(this.#partial?.index ?? 0) < index']],
    says: "the follower has exactly the leader's data",
  },
  {
    mistake: 'consents to a campaign while it leads',
    step: '7d.7',
    checkpoint: '7c.4',
    names: /gets no heartbeats/,
    seed: 3,
    edits: [['election.ts', "node.role.name === 'leader' || hasLeader", 'hasLeader']],
    says: "doesn't depose the leader",
  },
  {
    mistake: 'adds a node that needs a snapshot',
    step: '7d.7',
    checkpoint: '7d.6',
    names: /needs deleted entries/,
    seed: 1,
    edits: [['progress.ts', 'return false // it needs a snapshot', 'return true']],
    says: 'MEMBER ADD returned OK',
  },
]

test.for(MISTAKES)('a program at $step fails if it $mistake', { timeout: 120_000 }, async (mistake) => {
  const { step, checkpoint = step, names, seed, edits, says } = mistake
  const files = programAfter(root, step)
  // The checks have to find each mistake from outside.
  const silence: readonly Edit[] = files.has('inspection.ts')
    ? [['inspection.ts', 'inspection.hasSubscribers', 'false']]
    : []
  const folder = folderWith(files, [...edits, ...silence])
  const pinned = process.env.ANY_SEED ? undefined : seed
  const { checks } = await checkStep({
    folder,
    step: checkpoint,
    only: true,
    names,
    seed: pinned,
    skipsShrinking: true,
  })
  const { failure, warning } = checks[0] ?? expect.unreachable('no check has that name')
  if (failure !== undefined) expect.soft(failure.seed).toBe(seed)
  expect((failure?.text ?? warning)?.replaceAll(/\s+/g, ' ')).toContain(says)
})
