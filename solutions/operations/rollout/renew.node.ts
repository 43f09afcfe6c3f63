/**
 * `npm run kv renew blue` issues new certificates for all nodes of a cluster. With `--authority new` it performs the next step
 * of a CA rotation, as planned by `rotation` of exercise 10.4.
 *
 * The command has three phases. It checks the cluster folder, and changes nothing if a check fails. It then writes the
 * new files. That phase must work without a running node, because no node responds once the certificates have expired.
 * Finally it waits for the running nodes to load the files, and reports which nodes it could not confirm. Running an
 * interrupted command again completes it.
 */

import { join } from 'node:path'
import pc from 'picocolors'
import { UsageError } from '#key-value-service/address'
import { readCredentials } from '#key-value-service/client/credentials.node'
import { commandHint } from '#key-value-service/config/command-hint.node'
import type { Flags } from '#key-value-service/config/flags.node'
import { AdminRequestError } from '#operations/admin/admin-client.node'
import { AwakeClock } from '#operations/admin/awake-clock.node'
import { report } from '#operations/cli/report.node'
import { createAuthority } from '#operations/deployment/certificate-authority.node'
import {
  AUTHORITY,
  FORMER_AUTHORITY,
  NEXT_AUTHORITY,
  OPERATOR,
  requireValidAuthority,
} from '#operations/deployment/cluster-folder.node'
import { type Access, awaitReload, connect, type Survey, survey } from '#operations/rollout/certificate-probe.node'
import {
  expiryOf,
  FolderCertificates,
  FRESH_DAYS,
  type Holder,
  isNew,
} from '#operations/rollout/folder-certificates.node'
import {
  clearProgress,
  completedSteps,
  isPromotionPending,
  isReportPending,
  promote,
  recordStep,
  STEPS,
} from '#operations/rollout/rotation-progress.node'
import { formatTime } from '#production/tls/certificate-files.node'

/** The cluster folder and the running nodes, before anything is written. */
interface Inspection {
  readonly certificates: FolderCertificates
  readonly operator: Holder
  /** The nodes that have a folder, except those that are known to have been removed. */
  readonly nodes: readonly Holder[]
  readonly seen: Survey
}

/** Renews the certificates in `folder`. It reaches the nodes with the credentials in that folder. */
export async function renew(
  folder: string,
  { authority }: Flags,
  access: Access = { clock: new AwakeClock(), readPass: readCredentials },
): Promise<void> {
  if (authority !== undefined && authority !== 'new')
    throw new UsageError(`--authority must be "new", got "${authority}"`)
  if (await isPromotionPending(folder)) await promote(folder)
  const certificates = await FolderCertificates.open(folder)
  const isExpired = expiryOf(certificates.currentCa) < Date.now()
  const rotates = authority === 'new' && (isExpired || !isReportPending(folder))
  if (!(rotates && isExpired)) requireValidAuthority(folder, certificates.currentCa)
  const inspection = await inspect(certificates, access)
  if (!rotates) await renewCertificates(inspection, access)
  else if (isExpired) await replaceExpiredAuthority(inspection, access)
  else await rotateAuthority(inspection, access)
  if (isReportPending(folder)) {
    console.log(
      `${join(folder, AUTHORITY)} now contains the new CA, and ${join(folder, FORMER_AUTHORITY)} the old one. Give ${join(folder, OPERATOR, 'ca.pem')} to all clients, so that they trust only the new CA`,
    )
    await clearProgress(folder)
  }
}

/** Throws unless the operator and the nodes use the folder's CA. */
async function inspect(certificates: FolderCertificates, access: Access): Promise<Inspection> {
  const found = await certificates.operator()
  certificates.requireOwnAuthority(found)
  if (!found.hasMatchingKey) await certificates.write([found], 0) // completes an interrupted write, or we could not connect
  const seen = await survey(await connect(certificates.folder, access))
  const nodes = (await certificates.nodes()).filter(({ name }) => !seen.removed.has(name))
  for (const node of nodes) certificates.requireOwnAuthority(node)
  for (const [id, probe] of seen.probes)
    if (probe.kind === 'responds' && !(probe.status.trust && certificates.stageOf(probe.status.trust) !== undefined))
      throw new AdminRequestError(
        `${id} runs with a CA that is not in ${certificates.folder}, so nothing was changed. Renew its certificate with that CA`,
      )
  return { certificates, operator: await certificates.operator(), nodes, seen }
}

/**
 * Replaces the certificates that have fewer than `FRESH_DAYS` days left. If a CA rotation is in progress, every node
 * stays at its current step of the rotation.
 */
async function renewCertificates(inspection: Inspection, access: Access): Promise<void> {
  const { folder, currentCa: present, nextCa: coming } = inspection.certificates
  await write(inspection, 0)
  const rotate = commandHint(`renew ${folder}`, '--authority new')
  if (coming !== undefined) console.log(`A CA rotation is in progress. Continue it with: ${rotate}`)
  else if (!isNew(expiryOf(present)))
    console.log(
      `Warning: the CA expires at ${formatTime(expiryOf(present))}, and all certificates stop working then. Replace it with: ${rotate}`,
    )
  reportNodes(inspection, await awaitReload(inspection.certificates, access))
}

/**
 * Replaces an expired CA in a single step. A gradual rotation exists to keep connections working, but with an expired
 * CA every new connection already fails.
 */
