/** Compiles a version of our minikv's `Replica`, with all that it imports, into a script that runs in a page. */
import { build, type Plugin } from 'esbuild'
import { programAfter } from '../../chapters/commands/minikv/versions/program.ts'
import type { PuzzleId } from '../theme/puzzles/catalog.ts'
import type { CompiledVersion, CompiledVersions, Edit, Version } from '../theme/puzzles/version.ts'
import { VERSIONS } from './versions.ts'

/** These replace the modules that do I/O. `host` is declared in `theme/puzzles/engine/replica-adapter.ts`. */
const STAND_INS: Readonly<Record<string, string>> = {
  'log.ts': `export class Log {
    static open() { return { log: new Log(), records: [...host.disk] } }
    append(records) { host.disk.push(...records) }
    appendedBytes = 0
  }`,
  'node:diagnostics_channel':
    'export const channel = () => ({ hasSubscribers: true, publish(state) { host.published = state } })',
}

/** Time is frozen, no timer fires, and every election timeout is the shortest. */
const GLOBALS = `const performance = { now: () => host.nowMs }, setTimeout = () => {}, clearTimeout = () => {}, random = () => 0;`

export async function compilePuzzle(root: string, id: PuzzleId): Promise<CompiledVersions> {
  const compiled: Record<string, CompiledVersion> = {}
  for (const [rule, version] of Object.entries(VERSIONS[id])) compiled[rule] = await compileVersion(root, version)
  return compiled
}

async function compileVersion(root: string, { checkpoint, edits = [] }: Version): Promise<CompiledVersion> {
  const files = programAfter(root, checkpoint)
  for (const edit of edits) files.set(edit.file, applyEdit(files.get(edit.file) ?? '', edit, checkpoint))
  const { outputFiles } = await build({
    entryPoints: ['replica.ts'],
    plugins: [fromMemory(files)],
    bundle: true,
    write: false,
    globalName: 'minikv',
    define: { 'Math.random': 'random' },
    minifyWhitespace: true,
    logLevel: 'silent',
  })
  // The disk in memory answers at once, so nothing has to wait. Public fields let the search compare two nodes.
  const code = (outputFiles[0]?.text ?? '').replace(/\b(?:async|await)\b/g, ' ').replace(/#(?=[a-z])/gi, ' $')
  return { checkpoint, edits, script: `${GLOBALS}${code};return minikv.Replica` }
}

/** Throws unless the old text occurs exactly once, so that a change to our code can't silently undo an edit. */
export function applyEdit(source: string, edit: Edit, checkpoint: string): string {
  const parts = source.split(edit.old)
  if (parts.length === 2) return parts.join(edit.new)
  throw new Error(
    `A puzzle replaces "${edit.old}", which occurs ${parts.length - 1} times in ${edit.file} after ${checkpoint}. It must occur once: update .vitepress/puzzles/versions.ts.`,
  )
}

function fromMemory(files: ReadonlyMap<string, string>): Plugin {
  return {
    name: 'minikv',
    setup(bundler) {
      bundler.onResolve({ filter: /./ }, ({ path }) => ({ path: path.replace(/^\.\//, ''), namespace: 'minikv' }))
      bundler.onLoad({ filter: /./ }, ({ path }) => {
        const contents = STAND_INS[path] ?? files.get(path)
        if (contents === undefined)
          throw new Error(`minikv's replica imports ${path}, which needs a stand-in in .vitepress/puzzles/compile.ts`)
        return { contents, loader: 'ts' }
      })
    },
  }
}
