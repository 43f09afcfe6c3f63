/**
 * `npm run kv image FOLDER` builds a container image with `umoci`, which needs neither a daemon nor a registry.
 *
 * The image contains Node, its shared libraries, and the node's program as one file. It has no shell and no package
 * manager. The first layer is identical for every release of the service.
 */

import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { chmod, copyFile, mkdir, mkdtempDisposable, readdir, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { UsageError } from '#key-value-service/address'
import { commandHint } from '#key-value-service/config/command-hint.node'
import { report } from '#operations/cli/report.node'
import { bundleProgram } from '#operations/deployment/bundle.node'
import { ignoreFolder } from '#operations/deployment/cluster-folder.node'
import { V8_FLAGS } from '#operations/local-cluster/node-argv.node'

const run = promisify(execFile)

/** Paths in the image. */
const NODE = '/usr/bin/node'
const PROGRAM = '/quorum/node.mjs'
const DATA = '/data'

/** The conventional user and group ID for images without a shell. It is neither root nor a user of the host. */
const USER = '65532:65532'

/** Writes an image in the OCI layout. Throws a `UsageError` that names any missing prerequisite. */
export async function makeImage([folder = '', ...more]: readonly string[]): Promise<void> {
  if (folder === '' || folder.startsWith('-') || more.length > 0)
    throw new UsageError(`image needs the name of a new folder: ${commandHint('image quorum-image')}`)
  if (process.platform !== 'linux')
    throw new UsageError('the image needs a Linux build of Node: run this on Linux or in WSL')
  if (existsSync(folder)) throw new UsageError(`${folder} already exists: choose another folder, or delete it`)
  await using stage = await mkdtempDisposable(join(tmpdir(), 'quorum-image-'))
  try {
    await writeSystem(join(stage.path, 'system'))
    await writeProgram(join(stage.path, 'program'))
    await normalizeModes(stage.path)
    await pack(folder, stage.path)
  } catch (error) {
    await rm(folder, { recursive: true, force: true })
    throw error
  }
  report(
    { folder },
    `Wrote the image to ${folder}. To push it to a registry: skopeo copy oci:${folder} docker://REGISTRY/quorum`,
  )
}

/** Writes the first layer: Node, its libraries, and an empty data directory. */
async function writeSystem(root: string): Promise<void> {
  const copy = async (file: string, to = file) => {
    await mkdir(dirname(join(root, to)), { recursive: true })
    await copyFile(file, join(root, to))
  }
  for (const library of librariesOfNode()) await copy(library)
  await copy(process.execPath, NODE)
  // Stripping the debug symbols makes the binary a fifth smaller.
  await run('strip', [join(root, NODE)]).catch(() => {})
  await mkdir(join(root, 'etc'))
  await writeFile(join(root, 'etc/nsswitch.conf'), 'hosts: files dns\n')
  await mkdir(join(root, DATA))
}

/**
 * Returns the libraries that this process has loaded. Also includes the name resolution libraries, which are not loaded
 * until the first lookup.
 */
function librariesOfNode(): readonly string[] {
  // The cast is safe because `sharedObjects` is a documented field of Node's diagnostic report.
  const { sharedObjects } = process.report.getReport() as unknown as { readonly sharedObjects: readonly string[] }
  const loaded = sharedObjects.filter((file) => file.startsWith('/') && !file.endsWith('.node'))
  const beside = dirname(loaded.find((file) => /\/libc[.-]/.test(file)) ?? '/lib')
  const resolving = ['libnss_files.so.2', 'libnss_dns.so.2', 'libresolv.so.2'].map((name) => join(beside, name))
  return [...new Set([...loaded, ...resolving])].filter((file) => existsSync(file))
}

async function writeProgram(root: string): Promise<void> {
  await mkdir(dirname(join(root, PROGRAM)), { recursive: true })
  await writeFile(join(root, PROGRAM), bundleProgram())
}

/** The image runs as a user who owns none of its files, so their modes must not depend on the builder's umask. */
async function normalizeModes(stage: string): Promise<void> {
  for (const name of await readdir(stage, { recursive: true })) {
    const path = join(stage, name)
    const isExecutable = ((await stat(path)).mode & 0o100) !== 0
    await chmod(path, isExecutable ? 0o755 : 0o644)
  }
  await chmod(join(stage, 'system', DATA), 0o1777) // The container may be started as any user.
}

/** Packs the two layers into an image, and configures how it runs. */
async function pack(folder: string, stage: string): Promise<void> {
  const image = ['--image', `${folder}:latest`]
  const asUser = process.getuid?.() === 0 ? [] : ['--rootless']
  await umoci('init', '--layout', folder)
  await ignoreFolder(folder)
  await umoci('new', ...image)
  for (const layer of ['system', 'program']) await umoci('insert', ...asUser, ...image, join(stage, layer), '/')
  const settings = {
    user: USER,
    env: `QUORUM_DATA=${DATA}`,
    volume: DATA,
    workingdir: '/',
    stopsignal: 'SIGTERM',
  }
  const flags = Object.entries(settings).map(([name, value]) => `--config.${name}=${value}`)
  const program = [NODE, ...V8_FLAGS, PROGRAM].map((arg) => `--config.entrypoint=${arg}`)
  await umoci('config', ...image, ...flags, '--config.env=QUORUM_LOG=json', ...program)
  await umoci('gc', '--layout', folder) // each step left an unused manifest behind
}

async function umoci(...args: readonly string[]): Promise<void> {
  try {
    await run('umoci', args)
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT')
      throw new UsageError('building an image requires umoci, which is not installed: apt-get install umoci')
    throw error
  }
}