async function replaceExpiredAuthority(inspection: Inspection, access: Access): Promise<void> {
  const { certificates } = inspection
  const { folder, currentCa: present, cluster } = certificates
  console.log(`The CA expired at ${formatTime(expiryOf(present))}, so it is replaced in one step`)
  certificates.rotateTo(certificates.nextCa ?? (await createAuthority(cluster)))
  await write(inspection, STEPS)
  await promote(folder)
  reportNodes(inspection, await awaitReload(await FolderCertificates.open(folder), access))
}

/** Performs the next step of a CA rotation, or repeats the step that has not been reported as complete. */
async function rotateAuthority(inspection: Inspection, access: Access): Promise<void> {
  const { certificates, operator, nodes, seen } = inspection
  const { folder, cluster } = certificates
  const folderless = membersWithoutFolder(nodes, seen)
  if (folderless.length > 0)
    throw new AdminRequestError(
      `${folder} has no folder for the member ${folderless.join(', ')}, which a new CA would lock out, so nothing was changed. Restore the folder, or remove the node`,
    )
  certificates.rotateTo(certificates.nextCa ?? (await createAuthority(cluster)))
  const begun = certificates.stageOfFiles(operator) // the operator's files are written first
  const step = Math.min(Math.max((await completedSteps(folder)) + 1, begun), lowestStage(inspection) + 1)
  if (step > begun) requireAllMembers(nodes, seen, `step ${step} of the CA rotation was not started`)
  console.log(`Step ${step} of ${STEPS}: ${STEP_GOALS[step - 1]}`)
  await write(inspection, step)
  if (begun === 0) console.log(`The new CA is in ${join(folder, NEXT_AUTHORITY)}`)
  requireAllMembers(nodes, await awaitReload(certificates, access), `step ${step} of the CA rotation is not complete`)
  report({ rotation: { step, steps: STEPS } })
  if (step === STEPS) return promote(folder)
  const task =
    step === 1
      ? `Give ${join(folder, OPERATOR, 'ca.pem')} to all clients that have the old one`
      : `If clients present certificates of their own, reissue them with the CA in ${join(folder, NEXT_AUTHORITY)}`
  console.log(`Step ${step} of ${STEPS} is done. ${task}. Then: ${commandHint(`renew ${folder}`, '--authority new')}`)
  await recordStep(folder, step) // after the instructions: an interruption may repeat them, but never skips them
}

const STEP_GOALS = [
  'all nodes trust both CAs',
  'all nodes present a certificate from the new CA',
  'all nodes trust only the new CA',
]

/**
 * Returns the stage of the node that is furthest behind. Both a node's files and the certificates that it is using
 * count. No other node may get two steps ahead of the returned stage.
 */
function lowestStage({ certificates, nodes, seen }: Inspection): number {
  const running = [...seen.probes.values()].flatMap((probe) => (probe.kind === 'responds' && probe.status.trust) || [])
  return Math.min(
    ...nodes.map((node) => certificates.stageOfFiles(node)),
    ...running.map((trust) => certificates.stageOf(trust) ?? 0),
  )
}

/**
 * Throws unless every member responds, because a member that misses one step of a rotation is locked out by the next
 * step. A node that has not joined yet need not respond: writing its files is enough.
 */
function requireAllMembers(nodes: readonly Holder[], seen: Survey, outcome: string): void {
  const silent = silentNodes(nodes, seen).filter(({ name }) => seen.members.size === 0 || seen.members.has(name))
  if (silent.length === 0) return
  const reasons = silent.map(({ name, reason }) => `${name} (${reason})`).join(', ')
  throw new AdminRequestError(
    `${outcome}: no response from ${reasons}. Every member must be running. Start or remove these nodes, or renew expired certificates without --authority, and run this command again`,
  )
}

async function write({ certificates, operator, nodes }: Inspection, stage: number): Promise<void> {
  const written = await certificates.write([operator, ...nodes], stage)
  report({ written: written.map(({ holder: { name, folder } }) => ({ name, folder })) })
  for (const { holder, untilMs } of written) {
    const what = untilMs === undefined ? 'a new ca.pem' : `a new certificate, valid until ${formatTime(untilMs)},`
    console.log(`${pc.bold(holder.name)}  wrote ${what} to ${holder.folder}`)
  }
}

/**
 * Prints the result for the nodes. Reports success only for nodes that are confirmed to be using their certificate
 * files.
 */
function reportNodes({ certificates: { folder }, nodes }: Inspection, seen: Survey): void {
  const silent = silentNodes(nodes, seen)
  const folderless = membersWithoutFolder(nodes, seen)
  report({ unconfirmed: silent.map(({ name }) => name), notRenewed: folderless })
  for (const { name, reason } of silent) console.log(`${pc.bold(name)}  is not responding: ${reason}`)
  if (folderless.length > 0) console.log(`Not renewed: ${folderless.join(', ')}. ${folder} has no folder for them`)
  if (silent.length > 0)
    console.log(
      `Not confirmed: ${silent.map(({ name }) => name).join(', ')}. The certificates are ready in ${folder}: copy ca.pem, node.pem and node.key to each host, start the node, and run ${commandHint(`renew ${folder}`)} to check`,
    )
  if (silent.length + folderless.length === 0)
    console.log(`All nodes use certificates that expire in more than ${FRESH_DAYS} days`)
}

function silentNodes(nodes: readonly Holder[], { probes, removed }: Survey): { name: string; reason: string }[] {
  return nodes.flatMap(({ name }) => {
    const probe = probes.get(name)
    return probe === undefined || probe.kind === 'responds' || removed.has(name) ? [] : [{ name, reason: probe.reason }]
  })
}

function membersWithoutFolder(nodes: readonly Holder[], { members }: Survey): readonly string[] {
  return [...members].filter((id) => !nodes.some(({ name }) => name === id))
}
