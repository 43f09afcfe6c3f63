/**
 * The hosts of `sim.server` share their modules. A lock in a module therefore excludes all replicas, and a cache there survives
 * a crash, which hides bugs. A module's variables can't be observed, so this finds the servers for which it is likely to matter.
 */

/** A server's name, and the function that starts it. */
type Server = readonly [name: string, start: () => unknown]

/** The arguments in which the replicas of a service differ, such as a name or a port. */
const LITERAL = /'[^'\n]*'|"[^"\n]*"|\b\d[\d_e]*\b/g
/** Vitest renames `import`. Node's own modules are shared even under `sim.process`. */
const IMPORT = /\b(?:import|require|__vite_ssr_dynamic_import__)\((?!['"]node:)/

/** Returns a warning if servers look like replicas, by their functions or their names, or if one loads its service's file. */
export function sharedModulesWarning(servers: readonly Server[]): string | undefined {
  const shapes = servers.map(([name, start]) => ({
    name,
    stem: name.replace(/[-_]?\d+$|[-_][a-z]$/, ''),
    code: String(start).replace(LITERAL, "''"),
  }))
  const replicas = shapes
    .filter((one) => shapes.some((other) => other !== one && (other.stem === one.stem || other.code === one.code)))
    .map(({ name }) => name)
  if (replicas.length > 0)
    return `the servers ${replicas.join(', ')} share their modules, so a lock or cache at a module's top level can hide a bug. Start replicas with sim.process`
  const [loader] = servers.find(([, start]) => IMPORT.test(String(start))) ?? []
  if (loader === undefined) return undefined
  return `the modules that ${loader} imports keep their state through a crash, which can hide a bug. Start its entry file with sim.process`
}
