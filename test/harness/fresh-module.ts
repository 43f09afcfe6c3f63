/** Evaluates one module again, as a restarted process would. `vi.resetModules` would also duplicate the simulator. */
import type { WorkerGlobalState } from 'vitest'

/**
 * Returns a new copy of the module that `load` imports, with variables of its own. Its imports stay shared. The linker that
 * runs planted mistakes and alternatives has no such copies, so there it returns the same module.
 */
export async function importAfresh<Module>(load: () => Promise<Module>): Promise<Module> {
  const worker: WorkerGlobalState | undefined = Reflect.get(globalThis, '__vitest_worker__')
  const current = await load()
  if (worker === undefined) return current
  const { evaluatedModules } = worker
  const node = evaluatedModules.idToModuleMap.values().find(({ exports }) => exports === current)
  if (node === undefined) throw new Error('Vitest has no record of the module')
  const { exports, promise } = node
  evaluatedModules.invalidateModule(node)
  const fresh = await load()
  // Test files share their modules, and `instanceof` would fail between the classes of two copies.
  Object.assign(node, { exports, promise })
  if (fresh === current) throw new Error('Vitest did not evaluate the module again')
  return fresh
}
