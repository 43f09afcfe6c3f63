/** Tests the checker of the `pn-counter` challenge. */
import { pnCounter } from '#challenges/levels/pn-counter'
import { program, testChecker } from '../solutions.ts'

const WRONG_SUM = /every node counts each addition exactly once/
const FORWARDING = `let value = 0
  node.on('read', () => ({ value }))
  node.on('apply', ({ delta }) => { value += delta })
  node.on('add', ({ delta }) => { value += delta; for (const peer of node.peers) void forward(node, peer, { type: 'apply', delta }) })`

testChecker(pnCounter, [
  {
    name: 'keeps the greater subtotal',
    level: 1,
    report: WRONG_SUM,
    design: 'state-gossip',
    edits: [['subtotal[0] > (subtotals[id]?.[0] ?? -1)', 'subtotal[1] > (subtotals[id]?.[1] ?? -Infinity)']],
  },
  {
    name: 'rejects every addition',
    level: 1,
    report: /add requests were not/,
    source: program(`node.on('read', () => ({ value: 0 })); node.on('add', () => { throw new RpcError(11, 'later') })`),
  },
  {
    name: 'forwards each addition once',
    level: 2,
    report: WRONG_SUM,
    source: program(FORWARDING, 'const forward = (node, peer, body) => node.send(peer, body)'),
  },
  {
    name: 'retries additions without deduplicating them',
    level: 2,
    report: WRONG_SUM,
    source: program(
      FORWARDING,
      'const forward = (node, peer, body) => node.rpc(peer, body).catch(() => forward(node, peer, body))',
    ),
  },
  {
    name: 'answers before its sync has finished',
    level: 3,
    report: WRONG_SUM,
    design: 'state-gossip',
    edits: [['await node.disk.sync()', 'node.disk.sync()']],
  },
  {
    name: 'gossips a subtotal before it is synced',
    level: 3,
    report: /at the end[\s\S]*the crash undid its unsynced writes/,
    shrinks: true,
    design: 'state-gossip',
    edits: [['await node.disk.sync()', 'merge({ [node.id]: subtotal }); await node.disk.sync()']],
  },
  {
    name: 'restarts its versions after a crash',
    level: 3,
    report: WRONG_SUM,
    design: 'state-gossip',
    edits: [["node.disk.get<Subtotal>('own') ?? [0, 0]", "[0, node.disk.get('own')?.[1] ?? 0]"]],
  },
  {
    name: 'gossips too often',
    level: 4,
    report: /per operation, where 4/,
    design: 'state-gossip',
    edits: [['GOSSIP_MS = 400', 'GOSSIP_MS = 50']],
  },
])
