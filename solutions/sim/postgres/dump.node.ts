/** A script is written for a server with its own databases and roles. This module fits it to a host's one database. */
import type { Node, RoleSpec } from 'libpg-query'
import type { Backend } from '#sim/postgres/backend.node'
import { nodesOf, textOf } from '#sim/postgres/parser'
import { type PostgresServer, SUPERUSER } from '#sim/postgres/server.node'

const HEADER = /^-- PostgreSQL database (?:cluster )?dump/m
/** Every server has this database, so a table in it doesn't show which database the service uses. */
const MAINTENANCE_DATABASE = 'postgres'
/** Only these statements are parsed. */
const RELEVANT = /\b(?:database|role|user|group|owner|grant|revoke|policy|authorization|client_encoding|names)\b/i
/** What `--clean` drops. A new database has none of it, except for what the server itself needs. */
const DROP = /^\s*(?:drop\s|alter\s[^;']*\sdrop\s)/i
const SERVER_DROP = /^\s*(?:drop (?:database|role)\s|update pg_catalog\.pg_database set datistemplate\b)/i

const name = (text: string) => `"${text.replaceAll('"', '""')}"`
const literal = (text: string) => `e'${text.replace(/['\\]/g, '\\$&')}'`

export class Dump {
  readonly #server: PostgresServer
  readonly #database: string
  /** `pg_dump` names roles without creating them. In any other script, an unknown role is a mistake. */
  readonly #isDump: boolean
  /** The roles that were created because the script named them. */
  readonly #assumedRoles = new Set<string>()
  readonly #created = new Set<string>()
  /** The databases that the script believes it has been in, with the current one last. */
  readonly #visited = new Set<string>()
  /** The database in which the script has created its first table. */
  #main: string | undefined
  /** The statement that undoes `#promote`. */
  #demotion: string | undefined
  /** The last user that a dump has named in `SET SESSION AUTHORIZATION`. */
  #sessionUser: string | undefined

  constructor(server: PostgresServer, database: string, script: string) {
    this.#server = server
    this.#database = database
    this.#isDump = HEADER.test(script)
  }

  /** Every name leads to the host's database. Until there is a table, it takes over what the script has given the named one. */
  async connect(database: string, user: string): Promise<void> {
    this.#visited.delete(database)
    this.#visited.add(database)
    if (this.#main === undefined) await this.#inheritFrom(database)
    await this.#promote(user)
  }

  /** Call it with the tag of each statement that has succeeded. */
  observe(tag: string): void {
    const current = [...this.#visited].at(-1)
    if (tag === 'CREATE TABLE' && current !== MAINTENANCE_DATABASE) this.#main ??= current
  }

  /** A script that creates one database and no table, and stays where it is, has prepared that database for the service. */
  async finish(): Promise<void> {
    await this.#promote(SUPERUSER)
    const others = [...this.#visited].filter((each) => each !== this.#database)
    const candidates = others.length === 0 && this.#created.size === 1 ? this.#created : others
    for (const source of this.#main === undefined ? candidates : [this.#main]) await this.#inheritFrom(source)
  }

  /** The script's current user owns what it creates, but lacks no right: on the real server, it may have got some elsewhere. */
  async #promote(user: string): Promise<void> {
    const { admin } = this.#server
    if (this.#demotion !== undefined) await admin.query(this.#demotion)
    const [[demotion] = []] =
      await admin.query(`update pg_authid set rolsuper = true, rolcanlogin = true from pg_roles as was
      where was.oid = pg_authid.oid and was.rolname = ${literal(user)} and not (was.rolsuper and was.rolcanlogin)
      returning format('update pg_authid set rolsuper = %L, rolcanlogin = %L where oid = %s', was.rolsuper, was.rolcanlogin, was.oid)`)
    this.#demotion = demotion
  }

  /** Privileges are only added, because the host's database also stands for all other databases of the script. */
  async #inheritFrom(source: string): Promise<void> {
    if (source === this.#database) return
    const [from, to] = [source, this.#database].map(
      (each) => `(select oid from pg_database where datname = ${literal(each)})`,
    )
    const privileges = (row: string) => `coalesce(${row}.datacl, acldefault('d', ${row}.datdba))`
    await this.#server.admin.query(
      `with settings as (select distinct on (setrole, split_part(setting, '=', 1)) setrole, setting
          from pg_db_role_setting, unnest(setconfig) as setting where setdatabase = ${from} or setdatabase = ${to}
          order by setrole, split_part(setting, '=', 1), setdatabase = ${to}),
        deleted as (delete from pg_db_role_setting where setdatabase = ${to} returning 1)
      insert into pg_db_role_setting select ${to}, setrole, array_agg(setting) from settings, (select count(*) from deleted) as first
        group by setrole;
      update pg_database host set datdba = coalesce(nullif(source.datdba, '${SUPERUSER}'::regrole), host.datdba),
          datacl = ${privileges('host')} || ${privileges('source')}
        from pg_database source where source.oid = ${from} and host.oid = ${to} and not source.datistemplate
        and (source.datacl is not null or source.datdba <> '${SUPERUSER}'::regrole)`,
    )
  }

  /** Returns what is to run instead of a statement, if anything. */
  async adapt(sql: string, backend: Backend): Promise<string | undefined> {
    if (this.#isDump && SERVER_DROP.test(sql)) return ''
    if (this.#isDump && DROP.test(sql)) return dropIfExists(sql, backend)
    if (/^\s*create (?:unlogged )?table\s/i.test(sql)) await this.#adoptOwner(this.#sessionUser, backend)
    if (!RELEVANT.test(sql) || /^\s*insert\b/i.test(sql)) return undefined
    const [{ stmt } = {}, another] = this.#server.parser.tree(sql) ?? []
    if (stmt === undefined || another !== undefined) return undefined
    const exists = async (table: string, column: string, value = '') =>
      (await backend.query(`select from pg_catalog.${table} where ${column} = ${literal(value)}`)).length > 0
    // The script is a string by now, whatever its file's encoding was, and psql receives it as UTF-8.
    if ('VariableSetStmt' in stmt && stmt.VariableSetStmt.name === 'client_encoding') return "set names 'UTF8'"
    if ('CreateRoleStmt' in stmt) {
      const { role = '' } = stmt.CreateRoleStmt
      // The superuser exists from the start, and another host's `init` may have created any role.
      if (!this.#assumedRoles.delete(role)) return (await exists('pg_roles', 'rolname', role)) ? '' : undefined
      const [, , { start = 0 } = {}] = this.#server.parser.scan(sql)
      return `alter role ${sql.slice(start)}`
    }
    if ('DropdbStmt' in stmt) return stmt.DropdbStmt.dbname === this.#database ? '' : undefined
    for (const role of this.#isDump ? rolesOf(stmt) : []) {
      if (await exists('pg_roles', 'rolname', role)) continue
      await backend.query(`create role ${name(role)} login`)
      this.#assumedRoles.add(role)
    }
    if (this.#isDump && 'AlterTableStmt' in stmt) await this.#adoptOwner(rolesOf(stmt)[0], backend)
    if (this.#isDump) await this.#switchUser(sessionUserOf(stmt))
    if (!('CreatedbStmt' in stmt)) return undefined
    // The database only holds settings, so its locale needn't exist on this machine.
    const { dbname = '', options = [] } = stmt.CreatedbStmt
    const [owner] = options.flatMap((each) =>
      'DefElem' in each && each.DefElem.defname === 'owner' ? [each.DefElem.arg] : [],
    )
    this.#created.add(dbname)
    if (dbname === this.#database && !(await exists('pg_roles', 'rolname', textOf(owner) ?? SUPERUSER))) return ''
    const role = name(textOf(owner) ?? SUPERUSER)
    return (await exists('pg_database', 'datname', dbname))
      ? `alter database ${name(dbname)} owner to ${role}`
      : `create database ${name(dbname)} owner ${role}`
  }

  /** Such a dump creates each object as its owner, whose rights came from a database that the dump doesn't include. */
  async #switchUser(user: string | undefined): Promise<void> {
    if (user === undefined) return
    this.#sessionUser = user
    await this.#promote(user)
  }

  /** Without `--create`, a dump doesn't name the database's owner, who may create tables. So the first table's owner gets that role. */
  async #adoptOwner(owner: string | undefined, backend: Backend): Promise<void> {
    if (owner === undefined || this.#visited.size !== 1) return
    await backend.query(`update pg_catalog.pg_database set datdba = ${literal(name(owner))}::regrole
      where datname = ${literal(this.#database)} and datdba = '${SUPERUSER}'::regrole and datacl is null`)
  }
}

/** Runs the statement. After any error but a missing object, it leaves the statement to the script, which reports the line. */
function dropIfExists(sql: string, backend: Backend): Promise<string | undefined> {
  return backend.query(sql).then(
    () => '',
    (error: Error) => (error.message.endsWith('does not exist') ? '' : undefined),
  )
}

function sessionUserOf(statement: Node): string | undefined {
  if (!('VariableSetStmt' in statement) || statement.VariableSetStmt.name !== 'session_authorization') return undefined
  const [value] = statement.VariableSetStmt.args ?? []
  return value === undefined ? SUPERUSER : 'A_Const' in value ? value.A_Const.sval?.sval : undefined
}

function rolesOf(statement: Node): readonly string[] {
  if ('DropRoleStmt' in statement) return []
  const user = sessionUserOf(statement)
  if (user !== undefined) return [user]
  return nodesOf(statement).flatMap(([, node]: readonly [string, RoleSpec]) => node.rolename ?? [])
}
