/**
 * The cluster folder on the operator's machine:
 *
 *     blue/a/           everything that the first host needs, and so on
 *     blue/operator/    the operator's credentials and the addresses of the nodes
 *     blue/authority/   the certificate authority (CA), which is never copied to a host
 *
 * Each of these folders is created atomically.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import { chmod, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import { UsageError } from '#key-value-service/address'
import { commandHint } from '#key-value-service/config/command-hint.node'
import { ConfigLoader, SETTINGS_FILE } from '#key-value-service/config/load-config.node'
import type { NodeConfig } from '#key-value-service/config/node-config'
import { errorMessage } from '#message-passing/error-message'
import { certificateOf } from '#networking/transport/tls.node'
import type { CertificateAndKey } from '#operations/deployment/certificate-authority.node'
import type { Hosts } from '#operations/deployment/hosts'
import { replaceFiles } from '#operations/deployment/replace-files.node'
import type { Member } from '#operations/local-cluster/options'
import { etcdSettings } from '#production/etcd/settings.node'
import { EXTENSION_SETTINGS } from '#production/settings.node'
import { formatTime } from '#production/tls/certificate-files.node'
import type { ServerId } from '#raft/core/messages'

/** The node's program, in each host's folder. */
export const PROGRAM_FILE = 'node.mjs'

/** The compiled event worker, in the folder of each host that runs one. */
export const WORKER_FILE = 'worker.mjs'

/** Returns the nodes that have a folder. Throws a `UsageError` if their settings cannot be read. */
export async function hostsAt(folder: string): Promise<Hosts> {
  const nodes = await readNodeConfigs(folder)
  return { members: nodes.map((node) => deriveMember(node, node.id)), founders: nodes[0]?.founders ?? [] }
}

/** Like `hostsAt`, but includes founders that have no folder yet because the first `init` was interrupted. */
export async function plannedAt(folder: string): Promise<Hosts> {
  const [[first], { members, founders }] = await Promise.all([readNodeConfigs(folder), hostsAt(folder)])
  if (first === undefined) return { members, founders }
  const missing = founders.filter((id) => first.members.has(id) && members.every((member) => member.id !== id))
  return { members: [...members, ...missing.map((id) => deriveMember(first, id))], founders }
}

async function readNodeConfigs(folder: string): Promise<readonly NodeConfig[]> {
  const names = existsSync(folder) ? await readdir(folder) : []
  return names
    .filter((name) => !name.startsWith('.') && existsSync(join(folder, name, SETTINGS_FILE)))
    .map((name) => settingsAt(join(folder, name)))
}

/** Derives a node's addresses from the settings of any node, since all use the same ports. */
function deriveMember({ members, listen, http }: NodeConfig, id: ServerId): Member {
  const forPeers = members.get(id) ?? listen
  const at = (port: number) => ({ host: forPeers.host, port })
  return { id, forPeers, forClients: at(listen.port), forHttp: at(http?.port ?? 0) }
}

/** Reads the settings of the node in a folder. */
export function settingsAt(folder: string) {
  const settings = new ConfigLoader(EXTENSION_SETTINGS)
  try {
    const options = settings.read(['--settings', join(folder, SETTINGS_FILE)], { environment: {}, program: undefined })
    return { ...options, tls: options.values.tls, ...etcdSettings.parse(options.values) }
  } catch (error) {
    throw settings.explain(error)
  }
}

/** Formats JSON for people to read and edit. */
export function formatJson(settings: object): string {
  return `${JSON.stringify(settings, undefined, 2)}\n`
}

/** Reads a text file that an editor may have saved with a byte order mark or as UTF-16. */
export async function readText(file: string): Promise<string> {
  return legacyHookDecode(await readFile(file))
}

/** Creates a folder atomically, unless it exists. `write` fills a temporary folder, which is then renamed. */
export async function makeFolder(parent: string, name: string, write: (place: string) => Promise<void>): Promise<void> {
  if (existsSync(join(parent, name))) return
  const place = join(parent, `.${name}.part`)
  await rm(place, { recursive: true, force: true }) // left by an interrupted command
  await mkdir(place, { recursive: true })
  try {
    await write(place)
    await chmod(place, 0o755) // a service may run as its own user; each secret is a file that only its owner can read
    await rename(place, join(parent, name))
  } catch (error) {
    await rm(place, { recursive: true, force: true })
    throw error
  }
}

/** The entries of a list such as `a=10.0.0.1:8380,b=10.0.0.2:8380`, separated by commas or line breaks. */
export async function readList(file: string): Promise<readonly string[]> {
  const text = existsSync(file) ? await readText(file) : ''
  return text.split(/[,\r\n]/).flatMap((entry) => entry.trim() || [])
}

/** Appends entries to a list file. The operator might have edited that file by hand. */
export async function addToList(file: string, items: readonly string[]): Promise<void> {
  const listed = await readList(file)
  const missing = items.filter((item) => !listed.includes(item))
  if (missing.length > 0) await replaceFiles([{ path: file, content: `${[...listed, ...missing].join()}\n` }])
}

/** Keeps a folder with secrets out of the project's commits. */
export async function ignoreFolder(folder: string): Promise<void> {
  const path = join(folder, '.gitignore')
  await mkdir(folder, { recursive: true })
  if (!existsSync(path)) await replaceFiles([{ path, content: '*\n' }])
}

/** The folder of the cluster's CA. */
export const AUTHORITY = 'authority'

/** The folder of the new CA during a rotation. */
export const NEXT_AUTHORITY = 'next-authority'

/** The folder of the CA that the last rotation replaced. */
export const FORMER_AUTHORITY = 'former-authority'

/** The folder with the operator's credentials. */
export const OPERATOR = 'operator'

/** Reads the CA in the subfolder `place`. Throws a `UsageError` if it is missing or damaged; never creates one. */
export async function readAuthority(folder: string, place: string = AUTHORITY): Promise<CertificateAndKey> {
  const path = join(folder, place)
  if (!existsSync(path))
    throw new UsageError(
      `${path} is missing, and only this CA can issue certificates that the nodes trust. Move it back and run the command again`,
    )
  try {
    const [certificate, key] = [await readText(join(path, 'ca.pem')), await readText(join(path, 'ca.key'))]
    if (!new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key)))
      throw new Error('ca.key does not match ca.pem')
    return { certificate, key }
  } catch (error) {
    const cause = errorMessage(error)
    throw new UsageError(`cannot use the CA in ${path}: ${cause}. Restore its ca.pem and ca.key from a backup`)
  }
}

/** Stores a new CA in the subfolder `place`, which must not exist. */
export function saveAuthority(folder: string, place: string, { certificate, key }: CertificateAndKey): Promise<void> {
  return makeFolder(folder, place, async (made) => {
    await writeFile(join(made, 'ca.pem'), certificate, { flush: true })
    await writeFile(join(made, 'ca.key'), key, { mode: 0o600, flush: true })
  })
}

/** Throws a `UsageError` if the CA is outside its validity period, because every certificate that it issued would be rejected. */
export function requireValidAuthority(folder: string, { certificate }: CertificateAndKey): void {
  const { fromMs, untilMs } = certificateOf(new X509Certificate(certificate))
  if (Date.now() < fromMs)
    throw new UsageError(`the CA of ${folder} is not valid until ${formatTime(fromMs)}; check this machine's clock`)
  if (Date.now() > untilMs)
    throw new UsageError(
      `the CA of ${folder} expired at ${formatTime(untilMs)}. Replace it with: ${commandHint(`renew ${folder}`, '--authority new')}`,
    )
}
