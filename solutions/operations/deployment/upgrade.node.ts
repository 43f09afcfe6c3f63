/**
 * `npm run kv upgrade blue` writes this release's program into the folder of each host, and recompiles the worker from its
 * current source. `--worker FILE` sets a different worker. All other files stay as they are.
 */

import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { UsageError } from '#key-value-service/address'
import { commandHint } from '#key-value-service/config/command-hint.node'
import { flagsConsumedByNpm, readFlags } from '#key-value-service/config/flags.node'
import { SETTINGS_FILE } from '#key-value-service/config/load-config.node'
import { formatAddress } from '#networking/transport'
import { report } from '#operations/cli/report.node'
import { bundleProgram } from '#operations/deployment/bundle.node'
import { formatJson, hostsAt, PROGRAM_FILE, readText, WORKER_FILE } from '#operations/deployment/cluster-folder.node'
import { type Replacement, replaceFiles } from '#operations/deployment/replace-files.node'
import { compileWorker, workerRecord, workerSourceOf } from '#operations/deployment/worker.node'
import type { Member } from '#operations/local-cluster/options'

const FLAGS = ['worker'] as const

/** The flags of `kv upgrade`, which the command table must describe. */
export type UpgradeFlag = (typeof FLAGS)[number]

/**
 * Updates all node folders, or none if a file cannot be prepared. This function does not contact any node, so a node
 * that is running from one of the folders is not affected until that node restarts. `build` returns the node's program.
 */
export async function upgrade(
  [folder = '', ...rest]: readonly string[],
  build: () => Uint8Array = bundleProgram,
): Promise<void> {
  if (folder === '' || folder.startsWith('-'))
    throw new UsageError(`upgrade needs the folder of a cluster: ${commandHint('upgrade blue')}`)
  const { worker: given } = readFlags([...rest, ...flagsConsumedByNpm(FLAGS, [])], FLAGS)
  const { members } = await hostsAt(folder)
  if (members.length === 0)
    throw new UsageError(`${folder} contains no host folders: create them with ${commandHint('init')}`)
  if (given !== undefined) requireOneNodePerAddress(folder, members)
  const source = given ?? (await workerSourceOf(folder))
  const worker = source === undefined ? undefined : await compileWorker(source)
  const program = build()
  const files: Replacement[] = given === undefined ? [] : [workerRecord(folder, given)]
  const staged: { readonly path: string; readonly host: string; readonly changed: boolean }[] = []
  for (const { id, forPeers } of members) {
    const stage = async (name: string, content: string | Uint8Array) => {
      const path = join(folder, id, name)
      const changed = !(existsSync(path) && Buffer.from(content).equals(await readFile(path)))
      if (changed) files.push({ path, content })
      staged.push({ path, host: forPeers.host, changed })
    }
    await stage(PROGRAM_FILE, program)
    if (worker !== undefined) await stage(WORKER_FILE, worker)
    if (given !== undefined) await stage(SETTINGS_FILE, await withWorker(join(folder, id, SETTINGS_FILE)))
  }
  await replaceFiles(files)
  const lines = staged.map(({ path, host, changed }) =>
    changed
      ? `${path} is new: copy it to ${host}`
      : `${path} is already up to date: copy it to ${host} if you have not done so`,
  )
  report({ files: staged }, ...lines)
}

/** Throws a `UsageError` if a replaced node still has a folder, because its settings would overwrite those of its successor. */
function requireOneNodePerAddress(folder: string, members: readonly Member[]): void {
  for (const { id, forPeers } of members) {
    const other = members.find((each) => each.id !== id && formatAddress(each.forPeers) === formatAddress(forPeers))
    if (other !== undefined)
      throw new UsageError(
        `${folder} has both ${id} and ${other.id} for ${forPeers.host}, so nothing was changed: delete the folder of the removed node`,
      )
  }
}

/** Returns the contents of a settings file with the worker added. The operator's changes to other settings are kept. */
async function withWorker(file: string): Promise<string> {
  const settings: object = JSON.parse(await readText(file))
  return formatJson({ ...settings, worker: WORKER_FILE })
}
