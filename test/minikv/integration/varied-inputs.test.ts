/** The checks on our program with mistakes that show only at some size, port, term or index, or the second time. */
import { expect, test } from 'vitest'
import { isBefore } from '#minikv-checks/step-order'
import { root } from '../../../chapters/commands/files/root.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { exhaustiveUnless } from '../../harness/exhaustive.ts'
import { type Edit, programFolder } from '../program-folder.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

interface Mistake {
  readonly mistake: string
  /** The checkpoint whose check finds it. */
  readonly step: string
  /** The checkpoint of the program, if that is a later one. */
  readonly program?: string
  readonly names: RegExp
  readonly edit: Edit
  /** What the report says. */
  readonly says: RegExp
}

const checkStep = checkStepInWarmWorker()
const folderWith = programFolder()

/** The checks have to find each mistake from outside. */
const PUBLISH_NOTHING: Edit = ['inspection.ts', 'inspection.hasSubscribers', 'false']
const HALF_OF_VOTES: Edit = ['election.ts', '> members.length / 2', '>= members.length / 2']
const HALF_OF_VALUES: Edit = ['commit.ts', 'Math.floor(values.length / 2) + 1', 'Math.ceil(values.length / 2)']
const LOST_WRITE = /^Broken promise: an acknowledged write is never lost/
const IN_GATE = ['5a.2', '5a.6', '5b.3']

/** Makes a comparison of two numbers compare their texts. */
function asText(file: string, left: string, operator: string, right: string): Edit {
  return [file, `${left} ${operator} ${right}`, `String(${left}) ${operator} String(${right})`]
}

