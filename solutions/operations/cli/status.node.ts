/** `npm run kv status` prints one line per node, and one per shard. */
import pc from 'picocolors'
import { formatBytes } from '#key-value-service/format-bytes'
import type { AdminClient } from '#operations/admin/admin-client.node'
import { fetchClusterStatus, type NodeSummary, type ShardSummary } from '#operations/admin/cluster-status.node'
import { report } from '#operations/cli/report.node'

/**
 * A column of the table: its title, and a function that returns a node's cell. The column is omitted if that function
 * returns `null` for every node.
 */
type Column = readonly [title: string, cell: (node: NodeSummary) => string | number | null, align?: 'right']

const COLUMNS: readonly Column[] = [
  ['role', ({ role }) => role],
  ['term', ({ term }) => term, 'right'],
  ['committed', ({ commitIndex }) => commitIndex, 'right'],
  ['applied', ({ appliedIndex }) => appliedIndex, 'right'],
  ['data', ({ dataBytes }) => (dataBytes === null ? null : formatBytes(dataBytes)), 'right'],
  ['release', ({ release, version }) => release ?? version],
  ['certificate expires', ({ certificateExpiresAt }) => certificateExpiresAt?.slice(0, 10) ?? null],
]

/** Reports each member's status, and its address if that is known. */
export async function printStatus(client: AdminClient): Promise<void> {
  const status = await fetchClusterStatus(client)
  report(status, ...formatNodes(status.nodes), ...(status.shards === null ? [] : formatShards(status.shards)))
}

function formatNodes(nodes: readonly NodeSummary[]): readonly string[] {
  const layOut = (columns: readonly Column[]) => {
    const shown = columns.filter(([, cell]) => nodes.some((node) => cell(node) !== null))
    const padded = shown.map(([title, cell, align]) => {
      const cells = [title, ...nodes.map((node) => String(cell(node) ?? '-'))]
      const width = Math.max(...cells.map(({ length }) => length))
      return cells.map((text) => (align === 'right' ? text.padStart(width) : text.padEnd(width)))
    })
    return (row: number) => padded.map((cells) => cells[row]).join('  ')
  }
  const name = layOut([
    ['', ({ id }) => id],
    ['address', ({ url }) => url],
  ])
  const state = layOut(COLUMNS)
  const rows = nodes.map(({ reachable }, index) => {
    const cells = state(index + 1).replace(/^leader/, (role) => pc.green(role))
    return `${pc.bold(name(index + 1))}  ${reachable ? cells.trimEnd() : pc.red('not responding')}`
  })
  const reasons = nodes.flatMap(({ id, notServing }) =>
    notServing === null ? [] : pc.red(`${id} is not serving: ${notServing}`),
  )
  return [pc.dim(`${name(0)}  ${state(0).trimEnd()}`), ...rows, ...reasons]
}

function formatShards(shards: readonly ShardSummary[]): readonly string[] {
  const rows = shards.map(({ shard, slots, nodes, movingTo, leader, keys }) => {
    const place = `${String(shard).padStart(5)}  ${slots.join('-').padEnd(13)}  `
    const leaderCell = leader === null ? pc.red('none'.padEnd(6)) : leader.padEnd(6)
    const move = movingTo === null ? '' : pc.yellow(`  moving to ${movingTo.join(' ')}`)
    return `${place}${leaderCell}  ${nodes.join(' ').padEnd(10)}  ${keys ?? '?'}${move}`
  })
  return [pc.dim('\nshard  slots          leader  nodes       keys'), ...rows]
}
