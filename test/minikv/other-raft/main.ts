/**
 * A Raft in another design than the book's, for the playground's tests: the paper's RPCs as lines of JSON, and one file
 * without actors. It keeps nothing on disk, and understands only short commands that arrive in one piece.
 */
import { channel } from 'node:diagnostics_channel'
import { connect, createServer, type Socket } from 'node:net'
import { parseArgs } from 'node:util'

interface Entry {
  term: number
  words: string[]
}
type Rpc =
  | { kind: 'RequestVote'; lastLogIndex: number; lastLogTerm: number }
  | { kind: 'RequestVoteResult'; voteGranted: boolean }
  | { kind: 'AppendEntries'; prevLogIndex: number; prevLogTerm: number; entries: Entry[]; leaderCommit: number }
  | { kind: 'AppendEntriesResult'; success: boolean; index: number }

const text = { type: 'string', default: '' } as const
const flags = parseArgs({ options: { dir: text, port: text, host: text, id: text, peers: text } }).values
const addresses = new Map(flags.peers.split(',').map((peer) => [peer.split('=')[0] ?? '', peer.split(/[=:]/).slice(1)]))
const peers = [...addresses.keys()].filter((id) => id !== flags.id)
// The cast gives the empty log its type.
const state = { role: 'follower', term: 0, votedFor: '', log: [] as Entry[], commitIndex: 0, applied: 0, dueAt: 0 }
const { votes, nextIndex, matchIndex, sockets, clients, data } = createTables()

function createTables() {
  return {
    votes: new Set<string>(),
    nextIndex: new Map<string, number>(),
    matchIndex: new Map<string, number>(),
    sockets: new Map<string, Socket>(),
    clients: new Map<Entry, Socket>(),
    data: new Map<string, string>(),
  }
}

const termAt = (index: number) => state.log[index - 1]?.term ?? 0
const bulk = (value?: string) => (value === undefined ? '$-1\r\n' : `$${value.length}\r\n${value}\r\n`)
const ignore = () => {}

function send(to: string, rpc: Rpc): void {
  const [host = '', port] = addresses.get(to) ?? []
  const known = sockets.get(to)
  const socket = known?.destroyed === false ? known : connect(Number(port), host).setNoDelay().on('error', ignore)
  sockets.set(to, socket)
  socket.write(`${JSON.stringify({ ...rpc, from: flags.id, term: state.term })}\n`)
}

function postponeElection(): void {
  state.dueAt = performance.now() + 300 + 300 * Math.random()
}

function replicate(peer: string): void {
  const prevLogIndex = (nextIndex.get(peer) ?? 1) - 1
  const [prevLogTerm, entries] = [termAt(prevLogIndex), state.log.slice(prevLogIndex)]
  send(peer, { kind: 'AppendEntries', prevLogIndex, prevLogTerm, entries, leaderCommit: state.commitIndex })
}

function tick(): void {
  if (state.role === 'leader') peers.forEach(replicate)
  else if (performance.now() >= state.dueAt) {
    Object.assign(state, { role: 'candidate', term: state.term + 1, votedFor: flags.id })
    votes.clear()
    postponeElection()
    const lastLogIndex = state.log.length
    for (const peer of peers) send(peer, { kind: 'RequestVote', lastLogIndex, lastLogTerm: termAt(lastLogIndex) })
  }
  finishTurn()
  setTimeout(tick, state.role === 'leader' ? 75 : 10)
}

function receive(rpc: Rpc & { from: string; term: number }): void {
  const { from, term } = rpc
  if (term < state.term) return
  if (term > state.term && state.role === 'leader') postponeElection()
  if (term > state.term) Object.assign(state, { role: 'follower', term, votedFor: '' })
  if (rpc.kind === 'RequestVote') {
    const lead = rpc.lastLogTerm - termAt(state.log.length) || rpc.lastLogIndex - state.log.length
    const voteGranted = lead >= 0 && ['', from].includes(state.votedFor)
    if (voteGranted) state.votedFor = from
    if (voteGranted) postponeElection()
    send(from, { kind: 'RequestVoteResult', voteGranted })
  } else if (rpc.kind === 'RequestVoteResult') {
    if (state.role !== 'candidate' || !rpc.voteGranted || 2 * (votes.add(from).size + 1) <= addresses.size) return
    state.role = 'leader'
    matchIndex.clear()
    for (const peer of peers) nextIndex.set(peer, state.log.length + 1)
  } else if (rpc.kind === 'AppendEntries') {
    state.role = 'follower'
    postponeElection()
    if (termAt(rpc.prevLogIndex) !== rpc.prevLogTerm) {
      send(from, { kind: 'AppendEntriesResult', success: false, index: rpc.prevLogIndex })
      return
    }
    for (const [offset, entry] of rpc.entries.entries()) {
      const at = rpc.prevLogIndex + offset
      if (termAt(at + 1) !== entry.term) state.log.splice(at, Infinity, entry)
    }
    const index = rpc.prevLogIndex + rpc.entries.length
    state.commitIndex = Math.max(state.commitIndex, Math.min(rpc.leaderCommit, index))
    send(from, { kind: 'AppendEntriesResult', success: true, index })
  } else if (state.role === 'leader') {
    nextIndex.set(from, rpc.success ? rpc.index + 1 : rpc.index)
    if (rpc.success) matchIndex.set(from, rpc.index)
    else replicate(from)
    const copies = 1 + [...matchIndex.values()].filter((index) => index >= rpc.index).length
    if (2 * copies > addresses.size && termAt(rpc.index) === term)
      state.commitIndex = Math.max(state.commitIndex, rpc.index)
  }
}

function finishTurn(): void {
  for (const entry of state.log.slice(state.applied, state.commitIndex)) {
    const [name, key = '', value = ''] = entry.words
    if (name === 'SET') data.set(key, value)
    clients.get(entry)?.write(name === 'SET' ? '+OK\r\n' : bulk(data.get(key)))
    state.applied++
  }
  const { role, term, votedFor, log, commitIndex } = state
  channel('minikv').publish({ role, term, votedFor: votedFor || null, log: log.map(({ term }) => term), commitIndex })
}

function serve(socket: Socket, request: string): void {
  const words = request.split('\r\n').filter((_, at) => at > 0 && at % 2 === 0)
  if (words[0] === 'INFO') socket.write(bulk(`role:${state.role}\r\nterm:${state.term}\r\n`))
  else if (words[0] !== 'SET' && words[0] !== 'GET') socket.write('-ERR unknown command\r\n')
  else if (state.role !== 'leader') socket.write('-NOTDONE not the leader\r\n')
  else {
    const entry = { term: state.term, words }
    state.log.push(entry)
    clients.set(entry, socket)
    peers.forEach(replicate)
    finishTurn()
  }
}

function listenToPeer(socket: Socket): void {
  let rest = ''
  socket.on('error', ignore).on('data', (chunk) => {
    const lines = `${rest}${chunk}`.split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) {
      receive(JSON.parse(line))
      finishTurn()
    }
  })
}

const [ownHost, ownPort] = addresses.get(flags.id) ?? []
createServer(listenToPeer).listen(Number(ownPort), ownHost)
createServer((socket) => socket.on('error', ignore).on('data', (chunk) => serve(socket, `${chunk}`))).listen(
  Number(flags.port),
  flags.host || '127.0.0.1',
)
postponeElection()
tick()
