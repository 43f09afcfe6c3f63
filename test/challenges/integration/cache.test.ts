/** Tests the checker of the `cache` challenge. */
import { cache } from '#challenges/levels/cache'
import { program, testChecker } from '../solutions.ts'

const STALE = /a read is at most 1000 ms stale/

testChecker(
  cache,
  [
    {
      name: 'caches nothing',
      level: 1,
      report: /requests to services per operation, where 0.5/,
      source: program(`for (const type of ['read', 'write']) node.on(type, (body) => node.rpc('lin-kv', body))`),
    },
    {
      name: 'writes behind',
      level: 1,
      report: /the store did not have it yet/,
      design: 'expiry',
      edits: [["await node.rpc('lin-kv', { type: 'write'", "node.rpc('lin-kv', { type: 'write'"]],
    },
    {
      name: 'keeps its entry after its own write',
      level: 1,
      report: /sees the writes that its node has acknowledged/,
      design: 'expiry',
      edits: [['entries.delete(key) // this', '// this']],
    },
    {
      name: 'gives both tiers a full lifetime',
      level: 4,
      report: STALE,
      design: 'two-tiers',
      edits: [['askedMs + reply.remainingMs', 'askedMs + LIFETIME_MS']],
    },
    {
      name: 'relies on invalidations',
      level: 2,
      report: STALE,
      design: 'expiry',
      edits: [
        ['= 880', '= Infinity'],
        [
          'entries.delete(key) // this',
          `for (const peer of node.peers) node.send(peer, { type: 'drop', key }); entries.delete(key) // this`,
        ],
        [
          "  node.on<{ key: string }>('read'",
          "  node.on('drop', ({ key }) => { entries.delete(key) })\n  node.on<{ key: string }>('read'",
        ],
      ],
    },
    {
      name: "counts an entry's age from the reply",
      level: 2,
      report: STALE,
      design: 'expiry',
      edits: [
        [
          '    entries.set(key, entry)\n',
          '    entries.set(key, entry)\n    entry.reply.then(() => { entry.askedMs = node.clock.now() }, () => {})\n',
        ],
      ],
    },
    {
      name: 'expires by the wall clock',
      level: 3,
      report: /stale[\s\S]*wall clock of n\d jumps/,
      shrinks: true,
      design: 'expiry',
      edits: [
        ['node.clock.now() - cached', 'Date.now() - cached'],
        ['askedMs: node.clock.now()', 'askedMs: Date.now()'],
      ],
    },
    {
      name: 'refreshes on every node',
      level: 4,
      report: /requests to services per operation, where 0.14/,
      design: 'expiry',
      edits: [],
    },
  ],
  { expiry: [1, 2, 3] },
)