const MISTAKES: readonly Mistake[] = [
  {
    mistake: 'keeps the torn tail of a log without records',
    step: '2b',
    names: /very first/,
    edit: ['log.ts', 'await fs.truncate(', 'if (records.length > 0) await fs.truncate('],
    says: /survives a power failure/,
  },
  {
    mistake: 'cuts off only a short torn tail',
    step: '2b',
    names: /very first/,
    edit: ['log.ts', 'await fs.truncate(', 'if ((await file.stat()).size - length < 65_536) await fs.truncate('],
    says: /survives a power failure/,
  },
  {
    mistake: 'always listens on port 6401',
    step: '3a.1',
    program: '7e',
    names: /whichever port/,
    edit: ['options.ts', 'parsePort(values.port)', '6401'],
    says: /started with --port 16379, and was not listening/,
  },
  {
    mistake: 'gives every node the port 6401',
    step: '5a.1',
    program: '7e',
    names: /starts with --id/,
    edit: ['options.ts', 'parsePort(values.port)', '6401'],
    says: /b was started with --port 6402, and was not listening/,
  },
  {
    mistake: 'dials every peer on its own port',
    step: '5a.2',
    program: '5a',
    names: /send each other/,
    edit: ['cluster.ts', 'new Link(address)', 'new Link({ host: address.host, port: options.self.address.port })'],
    says: /Each has its own host and port in --peers/,
  },
  {
    mistake: 'compares terms as text',
    step: '5a.5',
    program: '5a',
    names: /adopts its peer/,
    edit: [
      'election.ts',
      'term < node.state.term) return false\n  if (term > node.state.term',
      'String(term) < String(node.state.term)) return false\nif (String(term) > String(node.state.term)',
    ],
    says: /a node's term never decreases/,
  },
  {
    mistake: 'wins with half of the votes',
    step: '5a.6',
    program: '5a',
    names: /exactly half/,
    edit: HALF_OF_VOTES,
    says: /of 4 nodes could vote for it/,
  },
  {
    mistake: 'counts its votes only when one arrives',
    step: '5a.6',
    program: '5a',
    names: /cluster of one/,
    edit: ['election.ts', '  onVote(node, node.id)', '  node.role.votes.add(node.id)'],
    says: /its own vote is a majority/,
  },
  {
    mistake: 'keeps its votes for its next election',
    step: '5a.6',
    program: '5a',
    names: /next election/,
    edit: [
      'election.ts',
      "node.role = { name: 'candidate'",
      "if (node.role.name !== 'candidate') node.role = { name: 'candidate'",
    ],
    says: /of 5 nodes could vote for it/,
  },
  {
    mistake: 'compares terms as text, with PreVote',
    step: '5a.7',
    program: '7e',
    names: /two digits/,
    edit: asText('election.ts', 'term', '<', 'node.state.term'),
    says: /has read a message of term 10, but is still in term 9/,
  },
  {
    mistake: 'commits what half of the nodes have',
    step: '5b.3',
    names: /one node to five/,
    edit: HALF_OF_VALUES,
    says: /more than half of the nodes have it\. \w could reach only \w, and yet/,
  },
  {
    mistake: 'sorts match indexes as text',
    step: '5b.3',
    names: /one node to five/,
    edit: ['commit.ts', 'toSorted((a, b) => b - a)', 'toSorted().reverse()'],
    says: /Broken promise: (a write is acknowledged only|a majority's leader answers)/,
  },
  {
    mistake: 'looks for a gap by comparing indexes as text',
    step: '5b.4',
    names: /broken connection/,
    edit: asText('follower.ts', 'append.previousIndex', '>', 'log.lastIndex'),
    says: /^Broken promise/,
  },
  {
    mistake: "limits a peer's message to 4 MiB",
    step: '5b.4',
    names: /not text/,
    edit: [
      'peers.ts',
      'input = input.subarray(length)',
      "input = input.subarray(length)\nif (input.length > 2 ** 22) throw new Error('too long')",
    ],
    says: /SET x .*1000000 bytes/,
  },
  ...(['lastTerm', 'lastIndex'] as const).map(
    (field): Mistake => ({
      mistake: `votes again for a candidate with a higher ${field}`,
      step: '5b.7',
      names: /votes only once/,
      edit: [
        'election.ts',
        'if (votedFor !== null',
        `if (request.${field} <= logEndOf(node).${field} && votedFor !== null`,
      ],
      says: /^Broken promise: .*one leader/,
    }),
  ),
  {
    mistake: 'compares last terms as text',
    step: '5b.7',
    names: /reaches 10/,
    edit: asText('election.ts', 'theirs.lastTerm', '>', 'ours.lastTerm'),
    says: LOST_WRITE,
  },
  {
    mistake: 'compares last indexes as text',
    step: '5b.7',
    names: /reaches 10/,
    edit: asText('election.ts', 'theirs.lastIndex', '>=', 'ours.lastIndex'),
    says: LOST_WRITE,
  },
  {
    mistake: 'refuses a pipeline with one reply',
    step: '6a.2',
    names: /overloaded/,
    edit: ['load-shedder.ts', 'commands.map(() => error)', '[error]'],
    says: /pipelines two SETs/,
  },
  {
    mistake: 'applies a retried SET again',
    step: '6b',
    names: /retried SET/,
    edit: [
      'state-machine.ts',
      'this.#appliedIds.add(',
      "if (request.commands.some(({ name }) => name === 'INCR')) this.#appliedIds.add(",
    ],
    says: /applies at most once/,
  },
  {
    mistake: 'never sends a value that is larger than a piece',
    step: '7b.1',
    program: '7b',
    names: /1,000,000 bytes/,
    edit: [
      'transfer.ts',
      'takeBatch(this.#snapshot.commands,',
      'takeBatch(this.#snapshot.commands.filter(({ value }) => value.length <= 65_536),',
    ],
    says: /a follower that needs deleted entries catches up/,
  },
  {
    mistake: 'lets half of the nodes confirm a read',
    step: '7c.1',
    names: /exactly half/,
    edit: HALF_OF_VALUES,
    says: /a GET waits until a majority/,
  },
  {
    mistake: 'compares the rounds of reads as text',
    step: '7c.1',
    names: /also the tenth/,
    edit: asText('read-queue.ts', 'round', '<=', 'answeredRound'),
    says: /a GET waits until a majority/,
  },
  {
    mistake: 'leads with replies from half of the nodes',
    step: '7c.3',
    names: /not with half/,
    edit: HALF_OF_VALUES,
    says: /steps down within 2 s/,
  },
  {
    mistake: 'campaigns with the consent of half of the nodes',
    step: '7c.4',
    names: /exactly half/,
    edit: [
      'election.ts',
      'isMajority(node.role.votes, node.members)) startElection',
      'node.role.votes.size >= node.members.length / 2) startElection',
    ],
    says: /raises its term only when a majority/,
  },
  {
    mistake: 'accepts port 65536',
    step: '7d.2',
    names: /malformed MEMBER/,
    edit: ['address.ts', '65_535', '65_536'],
    says: /d=d:65536/,
  },
  {
    mistake: 'forgets every change when the latest is overwritten',
    step: '7d.3',
    names: /overwritten/,
    edit: [
      'member-rules.ts',
      'logged.filter((each) => each.index < index)',
      'logged.some((each) => each.index >= index) ? [] : logged',
    ],
    says: /the earlier members return/,
  },
  {
    mistake: 'remembers only the last removed ID',
    step: '7d.5',
    program: '7d',
    names: /several changes/,
    edit: ['membership.ts', '[...removed, id]', '[id]'],
    says: /ever was a member gets ERR/,
  },
  {
    mistake: 'allows a removal after which two members are up',
    step: '7d.6',
    names: /two of five members/,
    edit: ['member-rules.ts', '<= after.length / 2', '< Math.min(2, after.length)'],
    says: /only two of four members would be up/,
  },
  {
    mistake: 'counts a leader that leaves as up',
    step: '7d.7',
    names: /half of the others/,
    edit: [
      'member-rules.ts',
      'after.filter(isReady).length',
      '(before.length > after.length ? before : after).filter(isReady).length',
    ],
    says: /Without the leader, only half/,
  },
]

for (const { mistake, step, program = step, names, edit, says } of MISTAKES)
  test(`checkpoint ${step} fails a program that ${mistake}`, {
    ...exhaustiveUnless(IN_GATE.includes(step)),
    timeout: 300_000,
  }, async () => {
    const folder = folderWith(programAfter(root, program), isBefore(program, '5a') ? [edit] : [edit, PUBLISH_NOTHING])
    const { checks } = await checkStep({ folder, step, only: true, names, skipsShrinking: true })
    expect(checks.find(({ state }) => state === 'failed')?.failure?.text.replace(/\s+/g, ' ')).toMatch(says)
  })
