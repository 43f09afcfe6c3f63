/**
 * Finds the file that a specifier names. Node has a synchronous resolver only for `require`, so this module adds what differs
 * for `import`, the conditions in a package's `exports` and `imports`, and TypeScript's file extensions.
 */

import { readFileSync, realpathSync, statSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { dirname, isAbsolute, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'

/** How a module is loaded, which selects the condition in a package's `exports`. */
export type LoadKind = 'import' | 'require'

/** A value in `exports` or `imports`. */
type Target = string | null | undefined | readonly Target[] | { readonly [key: string]: Target }

interface Package {
  readonly folder: string
  readonly name?: string
  readonly type?: string
  readonly exports?: Target
  readonly imports?: Target
}

/** Returns a real path, or a built-in module's name with `node:`. Throws Node's error if there is no such module. */
export function resolveModule(specifier: string, parent: string, kind: LoadKind): string {
  if (isBuiltin(specifier)) return specifier.replace(/^(?!node:)/, 'node:')
  const request = specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier
  const isPath = request.startsWith('.') || isAbsolute(request)
  const path = isPath ? resolve(dirname(parent), request) : mapped(request, parent, kind)
  if (path !== undefined && !isAbsolute(path)) return resolveModule(path, parent, kind)
  const isFolder = /(?:^|\/)\.{0,2}$/.test(request)
  const source = path !== undefined && /\.[cm]?tsx?$/.test(parent) ? findSource(path, isFolder) : undefined
  return source ?? createRequire(parent).resolve(isPath ? request : (path ?? request))
}

/** TypeScript imports `shop.ts` as `./shop.js` or `./shop`. */
export function findSource(path: string, isFolder = false): string | undefined {
  const files = [path.replace(/\.([cm]?)js$/, '.$1ts'), path.replace(/(?:\.js)?$/, '.tsx'), `${path}.ts`, path]
  const file = [...(isFolder ? [] : files), join(path, 'index.ts')].find(isFile)
  return file && realpathSync(file)
}

/** Returns `@nestjs/core` for `@nestjs/core/router`. */
export function packageNameOf(specifier: string): string {
  return specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/')
}

/** Returns the package that a file belongs to. */
export function packageOf(file: string): Package | undefined {
  return readPackage(findUp(file, 'package.json'))
}

/** Looks for `name` in the folder of `file`, and then in the folders above it. */
export function findUp(file: string, name: string): string | undefined {
  const folder = dirname(file)
  if (folder === file) return undefined
  return isFile(join(folder, name)) ? join(folder, name) : findUp(folder, name)
}

/** Reads a text file without its byte order mark. */
export function readText(file: string): string {
  return legacyHookDecode(readFileSync(file))
}

function isFile(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false })?.isFile() ?? false
  } catch {
    return false // a part of the path is not a folder
  }
}

function readPackage(manifest: string | undefined): Package | undefined {
  return manifest === undefined ? undefined : { ...JSON.parse(readText(manifest)), folder: dirname(manifest) }
}

/** Applies `imports` or `exports`. Returns a path, another package's specifier, or undefined to leave the rest to Node. */
function mapped(specifier: string, parent: string, kind: LoadKind): string | undefined {
  const isInternal = specifier.startsWith('#')
  if (kind === 'require' && !isInternal) return undefined
  const [name, own] = [packageNameOf(specifier), packageOf(parent)]
  const isOwn = isInternal || (own?.name === name && own.exports !== undefined)
  const owner = isOwn ? own : readPackage(findUp(parent, `node_modules/${name}/package.json`))
  if (owner === undefined) return undefined
  const hasSubpaths = typeof owner.exports === 'object' && Object.keys(owner.exports ?? {})[0]?.startsWith('.')
  const target = isInternal
    ? lookUp(owner.imports, specifier, kind)
    : lookUp(hasSubpaths ? owner.exports : { '.': owner.exports }, `.${specifier.slice(name.length)}`, kind)
  if (target?.startsWith('.')) return join(owner.folder, target)
  return isInternal && !target?.startsWith('#') ? target : undefined
}

/** An exact key wins, and otherwise the pattern with the longest text before its `*`. */
function lookUp(table: Target, subpath: string, kind: LoadKind): string | undefined {
  const targets = new Map<string, Target>(Object.entries(table ?? {}))
  if (targets.has(subpath)) return select(targets.get(subpath), kind) ?? undefined
  for (const key of [...targets.keys()].sort((a, b) => b.indexOf('*') - a.indexOf('*') || b.length - a.length)) {
    const [prefix = '', suffix] = key.split('*')
    if (suffix !== undefined && subpath.length >= key.length && subpath.startsWith(prefix) && subpath.endsWith(suffix))
      return select(targets.get(key), kind)?.replaceAll('*', () =>
        subpath.slice(prefix.length, subpath.length - suffix.length),
      )
  }
  return undefined
}

function select(target: Target, kind: LoadKind): string | null | undefined {
  if (typeof target !== 'object' || target === null) return target
  const conditions = ['node', 'node-addons', 'module-sync', 'default', kind]
  return Object.entries(target)
    .filter(([condition]) => Array.isArray(target) || conditions.includes(condition))
    .map(([, each]) => select(each, kind))
    .find((each) => each !== undefined)
}
