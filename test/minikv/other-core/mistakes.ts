/** A mistake for each clause of each task, to plant in the files of this folder. */
import { SOCKET_MISTAKES } from './socket-mistakes.ts'

/** Replaces the first occurrence. */
export type Edit = readonly [find: string, replace: string]

/** By checkpoint and file, and then by the clause's name. A clause that only permits something has `null`. */
export const MISTAKES: Readonly<Record<string, Readonly<Record<string, Edit | null>>>> = {
  ...SOCKET_MISTAKES,
  '1b.1 channel.ts': {
    sends: ['if (this.trySend(message)) admit();', 'if (this.trySend(message)) return;'],
    takesAll: ['splice(0, this.capacity)', 'splice(0, 1)'],
    once: ['this.notify();', 'setTimeout(this.notify, 1);'],
    unlimited: null,
  },
  '1b.2 channel.ts': {
    bounded: ['splice(0, this.capacity)', 'splice(0)'],
    waitsForRoom: ['length < this.capacity', 'length <= this.capacity'],
    inOrder: ['push({ message, admit })', 'splice(this.capacity, 0, { message, admit })'],
  },
  '2a.1 write-ahead.ts': {
    answers: ['batch[i]?.respond', 'batch[0]?.respond'],
    logsFirst: ['c.name !== "GET"', '["SET", "DEL", "INCR"].includes(c.name)'],
    oneAppend: ['log.append(writes)', 'Promise.all(writes.map((c) => log.append([c])))'],
  },
  '2a.2 record.ts': {
    exactBytes: ['[format.VERSION,', '[1,'],
    decodes: ['rest.length >= 13', 'rest.length > 0'],
    noticesDamage: ['rest.readUInt32BE(9) === zlib.crc32(rest.subarray(0, 9))', 'true'],
    versions: ['<= format.VERSION', '=== format.VERSION'],
  },
  '2b durable.ts': {
    survives: ['return file.sync()', 'void file.sync()'],
    rejects: ['file.sync()', 'file.sync().catch(() => file.sync())'],
  },
  '2b record.ts': {
    dropsTail: ['while (bytes[size - 1]', 'if (bytes[size - 1]'],
    noticesDamage: [
      'return decodeRecords(bytes.subarray(0, size));',
      'for (;;) try { return decodeRecords(bytes.subarray(0, size--)) } catch {}',
    ],
  },
  '3a.3 frames.ts': {
    anySplit: ['this.text.substring(this.cursor) + chunk', 'chunk + this.text.substring(this.cursor)'],
    wholePieces: ['count > this.length', 'count >= this.length'],
    waits: ['? Infinity', '? this.length'],
    counts: ['push(chunk: string): void {', '#all = ""; push(chunk: string): void { this.#all += chunk;'],
  },
  '4a.1 supervisor.ts': {
    feeds: ['await actor.handle(', 'void actor.handle('],
    stopsFirst: ['actor.stop(),', ''],
    skipsBatch: [
      'await actor.handle(await mailbox.receive())',
      'await mailbox.receive().then(() => mailbox.receive()).then(actor.handle)',
    ],
    pauses: ['resolve, RESTART_DELAY_MS', 'resolve'],
    givesUp: ['actor.stop()', 'actor.stop().catch(() => new Promise(() => {}))'],
  },
  '4a.1 write-ahead.ts': {
    tellsTruth: ['"UNCERTAIN"', '"NOTDONE"'],
    escalates: ['throw new Error', 'void new Error'],
  },
  '5a.4 election.ts': {
    randomTimeout: ['Math.random()', '0.5'],
    asksPeers: ['node.peers.toReversed()', 'node.members'],
    restartsTimer: ['node.restartTimer();', ''],
  },
  '5a.5 election.ts': {
    dropsOlder: ['return term === node.state.term', 'return true'],
    follows: ['node.role = { name: "follower" };', 'if (wasLeader) node.role = { name: "follower" };'],
    ignoresOthers: ['term <= node.state.term', 'term < node.state.term'],
  },
  '5a.6 election.ts': {
    oneVote: ['setTerm(term, null)', 'setTerm(term, node.state.votedFor)'],
    firstAsker: ['(node.state.votedFor ?? request.from)', 'node.state.votedFor'],
    timer: ['"vote" });\n\t\tnode.restartTimer();', '"vote" });'],
    majority: ['votes.size > node', 'votes.size >= node'],
    lateVotes: ['[...role.votes, voter]', '[...role.votes, voter + role.votes.size]'],
  },
  '5a.7 election.ts': {
    follows: ['node.role = { leader,', 'node.state.setTerm(node.state.term); node.role = { leader,'],
    deposedWaits: ['if (wasLeader)', 'if (node.role.name === "leader")'],
    othersDont: ['if (wasLeader)', ''],
    winnerKeepsTimer: ['node.becomeLeader();', '{ node.becomeLeader(); node.restartTimer(); }'],
  },
  '5b.3 follower.ts': {
    appends: ['append.entries.forEach', 'append.entries.toReversed().forEach'],
    namesEnd: ['reply(true, at)', 'reply(true, append.entries.length)'],
    commits: ['? at :', '? append.commitIndex :'],
  },
  '5b.3 indexes.ts': {
    assumes: ['matchIndex: 0', 'matchIndex: lastIndex'],
    highest: ['&& index > follower.matchIndex', ''],
    keepsNext: ['follower.nextIndex <= follower.matchIndex', 'true'],
  },
  '5b.3 commit.ts': {
    median: ['-Infinity', '0'],
    commitsMajority: ['hasQuorum(indexes, n)', 'indexes.every((each) => each >= n)'],
  },
  '5b.4 follower.ts': {
    ownIndex: [
      'if (at > log.lastIndex || log.termAt(at) !== entry.term) log.setEntry(at,',
      'log.setEntry(log.lastIndex + 1,',
    ],
    rejectsGap: ['Math.min(at - 1, log.lastIndex)', 'at'],
    acceptsLate: ['at > log.lastIndex', 'true'],
  },
  '5b.4 indexes.ts': {
    goesBack: ['&& index < follower.nextIndex', ''],
    skips: ['follower.nextIndex <= follower.matchIndex', 'false'],
  },
  '5b.5 follower.ts': {
    matches: ['log.termAt(at) !== entry.term', 'false'],
    goesBack: ['at - 1', 'at'],
    keeps: ['at > log.lastIndex', 'true'],
  },
  '5b.6 follower.ts': {
    commitsProven: ['at < append.commitIndex ? at : append.commitIndex', 'Math.min(log.lastIndex, append.commitIndex)'],
  },
  '5b.7 election.ts': {
    saysEnd: ['state.termAt(state.lastIndex)', 'state.term'],
    recentLog: ['a.lastTerm === b.lastTerm &&', ''],
  },
  '5b.8 commit.ts': {
    ownTerm: ['log.termAt(n)', 'log.termAt(Math.max(...indexes))'],
  },
  '5c turn.ts': {
    savesFirst: ['save().then(apply)', 'Promise.all([save(), apply()])'],
    runsAll: ['then(apply).then(report)', 'then(report).then(apply)'],
    stops: ['then(send)', 'finally(send)'],
  },
  '6a.1 deadline.ts': {
    settles: ['[work,', '[work.catch(() => undefined),'],
    clearsTimer: ['clearTimeout(timer);', ''],
    ignoresLate: ['try {', 'try { work.finally(() => {});'],
  },
  '6a.2 load-shedder.ts': {
    admits: ['this.free = limit', 'this.free = limit - 1'],
    refuses: ['Array.from(commands,', 'Array.from([0],'],
    frees: ['finally(() => (this.free += 1))', 'then((replies) => (this.free++, replies))'],
  },
  '6b retry.ts': {
    promptly: ['return attempt(0)', 'return waitForResult(200).then(() => attempt(0))'],
    retries: ['Math.random() *', ''],
    noCopies: ['writes && used', 'false && used'],
    oneDeadline: ['used.size ?', 'used.has(connection.route()) ?'],
  },
  '7a.2 replace-file.ts': {
    holdsChunks: ['await file.datasync();', ''],
    lazily: ['of chunks', 'of [...chunks]'],
    atomic: ['rename(draft, path)', 'rm(path).then(() => rename(draft, path))'],
    announces: ['.then(onRenamed)', '.then(() => syncDirectory(paths.dirname(path))).then(onRenamed)'],
    rejects: ['} finally {', '} finally {} {'],
  },
  '7a.5 deduplication.ts': {
    once: ['&& !session.applied.has(number)', ''],
    refusesOld: ['oldest > session.oldest', 'oldest !== session.oldest'],
    remembers: ['n >= oldest', 'true'],
    deterministic: ['session.oldest = oldest;', 'session.oldest = session.floor = oldest;'],
  },
  '7b.1 snapshot-receiver.ts': {
    installs: ['!== snapshot.term', '=== 0'],
    keepsLog: ['index > log.commitIndex &&', ''],
    confirms: ['log.commit(index);', ''],
  },
  '7b.2 snapshot-receiver.ts': {
    assembles: ['{ ...snapshot, commands }', '{ index, term: snapshot.term, commands }'],
    counts: ['offset <= commands.length', 'offset === commands.length'],
    discards: ['this.pieces.get(index)', '[...this.pieces.values()][0]'],
    needless: ['this.pieces.clear();', 'if (!this.pieces.has(index)) this.pieces.clear();'],
  },
  '7c.1 read-queue.ts': {
    rises: ['\tround = 0', '\tround = 1'],
    laterRound: ['set(this.startRound()', 'set(this.round'],
    knowsCommits: ['log.termAt(log.commitIndex) < log.term', 'log.commitIndex === 0'],
    promptly: ['if (round > answeredRound', 'if (this.round > answeredRound'],
  },
  '7c.2 retry.ts': {
    repeatsReads: ['writes && used', 'used'],
  },
  '7c.4 election.ts': {
    asksFirst: ['onPreVote(node, node.id);', ''],
    saysYes: ['node.role.name !== "leader" &&', ''],
    changesNothing: ['const isOrphan', 'node.restartTimer(); const isOrphan'],
    countsApart: ['role.name !== name', '!("votes" in role)'],
  },
  '7d.3 member-rules.ts': {
    tracks: ['entry.index < index', '!membership || entry.index < index'],
    inForce: ['entry.index > index', 'entry.index >= index'],
  },
  '7d.4 member-rules.ts': {
    waits: ['&& log.termAt(log.commitIndex) === log.term', ''],
    nothingElse: ['membershipIndex <= log', 'membershipIndex < log'],
  },
  '7d.6 member-rules.ts': {
    joinsReady: ['before.includes(id)', 'true'],
    canCommit: ['< after.length', '< before.length'],
  },
  '7d.7 member-rules.ts': {
    onlyMembers: ['...latest.removed]', 'id]'],
    seesThrough: ['...latest.removed]', '...committed.members.map((member) => member.id)]'],
  },
  '7d.7 election.ts': {
    onlyMembers: ['|| !node.members.includes(voter)', ''],
    answersStrangers: ['if (isOrphan &&', 'if (isOrphan && node.peers.includes(request.from) &&'],
  },
}
