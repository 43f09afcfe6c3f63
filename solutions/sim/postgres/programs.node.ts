/** Finds the installed PostgreSQL programs. */
import { existsSync, readdirSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'

/** Where Debian, Homebrew, Red Hat and Postgres.app keep one folder for each version, outside the PATH. */
const VERSIONED: readonly (readonly [parent: string, name: RegExp])[] = [
  ['/usr/lib/postgresql', /^\d/],
  ['/opt/homebrew/opt', /^postgresql/],
  ['/usr/local/opt', /^postgresql/],
  ['/usr', /^pgsql-/],
  ['/Applications/Postgres.app/Contents/Versions', /^\d/],
]

/** What to do if PostgreSQL is missing or too old. */
export const INSTALL_ADVICE =
  'Install PostgreSQL 14 or later ("apt install postgresql" or "brew install postgresql@18"), or set SIM_POSTGRES_BIN to the folder of its programs. No server needs to be running.'

/** Returns the folder of `initdb` and `postgres`: the configured one, the first on the PATH, or the newest in a usual place. */
export function findPrograms(env: NodeJS.ProcessEnv, platform: string): string {
  if (platform === 'win32')
    throw new Error(
      'sim.postgres needs Unix signals, which Windows lacks. Install WSL ("wsl --install"), install PostgreSQL in it ("apt install postgresql"), and run the test there.',
    )
  const { SIM_POSTGRES_BIN: configured, PATH = '' } = env
  const folders = configured ? [configured] : [...PATH.split(delimiter).filter(Boolean), ...usualFolders(env)]
  const found = folders.find((folder) => ['initdb', 'postgres'].every((name) => existsSync(join(folder, name))))
  if (found !== undefined) return resolve(found)
  const where = configured ? `in SIM_POSTGRES_BIN, which is "${configured}"` : 'on the PATH or in the usual folders'
  throw new Error(`sim.postgres cannot find the programs initdb and postgres ${where}. ${INSTALL_ADVICE}`)
}

function usualFolders({ HOMEBREW_PREFIX }: NodeJS.ProcessEnv): readonly string[] {
  const homebrew = HOMEBREW_PREFIX ? [[join(HOMEBREW_PREFIX, 'opt'), /^postgresql/] as const] : []
  return [...homebrew, ...VERSIONED].flatMap(([parent, pattern]) =>
    (existsSync(parent) ? readdirSync(parent) : [])
      .filter((name) => pattern.test(name))
      .sort((left, right) => right.localeCompare(left, 'en', { numeric: true }))
      .map((name) => join(parent, name, 'bin')),
  )
}
