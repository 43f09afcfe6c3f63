/**
 * Gives each run its databases, in the state after `init`. A copy of a template's files is the only reset that also restores
 * the schema, the statistics and the physical order of rows, on which plans and results depend.
 */
import type { PostgresOptions } from '#sim/api'
import { outsideHosts } from '#sim/host-process.node'
import { initialize } from '#sim/postgres/init.node'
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
const RESTORES = `select format('update pg_database set datdba = %s, datacl = %L where datname = %L', datdba, datacl, datname)
    from pg_database where not datistemplate and (datacl is not null or datdba <> '${SUPERUSER}'::regrole)
  union all select format('insert into pg_db_role_setting values (coalesce((select oid from pg_database where datname = %L), 0), %s, %L)',
    datname, setrole, array(select regexp_replace(setting, '^(${Object.keys(TIMEOUTS).join('|')})=', 'sim.\\1=') from unnest(setconfig) as setting))
    from pg_db_role_setting left join pg_database on oid = setdatabase`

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
      if (this.#server === undefined || this.#server.admin.isClosed) {
        this.#templates = undefined
        this.#server = await PostgresServer.start()
      }
      const server = this.#server
      const sources = databases.flatMap(({ name, init }) => [name, typeof init === 'function' ? simulation : init])
      if (!(await this.#returnToTemplates(server, sources))) this.#templates = undefined
      this.#templates ??= { sources, ...(await buildTemplates(server, databases)) }
      for (const [index, { name }] of databases.entries()) await copy(server, `run template ${index}`, name)
      for (const statement of this.#templates.restores) await server.admin.query(statement)
      return server
    })
  }

  /** Drops what the last run has left, and returns whether the templates still fit. Only `init` can restore a changed role. */
  async #returnToTemplates(server: PostgresServer, sources: readonly unknown[]): Promise<boolean> {
    const built = this.#templates
    if (built?.sources.length !== sources.length || built.sources.some((each, at) => each !== sources[at])) return false
    await dropAllBut(server, built.kept)
    return String(await server.admin.query(ROLES)) === built.roles
  }
}

async function buildTemplates(server: PostgresServer, databases: readonly Declaration[]) {
  const { admin } = server
  await dropAllBut(server, new Set())
  for (const { name, init } of databases) {
    await copy(server, 'template1', name)
    await initialize(server, name, init)
  }
  const restores = (await admin.query(`${RESTORES}; delete from pg_db_role_setting`)).flat()
  for (const [index, { name }] of databases.entries())
    await admin.query(`alter database "${name}" rename to "run template ${index}"`)
  return { restores, roles: String(await admin.query(ROLES)), kept: new Set((await admin.query(DROPS)).flat()) }
}

async function dropAllBut({ admin }: PostgresServer, kept: ReadonlySet<string>): Promise<void> {
  for (const statement of (await admin.query(`delete from pg_db_role_setting; ${DROPS}`)).flat())
    if (!kept.has(statement)) await admin.query(statement)
}

/** Host names contain no quotes. */
async function copy({ admin, version }: PostgresServer, template: string, name: string): Promise<void> {
  await admin.query(`create database "${name}" template "${template}" ${version >= 15 ? 'strategy file_copy' : ''}`)
}

/** There is one instance, so that a process starts one server. */
export const provisioner = new Provisioner()
