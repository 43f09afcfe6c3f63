/**
 * The settings of a cluster's only founder name no other node, so with an empty data directory it would bootstrap a
 * second cluster. The setting `existing` prevents that. `kv init` cannot write it, because the founder may not have had
 * its first start yet. `kv join` can, because it has seen the running cluster.
 */
import { dirname, join } from 'node:path'
import { SETTINGS_FILE } from '#key-value-service/config/load-config.node'
import { errorMessage } from '#message-passing/error-message'
import { formatJson, readText, settingsAt } from '#operations/deployment/cluster-folder.node'
import { PEERS } from '#operations/deployment/kubernetes'
import { replaceFiles } from '#operations/deployment/replace-files.node'
import type { ServerId } from '#raft/core/messages'

/**
 * Sets `existing` in the founder's folder, which is beside `hostFolder`. Resolves with what the operator must still do,
 * even if the file cannot be changed.
 */
export async function protectSoleFounder(hostFolder: string, founder: ServerId): Promise<string> {
  const file = join(hostFolder, '..', founder, SETTINGS_FILE)
  const risk = `${founder} would start a second cluster if it lost its data directory`
  try {
    const { mustExist, members } = settingsAt(dirname(file))
    if (!mustExist) {
      const settings: object = JSON.parse(await readText(file))
      await replaceFiles([{ path: file, content: formatJson({ ...settings, existing: true }) }])
    }
    const host = members.get(founder)?.host
    const step = host?.endsWith(`.${PEERS}`) ? 'apply the manifests again' : `copy it to ${host}`
    const state = mustExist
      ? `has "existing": true: ${step} if you have not done so`
      : `now has "existing": true: ${step}`
    return `${file} ${state}. Without that setting, ${risk}`
  } catch (error) {
    return `Warning: add "existing": true to the ${SETTINGS_FILE} on the host of ${founder}. Without that setting, ${risk}. This command could not add it to ${file}: ${errorMessage(error)}`
  }
}
