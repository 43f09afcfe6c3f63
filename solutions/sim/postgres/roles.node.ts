/**
 * All hosts share one server, and so its roles, but each `init` is written for a server of its own. `Dump` skips a script's plain
 * `CREATE ROLE` of an existing role. It can't see one in a `DO` block, a function or a migration tool, so such an `init` fails,
 * and runs again while the existing roles have other names. Roles with the same name are then merged.
 */
import { errorMessage } from '#message-passing/error-message'
import type { PostgresServer } from '#sim/postgres/server.node'

/** OIDs from 16384 are the user's. */
const ROLES = 'select oid, quote_literal(rolname) from pg_authid where oid >= 16384'
const DATABASES = 'select quote_ident(datname) from pg_database'

/** Returns the block that makes everything that refers to the role `merged` refer to `kept`. Both are OIDs. */
const redirection = (merged: string, kept: string) => `do $$ declare found record; place tid; begin
  for found in select fktable, fkcols[1] as name, is_array from pg_get_catalog_foreign_keys() where pktable = 'pg_authid'::regclass
    union all select 'pg_shdepend', 'refobjid', false
  loop
    if found.is_array then
      execute format('update %s set %I = array_replace(%2$I, ${merged}::oid, ${kept}::oid) where ${merged} = any(%2$I)', found.fktable, found.name);
      continue;
    end if;
    for place in execute format('select ctid from %s where %I = ${merged}', found.fktable, found.name) loop
      begin execute format('update %s set %I = ${kept} where ctid = $1', found.fktable, found.name) using place;
      -- Both roles have this membership, or settings of their own.
      exception when unique_violation then execute format('delete from %s where ctid = $1', found.fktable) using place;
      end;
    end loop;
  end loop;
  for found in select attrelid::regclass as catalog, attname from pg_attribute join pg_class on pg_class.oid = attrelid
    where atttypid = 'aclitem[]'::regtype and relkind = 'r' and relnamespace = 'pg_catalog'::regnamespace
  loop
    execute format('update %s set %I = replace(%2$I::text, %3$L, %4$L)::aclitem[] where strpos(%2$I::text, %3$L) > 0',
      found.catalog, found.attname, '${aliasOf(merged)}', '${aliasOf(kept)}');
  end loop;
end $$`

/** A name that needs no quotes, and is not part of another alias. */
function aliasOf(oid: string): string {
  return `sim_role_${oid}_`
}

function rename(oid: string, literal = `'${aliasOf(oid)}'`): string {
  return `update pg_authid set rolname = ${literal} where oid = ${oid}`
}

/** Calls `build`, which creates `database` and fills it. Calls it once more if it fails because another host has created a role. */
export async function buildWithSharedRoles(
  server: PostgresServer,
  database: string,
  build: () => Promise<void>,
): Promise<void> {
  const { admin } = server
  const roles = await admin.query(ROLES)
  if (roles.length === 0) return build()
  const databases = (await admin.query(DATABASES)).flat()
  try {
    return await build()
  } catch (error) {
    const { stdout, stderr } = Object(Object(error).cause) // of a child process
    if (!/role \\?".+" already exists/.test(`${errorMessage(error)} ${stdout} ${stderr}`)) throw error
  }
  await server.retired
  for (const [name = ''] of await admin.query(DATABASES))
    if (!databases.includes(name)) await admin.query(`drop database ${name} with (force)`)
  for (const [oid = ''] of await admin.query(ROLES))
    if (!roles.some(([earlier]) => earlier === oid)) await admin.query(deletion(oid))
  for (const [oid = ''] of roles) await admin.query(rename(oid))
  await build()
  await server.inDatabase(database, async (backend) => {
    for (const [kept = '', name = ''] of roles) {
      for (const [merged = ''] of await backend.query(`select oid from pg_authid where rolname = ${name}`))
        await backend.query(rename(merged), redirection(merged, kept), deletion(merged))
      await backend.query(rename(kept, name))
    }
  })
}

/** Unlike `DROP ROLE`, this also works for a role that has been given a database of an earlier `init`. */
function deletion(oid: string): string {
  return `delete from pg_auth_members where ${oid} in (roleid, member); delete from pg_db_role_setting where setrole = ${oid};
    delete from pg_shdepend where refobjid = ${oid}; delete from pg_authid where oid = ${oid}`
}
