/** The package with `quorum/client` and `quorum/sim`, which `npm run pack-client` builds once for all tests. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import manifest from '../../package.json' with { type: 'json' }
import { sharedBuild } from '../harness/shared-builds.ts'

const root = join(import.meta.dirname, '../..')
const PACK = [join(root, 'chapters/commands/launch.mjs'), 'chapters/commands/pack-client.ts']

/** Returns the path of the packed file. */
export function packedClient(): string {
  const name = `quorum-client-${manifest.version}.tgz`
  const folder = sharedBuild('client', (INIT_CWD) => {
    const printed = execFileSync(process.execPath, PACK, { encoding: 'utf8', env: { ...process.env, INIT_CWD } }).trim()
    if (printed !== join(INIT_CWD, name)) throw new Error(`pack-client printed ${printed}, not the path of ${name}`)
  })
  return join(folder, name)
}

/** Installs the package in an application's folder, and links these packages of the book. */
export function installClient(folder: string, packages: readonly string[] = []): void {
  const home = join(folder, 'node_modules/quorum')
  mkdirSync(home, { recursive: true })
  execFileSync('tar', ['-xzf', packedClient(), '-C', home, '--strip-components=1'])
  for (const name of packages) {
    mkdirSync(join(folder, 'node_modules', name, '..'), { recursive: true })
    symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name), 'junction')
  }
}
