/**
 * Gives each run its databases, in the state after `init`. A copy of a template's files is the only reset that also restores
 * the schema, the statistics and the physical order of rows, on which plans and results depend.
 */
import type { PostgresOptions } from '#sim/api'
import { outsideHosts } from '#sim/host-process.node'
import { initialize } from '#sim/postgres/init.node'
import { buildWithSharedRoles } from '#sim/postgres/roles.node'
import { PostgresServer, SUPERUSER } from '#sim/postgres/server.node'
import { TIMEOUTS } from '#sim/postgres/timeouts'

/** A call of `sim.postgres`. */
export interface Declaration extends PostgresOptions {
  readonly name: string
}

/** Lists what belongs to the whole server, as the statements that drop it. Roles come last, because they may own databases. */
const DROPS = `select format('drop database %I with (force)', datname) from pg_database where not datistemplate
  union all select format('drop role %I', rolname) from pg_roles where oid >= 16384`

/** A copy lacks the owner, the privileges and the settings of its template. These statements restore them. */
const RESTORES = `select format('update pg_database set datdba = %s, datacl = %L where datname = %L', datdba, datacl, datname), datname
    from pg_database where not datistemplate and (datacl is not null or datdba <> '${SUPERUSER}'::regrole)
  union all select format('insert into pg_db_role_setting values (coalesce((select oid from pg_database where datname = %L), 0), %s, %L)',
    datname, setrole, array(select regexp_replace(setting, '^(${Object.keys(TIMEOUTS).join('|')})=', 'sim.\\1=') from unnest(setconfig) as setting)),
    coalesce(datname, '') from pg_db_role_setting left join pg_database on oid = setdatabase`

/** Clears what one host's `init` has given to databases, because the next one may use the same names. */
const CLEAR_DATABASES = `delete from pg_db_role_setting where setdatabase <> 0;
  update pg_database set datdba = '${SUPERUSER}'::regrole, datacl = null where not datistemplate`

/** The roles' attributes and memberships. */
const ROLES = `select (to_jsonb(pg_authid) - 'rolpassword')::text from pg_authid
  union all select pg_auth_members::text from pg_auth_members order by 1`

/** What `init` has built. */
interface Templates {
  /** The names, and what each database was built from. */
  readonly sources: readonly unknown[]
  readonly kept: ReadonlySet<string>
  readonly roles: string
  readonly restores: readonly string[]
}

class Provisioner {
  /** Settles when the run's databases are ready. The server copies them while the run loads its programs. */
  reset: Promise<unknown> = Promise.resolve()
  #server: PostgresServer | undefined
  #templates: Templates | undefined
  #queue: Promise<unknown> = Promise.resolve()
  /** The server's sockets don't keep the process alive, so this timer does while a task runs. */
  #keepAlive: NodeJS.Timeout | undefined

  /** Runs `task` in real time, after all earlier tasks. */
  enqueue<T>(task: () => Promise<T>): Promise<T> {
    return outsideHosts(() => {
      this.#keepAlive ??= setInterval(() => {}, 2 ** 30)
      const result = this.#queue.then(() => {
        this.#keepAlive?.ref()
        return task()
      })
      const release = () => this.#keepAlive?.unref()
      this.#queue = result.then(release, release)
      return result
    })
  }

  /** The setup function creates its `init` function again for each run, so that is called once for each `simulation`. */
  provide(databases: readonly Declaration[], simulation: object): Promise<PostgresServer> {
    return this.enqueue(async () => {
      await this.reset.catch(() => {}) // the last run may not have needed its databases
      if (this.#server === undefined || this.#server.admin.isClosed) {
        this.#templates = undefined
        this.#server = await PostgresServer.start()
      }
      const server = this.#server
      await server.retired
      const sources = databases.flatMap(({ name, init }) => [name, typeof init === 'function' ? simulation : init])
      const drops = await this.#dropsForReset(server, sources)
      if (drops === undefined) this.#templates = undefined
      this.#templates ??= { sources, ...(await buildTemplates(server, databases)) }
      const copies = databases.map(({ name }, index) => copy(server, `run template ${index}`, name))
      this.reset = server.admin.query(...(drops ?? []), ...copies, ...this.#templates.restores)
      this.reset.catch(() => {}) // the first connection reports it
      return server
    })
  }

  /** Returns the statements that drop what the last run has left, unless the templates don't fit. Only `init` can restore a role. */
  async #dropsForReset(server: PostgresServer, sources: readonly unknown[]): Promise<readonly string[] | undefined> {
    const built = this.#templates
    if (built?.sources.length !== sources.length || built.sources.some((each, at) => each !== sources[at]))
      return undefined
    const hasSameRoles = async () => String(await server.admin.query(ROLES)) === built.roles
    const drops = await dropsExcept(server, built.kept)
    if (await hasSameRoles()) return drops
    for (const statement of drops) await server.admin.query(statement)
    return (await hasSameRoles()) ? [] : undefined
  }
}

async function buildTemplates(server: PostgresServer, databases: readonly Declaration[]) {
  const { admin } = server
  for (const statement of await dropsExcept(server, new Set())) await admin.query(statement)
  const restoresOf = async (database: string) =>
    (await admin.query(RESTORES)).flatMap(([restore = '', name = '']) => (name === database ? [restore] : []))
  const restores: string[] = []
  for (const [index, { name, init }] of databases.entries()) {
    await buildWithSharedRoles(server, name, async () => {
      await admin.query(copy(server, 'template1', name))
      await initialize(server, name, init)
    })
    restores.push(...(await restoresOf(name)))
    await admin.query(CLEAR_DATABASES, `alter database "${name}" rename to "run template ${index}"`)
    // The script may have created a database with another host's name.
    for (const other of databases) await admin.query(`drop database if exists "${other.name}" with (force)`)
  }
  restores.push(...(await restoresOf(''))) // the roles' own settings
  await admin.query('delete from pg_db_role_setting')
  return { restores, roles: String(await admin.query(ROLES)), kept: new Set((await admin.query(DROPS)).flat()) }
}

/** Also clears the settings of all roles and databases. */
async function dropsExcept({ admin }: PostgresServer, kept: ReadonlySet<string>): Promise<readonly string[]> {
  return (await admin.query(`delete from pg_db_role_setting; ${DROPS}`)).flat().filter((drop) => !kept.has(drop))
}

/** Host names contain no quotes. */
function copy({ version }: PostgresServer, template: string, name: string): string {
  return `create database "${name}" template "${template}" ${version >= 15 ? 'strategy file_copy' : ''}`
}

/** There is one instance, so that a process starts one server. */
export const provisioner = new Provisioner()
