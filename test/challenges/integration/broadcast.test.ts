/** Tests the checker of the `broadcast` challenge. */
import { broadcast } from '#challenges/levels/broadcast'
import { FORWARD_ONCE, program, testChecker } from '../solutions.ts'

const LOST = /every message reaches every node/
const SILENT = `node.on('topology', () => {}); node.on('broadcast', ({ message }) => { known.add(message) })`

testChecker(broadcast, [
  {
    name: 'shares its set through a module',
    level: 1,
    report: /missing on n\d[\s\S]*2 nodes, 0 faults/,
    shrinks: true,
    source: program(`${SILENT}; node.on('read', () => ({ messages: [...known] }))`, 'const known = new Set()'),
  },
  {
    name: "guesses the workload's numbers",
    level: 1,
    report: /which no client had sent/,
    source: program(
      `${SILENT}; node.on('read', () => ({ messages: [...Array(2000).keys()] }))`,
      'const known = new Set()',
    ),
  },
  {
    name: 'forwards in a circle',
    level: 1,
    report: /do not flood the network/,
    shrinks: true, // for the replay of a flood
    source: FORWARD_ONCE.replace('if (known.has(message)) return', '').replace('if (peer !== from) ', ''),
  },
  { name: 'never retries', level: 2, report: /missing on n\d[\s\S]*1 fault/, shrinks: true, source: FORWARD_ONCE },
  {
    name: 'waits for all peers before it answers',
    level: 2,
    report: /every request is served by a node that is running/,
    design: 'origin-push',
    edits: [
      [
        'own.push(message)',
        `own.push(message); await Promise.all(node.peers.map((peer) => node.rpc(peer, { type: 'copy', messages: [message] })))`,
      ],
    ],
  },
  {
    name: 'does not recover the copies on its disk',
    level: 3,
    report: LOST,
    design: 'origin-push',
    edits: [["...read('copy/')", '']],
  },
  {
    name: 'answers before its sync has finished',
    level: 3,
    report: /no node had it/,
    design: 'origin-push',
    edits: [['await disk.sync()\n    known.add', 'disk.sync()\n    known.add']],
  },
  {
    name: 'forgets its unsent messages in a crash',
    level: 3,
    report: LOST,
    design: 'star',
    edits: [['new Set(known)]', 'new Set()]']],
  },
  {
    name: 'batches too rarely',
    level: 4,
    report: /ms median latency, where 400/,
    design: 'star',
    edits: [['BATCH_MS = 100', 'BATCH_MS = 400']],
  },
  {
    name: 'batches too often',
    level: 4,
    report: /per operation, where 30/,
    design: 'origin-push',
    edits: [['BATCH_MS = 400', 'BATCH_MS = 150']],
  },
])
