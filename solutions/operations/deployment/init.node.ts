/**
 * `npm run kv init blue 10.0.0.1 10.0.0.2 10.0.0.3` writes a folder for each host, with everything that its node needs
 * except Node itself.
 */

import { X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import { appendFile, chmod, copyFile, readdir, writeFile } from 'node:fs/promises'
import { basename, join, resolve } from 'node:path'
import { UsageError } from '#key-value-service/address'
import { commandHint } from '#key-value-service/config/command-hint.node'
import { flagsConsumedByNpm, readFlags } from '#key-value-service/config/flags.node'
import { SETTINGS_FILE } from '#key-value-service/config/load-config.node'
import { formatAddress } from '#networking/transport'
import { report } from '#operations/cli/report.node'
import { bundleProgram } from '#operations/deployment/bundle.node'
import {
  type CertificateAndKey,
  createAuthority,
  parseCertificateHosts as hostsOf,
  saveSigned,
  sign,
} from '#operations/deployment/certificate-authority.node'
import {
  AUTHORITY,
  addToList,
  FORMER_AUTHORITY,
  formatJson,
  hostsAt,
  ignoreFolder,
  makeFolder,
  NEXT_AUTHORITY,
  OPERATOR,
  PROGRAM_FILE,
  plannedAt,
  readAuthority,
  readList,
  readText,
  requireValidAuthority,
  saveAuthority,
  settingsAt,
  WORKER_FILE,
} from '#operations/deployment/cluster-folder.node'
import { CLUSTER_FLAGS, clusterSettings } from '#operations/deployment/cluster-settings.node'
import {
  ETCD_FLAGS,
  etcdDeploymentOf,
  saveEtcdCredentials,
  settingsOnEtcd,
  unitLinesFor,
} from '#operations/deployment/etcd-deployment.node'
import { type Hosts, OPERATOR_FILE, parseHosts, requireName, settingsOf } from '#operations/deployment/hosts'
import { rememberWorker } from '#operations/deployment/worker.node'
import { clusterOptionsOf, type Member } from '#operations/local-cluster/options'
import { digestOf, newToken } from '#production/auth/token.node'
import { parseCertificates } from '#production/tls/certificate-files.node'

const EXAMPLE = commandHint('init blue 10.0.0.1 10.0.0.2 10.0.0.3')

/** The systemd unit that runs a node. */
const UNIT_FILE = 'quorum.service'

/** The token with which the operator authenticates to all nodes. */
const TOKEN_FILE = 'operator/token'

/** The list of the nodes' HTTP addresses. */
const LIST_FILE = 'operator/nodes'

/** The names by which clients on the same host reach a node. */
const LOOPBACK_HOSTS = ['localhost', '127.0.0.1', '::1']

/**
 * The flags of `kv init`. `--names` lists host names that resolve to any node, such as a load balancer's name. They go
 * into the certificates, because a client checks the name that it connected to.
 */
const FLAGS = ['port', 'names', ...CLUSTER_FLAGS, ...ETCD_FLAGS] as const

/**
 * Creates the cluster folder, or adds hosts to it. All checks run before the first write, so a `UsageError` means that nothing
 * has changed. Running an interrupted command again completes it. `build` returns the node's program.
 */
export async function init(typed: readonly string[], build: () => Uint8Array = bundleProgram): Promise<void> {
  const first = typed.findIndex((arg) => arg.startsWith('--'))
  const [args, rest] = first < 0 ? [typed, []] : [typed.slice(0, first), typed.slice(first)]
  const { port, names, ...wanted } = readFlags([...rest, ...flagsConsumedByNpm(FLAGS, [])], FLAGS)
  const [folder = '', ...hosts] = args
  const cluster = requireCluster(folder, hosts)
  const present = await hostsAt(folder)
  const isComplete = existsSync(join(folder, LIST_FILE)) // it is written last
  const known = isComplete ? present : await plannedAt(folder)
  const usual = port ?? known.members[0]?.forClients.port.toString()
  const etcd = etcdDeploymentOf(folder, present, wanted)
  const firstPort = clusterOptionsOf(usual === undefined ? {} : { port: usual }).port
  const all = parseHosts(hosts, known, firstPort, { needsMajority: etcd === undefined })
  const added = all.members.filter((member) => !present.members.some(({ id }) => id === member.id))
  requireFreeFolders(folder, added)
  const { settings, worker } = await clusterSettings(folder, present, wanted)
  const hasOperator = existsSync(join(folder, OPERATOR))
  if (hasOperator || present.members.length > 0) await requireToken(join(folder, TOKEN_FILE), cluster)
  const isNew = !hasOperator && !existsSync(join(folder, AUTHORITY))
  const authority = isNew ? await createAuthority(cluster) : await readAuthority(folder)
  const { signer, trusted } = await trustAt(folder, authority)
  requireValidAuthority(folder, signer)
  const shared = new Set([...LOOPBACK_HOSTS, ...parseNames(names), ...(await sharedHostsAt(folder, present))])
  const certificates = new Map<Member, CertificateAndKey>()
  for (const member of added) {
    const reachedAt = [member.forPeers.host, ...shared]
    certificates.set(member, await sign(signer, { cluster, kind: 'node', name: member.id }, { hosts: reachedAt }))
  }
  const program = added.length === 0 ? new Uint8Array() : build()
  const unlisted = await findUnlisted(folder, isComplete ? all.members.filter(matchesArguments(hosts)) : all.members)

  await ignoreFolder(folder)
  if (isNew) await saveAuthority(folder, AUTHORITY, authority)
  if (wanted.worker !== undefined) await rememberWorker(folder, wanted.worker)
  await makeFolder(folder, OPERATOR, (place) => writeOperator(place, cluster, authority))
  const token = (await readText(join(folder, TOKEN_FILE))).trim()
  for (const [member, signed] of certificates)
    await makeFolder(folder, member.id, async (place) => {
      await writeFile(join(place, PROGRAM_FILE), program)
      await copyFile(join(import.meta.dirname, UNIT_FILE), join(place, UNIT_FILE))
      await writeFile(join(place, OPERATOR_FILE), `${digestOf(token)}\n`)
      const own = { ...settingsOf(member.id, cluster, all), ...settings }
      await writeFile(join(place, SETTINGS_FILE), formatJson(etcd === undefined ? own : settingsOnEtcd(own, etcd)))
      if (etcd !== undefined) await appendFile(join(place, UNIT_FILE), unitLinesFor(etcd))
      if (worker !== undefined) await writeFile(join(place, WORKER_FILE), worker)
      // The account that runs the service must be able to read the files written so far, whatever the umask. The
      // secrets are written after this step, so they don't become readable by everyone.
      for (const name of await readdir(place)) await chmod(join(place, name), 0o644)
      await saveSigned(place, 'node', signed, [trusted])
      if (etcd !== undefined) await saveEtcdCredentials(place, etcd)
    })
  await addToList(
    join(folder, LIST_FILE),
    unlisted.map(({ id, forHttp }) => `${id}=${formatAddress(forHttp)}`),
  )
  const reported = all.members.filter((member) => added.includes(member) || unlisted.includes(member))
  reportNodes(folder, reported, etcd === undefined ? all.founders : all.members.map(({ id }) => id))
  if (added.length > 0) await warnIfUntrusted(folder, signer)
}

/** Throws a `UsageError` unless the file has the operator's token, whose digest a new node needs. */
async function requireToken(file: string, cluster: string): Promise<void> {
  if (existsSync(file) && (await readText(file)).trim() !== '') return
  throw new UsageError(
    `${file} is ${existsSync(file) ? 'empty' : 'missing'}, and the nodes of ${cluster} accept no other token. Restore it and run the command again`,
  )
}

/** Throws a `UsageError` if the folder of a new node would collide with another folder, even on a case-insensitive disk. */
function requireFreeFolders(folder: string, added: readonly Member[]): void {
  const taken = [AUTHORITY, NEXT_AUTHORITY, FORMER_AUTHORITY, OPERATOR]
  for (const { id } of added) {
    if (taken.includes(id.toLowerCase()))
      throw new UsageError(
        `cannot name a node "${id}": ${folder} uses that name for another folder. Choose another name`,
      )
    if (existsSync(join(folder, id)))
      throw new UsageError(
        `${join(folder, id)} exists but contains no ${SETTINGS_FILE} for node ${id}. Move it away or choose another name with NAME=HOST`,
      )
    taken.push(id.toLowerCase())
  }
}

function parseNames(list = ''): readonly string[] {
  return list.split(',').flatMap((name) => name.trim() || [])
}

/** Returns a predicate that tests whether the command line names a member, either as `HOST` or as `NAME=HOST`. */
function matchesArguments(args: readonly string[]): (member: Member) => boolean {
  return ({ id, forPeers: { host } }) =>
    args.some((arg) => arg === host || arg === `[${host}]` || arg.startsWith(`${id}=`))
}

/**
 * Returns the members that are missing from the operator's list. Adding a node to that list is the last step of `init`.
 * So if `init` was interrupted, the nodes that it was adding are among the returned members.
 */
async function findUnlisted(folder: string, members: readonly Member[]): Promise<readonly Member[]> {
  const listed = (await readList(join(folder, LIST_FILE))).map((entry) => entry.split('=')[0]?.trim())
  return members.filter(({ id }) => !listed.includes(id))
}

/**
 * Warns if the cluster doesn't trust `signer`. A cluster that has moved to an external CA can still add hosts, but
 * their certificates must come from that external CA.
 */
async function warnIfUntrusted(folder: string, signer: CertificateAndKey): Promise<void> {
  const file = join(folder, OPERATOR, 'ca.pem')
  const { fingerprint256 } = new X509Certificate(signer.certificate)
  if (!existsSync(file) || parseCertificates(await readText(file)).some((ca) => ca.fingerprint256 === fingerprint256))
    return
  console.error(
    `Warning: ${file} does not contain the CA in ${join(folder, AUTHORITY)}, so the cluster probably uses another CA. Before you start a new node, replace its ca.pem, node.pem and node.key with files from that CA.`,
  )
}

/** Returns the cluster's name, which is the name of its folder. */
function requireCluster(folder: string, hosts: readonly string[]): string {
  if (hosts.length === 0 || /^[\d.]+$|=/.test(folder))
    throw new UsageError(`init needs the name of the cluster, and then its hosts: ${EXAMPLE}`)
  return requireName(basename(resolve(folder)), 'a cluster')
}

/** Returns the host names that all nodes share, according to the first node's certificate. */
async function sharedHostsAt(folder: string, { members: [first] }: Hosts): Promise<readonly string[]> {
  if (first === undefined) return []
  const place = join(folder, first.id)
  const file = join(settingsAt(place).tls ?? place, 'node.pem')
  if (!existsSync(file)) return []
  return hostsOf(await readText(file)).filter((host) => host !== first.forPeers.host)
}

/**
 * Returns the CA that signs a new node's certificate, and the CAs that the node trusts. During a CA rotation, the new
 * node trusts the same CAs as the operator. The new node can then connect to any other node, whether or not that node
 * has completed the current step.
 */
async function trustAt(
  folder: string,
  present: CertificateAndKey,
): Promise<{ signer: CertificateAndKey; trusted: string }> {
  if (!existsSync(join(folder, NEXT_AUTHORITY))) return { signer: present, trusted: present.certificate }
  const coming = await readAuthority(folder, NEXT_AUTHORITY)
  const [shown = '', trusted = ''] = await Promise.all(
    ['user.pem', 'ca.pem'].map((name) => readText(join(folder, OPERATOR, name))),
  )
  const isNext = new X509Certificate(shown).verify(new X509Certificate(coming.certificate).publicKey)
  return { signer: isNext ? coming : present, trusted }
}

/** Writes the operator's credentials. */
async function writeOperator(place: string, cluster: string, authority: CertificateAndKey): Promise<void> {
  const signed = await sign(authority, { cluster, kind: 'user', name: 'operator' })
  await saveSigned(place, 'user', signed, [authority.certificate])
  await writeFile(join(place, basename(TOKEN_FILE)), newToken(), { mode: 0o600 }) // No line ending, for `sha256sum`.
}

function reportNodes(folder: string, added: readonly Member[], founders: readonly string[]): void {
  const nodes = added.map(({ id, forPeers: { host } }) => ({
    id,
    host,
    folder: join(folder, id),
    mustJoin: !founders.includes(id),
  }))
  report({ folder, nodes }, formatSummary(folder, added, founders))
}

/** Formats the result and the next steps. The nodes in `founders` can start without `kv join`. */
function formatSummary(folder: string, added: readonly Member[], founders: readonly string[]): string {
  if (added.length === 0) return `${folder} already has a folder for each of these hosts, so nothing was changed`
  const width = Math.max(...added.map(({ id }) => join(folder, id).length))
  const rows = added.map(({ id, forPeers }) => `  ${join(folder, id).padEnd(width)}  for ${forPeers.host}`)
  const next = `Copy each folder to its host, and start the node there with Node 26 or later: node ${added[0]?.id}/${PROGRAM_FILE}`
  const joins = added
    .filter(({ id }) => !founders.includes(id))
    .map(({ id }) => `  ${commandHint(`join ${join(folder, id)}`, `--as ${join(folder, 'operator')}`)}`)
  return [
    ...rows,
    '',
    next,
    ...(joins.length > 0 ? ['Before you start a new node, add it to the cluster:', '', ...joins] : []),
  ].join('\n')
}
