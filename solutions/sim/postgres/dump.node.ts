/** A script is written for a server with its own databases and roles. This module fits it to a host's one database. */
import type { Node, RoleSpec } from 'libpg-query'
import type { Backend } from '#sim/postgres/backend.node'
import { nodesOf, textOf } from '#sim/postgres/parser'
import { type PostgresServer, SUPERUSER } from '#sim/postgres/server.node'

const HEADER = /^-- PostgreSQL database (?:cluster )?dump/m
/** Only these statements are parsed. */
const RELEVANT = /\b(?:database|role|user|group|owner|grant|revoke|policy|authorization|client_encoding|names)\b/i

const name = (text: string) => `"${text.replaceAll('"', '""')}"`
const literal = (text: string) => `e'${text.replace(/['\\]/g, '\\$&')}'`

export class Dump {
  readonly #server: PostgresServer
  readonly #database: string
  /** `pg_dump` names roles without creating them. In any other script, an unknown role is a mistake. */
  readonly #createsRoles: boolean
  /** The roles that were created because the script named them. */
  readonly #assumedRoles = new Set<string>()
  readonly #created = new Set<string>()
  /** The databases that the script believes it has been in, with the current one last. */
  readonly #visited = new Set<string>()

  constructor(server: PostgresServer, database: string, script: string) {
    this.#server = server
    this.#database = database
    this.#createsRoles = HEADER.test(script)
  }

  /** Every name leads to the host's database, which therefore gets the settings, owner and privileges of the named one. */
  async connect(database: string): Promise<void> {
    this.#visited.delete(database)
    this.#visited.add(database)
    await this.#inheritFrom(database)
  }

  /** A script that creates one database and stays where it is has prepared that database for the service. */
  async finish(): Promise<void> {
    const others = [...this.#visited].filter((each) => each !== this.#database)
    for (const source of others.length === 0 && this.#created.size === 1 ? this.#created : others)
      await this.#inheritFrom(source)
  }

  async #inheritFrom(source: string): Promise<void> {
    if (source === this.#database) return
    const [from, to] = [source, this.#database].map(
      (each) => `(select oid from pg_database where datname = ${literal(each)})`,
    )
    await this.#server.admin.query(
      `with settings as (select distinct on (setrole, split_part(setting, '=', 1)) setrole, setting
          from pg_db_role_setting, unnest(setconfig) as setting where setdatabase = ${from} or setdatabase = ${to}
          order by setrole, split_part(setting, '=', 1), setdatabase = ${to}),
        deleted as (delete from pg_db_role_setting where setdatabase = ${to} returning 1)
      insert into pg_db_role_setting select ${to}, setrole, array_agg(setting) from settings, (select count(*) from deleted) as first
        group by setrole;
      update pg_database set datdba = source.datdba, datacl = source.datacl from pg_database source
        where source.oid = ${from} and pg_database.oid = ${to} and not source.datistemplate
        and (source.datacl is not null or source.datdba <> '${SUPERUSER}'::regrole)`,
    )
  }

  /** Returns what is to run instead of a statement, if anything. */
  async adapt(sql: string, backend: Backend): Promise<string | undefined> {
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
    for (const role of this.#createsRoles ? rolesOf(stmt) : []) {
      if (await exists('pg_roles', 'rolname', role)) continue
      await backend.query(`create role ${name(role)} login`)
      this.#assumedRoles.add(role)
    }
    if (this.#createsRoles) await this.#adoptOwner(stmt, backend)
    if (!('CreatedbStmt' in stmt)) return undefined
    // The database only holds settings, so its locale needn't exist on this machine.
    const { dbname = '', options = [] } = stmt.CreatedbStmt
    const [owner] = options.flatMap((each) =>
      'DefElem' in each && each.DefElem.defname === 'owner' ? [each.DefElem.arg] : [],
    )
    this.#created.add(dbname)
    const role = name(textOf(owner) ?? SUPERUSER)
    return (await exists('pg_database', 'datname', dbname))
      ? `alter database ${name(dbname)} owner to ${role}`
      : `create database ${name(dbname)} owner ${role}`
  }

  /** Without `--create`, a dump doesn't name the database's owner, who may create tables. So the first table's owner gets that role. */
  async #adoptOwner(statement: Node, backend: Backend): Promise<void> {
    const [owner] = 'AlterTableStmt' in statement && this.#visited.size === 1 ? rolesOf(statement) : []
    if (owner === undefined) return
    await backend.query(`update pg_catalog.pg_database set datdba = ${literal(name(owner))}::regrole
      where datname = ${literal(this.#database)} and datdba = '${SUPERUSER}'::regrole and datacl is null`)
  }
}

function rolesOf(statement: Node): readonly string[] {
  if ('DropRoleStmt' in statement) return []
  return nodesOf(statement).flatMap(([, node]: readonly [string, RoleSpec]) => node.rolename ?? [])
}
