/** The operator actions of the torture test, which use the real commands. */
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { NODE_NAMES } from '#operations/local-cluster/options'
import { root } from '../../chapters/commands/files/root.ts'
import { ClusterCommand, freePort } from '../service/cluster-command.ts'
import type { Fault } from './faults.ts'

/** A node name is never reused, so the spare names limit the number of joins. */
const JOINS_MAX = NODE_NAMES.length - 3

/** Runs an `npm run kv` command against a cluster, and returns its output. Rejects if the command fails. */
async function command(port: number, ...argv: readonly string[]): Promise<string> {
  const args = ['--import', 'tsx', join(root, 'chapters/commands/kv.ts'), ...argv, '--port', String(port)]
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: root })
  return stdout
}

/** Adds a node, and removes it again. */
function joining(port: number): Fault {
  let joined = 0
  return {
    name: 'membership change',
    isOver: () => joined === JOINS_MAX,
    begin: async ({ directory }) => {
      const name = NODE_NAMES[3 + joined++] ?? ''
      const node = new ClusterCommand(dirname(directory), port, [], ['add-node'])
      await node.says(`${name} has caught up`)
      await command(port, 'remove-node', name, '--data', dirname(directory))
      await node.stop()
    },
  }
}

/** Takes a backup and restores it into another cluster, which must then have the same number of keys. */
function restoring(port: number): Fault {
  return {
    name: 'backup and restore',
    begin: async () => {
      const elsewhere = mkdtempSync(join(tmpdir(), 'quorum-rehearsal-'))
      const file = join(elsewhere, 'backup')
      const otherPort = await freePort()
      const cluster = new ClusterCommand(join(elsewhere, 'data'), otherPort)
      try {
        const made = await command(port, 'backup', file)
        await cluster.says('Ctrl-C')
        const restored = await command(otherPort, 'restore', file)
        const [keys, restoredKeys] = [made, restored].map((output) => /(\d+) keys/.exec(output)?.[1])
        if (keys === undefined || keys !== restoredKeys)
          throw new Error(`${keys} keys were backed up, but ${restoredKeys} were restored`)
      } finally {
        await cluster.kill()
        rmSync(elsewhere, { recursive: true, force: true })
      }
    },
  }
}

/** Returns the actions for the cluster at this port. With shards, `MembershipChurn` adds and removes nodes instead. */
export function operationsAt(port: number, shards: number): readonly Fault[] {
  return shards === 1 ? [joining(port), restoring(port)] : [restoring(port)]
}
