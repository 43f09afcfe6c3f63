/**
 * Provides the files that the editor downloads on demand, and their URLs as `virtual:editor-assets`. A build emits them
 * as static files. The dev server generates them on request, and caches the large ones until it restarts.
 */
import { createHash } from 'node:crypto'
import type { Plugin } from 'vite'
import { readBook, runsInBrowser } from '../../chapters/commands/contents/exercises.ts'
import { isLoopback, privateHeaders } from '../dev-server/loopback.ts'
import { MINIKV_ASSETS, nodeLibraryOf } from '../theme/editor/source-files.ts'

const VIRTUAL = 'virtual:editor-assets'
const DEV_PREFIX = '/@editor/'

/** The folder of these files in a built site. */
export const EDITOR_ASSETS_FOLDER = 'assets/editor/'

/** Generates a file. The dev server does so again if its `inputs` have changed. */
type Generate = (() => string) & { readonly inputs?: () => readonly string[] }

/** Returns the Vite plugin. */
export function editorAssets(root: string): Plugin {
  let isDevServer = false
  return {
    name: 'quorum:editor-assets',
    configResolved({ command }) {
      isDevServer = command === 'serve'
    },
    resolveId: (id) => (id === VIRTUAL ? `\0${VIRTUAL}` : undefined),
    async load(id, options) {
      if (id !== `\0${VIRTUAL}`) return undefined
      if (isDevServer || options?.ssr === true) return `export const assetUrl = (name) => '${DEV_PREFIX}' + name`
      const files: Record<string, string> = {}
      for (const [name, generate] of await generators(root, { minify: true })) {
        const source = generate()
        const hash = createHash('sha256').update(source).digest('hex').slice(0, 8)
        files[name] = name.replace(/\.\w+$/, `.${hash}$&`)
        this.emitFile({ type: 'asset', fileName: EDITOR_ASSETS_FOLDER + files[name], source })
      }
      return `const files = ${JSON.stringify(files)}
export const assetUrl = (name) => import.meta.env.BASE_URL + '${EDITOR_ASSETS_FOLDER}' + files[name]`
    },
    configureServer(server) {
      const generated = new Map<string, string>() // generating blocks the server, which also has to save files
      server.middlewares.use((request, response, next) => {
        const path = (request.url ?? '').split('?')[0] ?? ''
        if (!path.startsWith(DEV_PREFIX) || !isLoopback(request)) return next()
        devGenerators(root)
          .then((all) => {
            const generate = all.get(path.slice(DEV_PREFIX.length))
            const key = `${path} ${generate?.inputs?.() ?? ''}`
            const source = generated.get(key) ?? generate?.()
            if (source === undefined) return next()
            if (path === DEV_PREFIX + MINIKV_ASSETS.book) response.setHeaders(new Headers(privateHeaders))
            else if (!path.includes('/checks-')) generated.set(key, source)
            response.setHeader('content-type', path.endsWith('.js') ? 'text/javascript' : 'application/json')
            response.end(source)
          })
          .catch(next)
      })
    },
  }
}

/** Adds the files for code that needs Node, which a page can edit only under `npm start`. */
async function devGenerators(root: string): Promise<Map<string, Generate>> {
  const { packagesOf, readCheckSources, readMinikv, readNodeLibrary } = await import('./contents.ts')
  const all: Map<string, Generate> = await generators(root, { minify: false })
  all.set(MINIKV_ASSETS.library, () => JSON.stringify(readNodeLibrary(root, [])))
  all.set(MINIKV_ASSETS.book, () => JSON.stringify(readMinikv(root)))
  for (const exercise of readBook(root).flatMap((chapter) => chapter.exercises)) {
    if (runsInBrowser(exercise)) continue
    const references = exercise.modules.map(({ reference }) => reference)
    const inputs = () => packagesOf(root, exercise)
    const library = () => JSON.stringify(readNodeLibrary(root, references, inputs()))
    all.set(nodeLibraryOf(exercise.number), Object.assign(library, { inputs }))
    all.set(`checks-${exercise.number}.json`, () => JSON.stringify(readCheckSources(root, exercise)))
  }
  return all
}

/** Returns a function for each file name that generates the file. Loads lazily, to keep the dev server's start fast. */
async function generators(root: string, options: { readonly minify: boolean }): Promise<Map<string, () => string>> {
  const { compilerModule, readBookSources, readCheckSources, readLibrary } = await import('./contents.ts')
  const all = new Map([
    ['typescript.js', () => compilerModule(options)],
    ['library.json', () => JSON.stringify(readLibrary(root))],
    ['book.json', () => JSON.stringify(readBookSources(root))],
  ])
  const exercises = readBook(root).flatMap((chapter) => chapter.exercises)
  for (const exercise of exercises.filter(runsInBrowser)) {
    all.set(`checks-${exercise.number}.json`, () => JSON.stringify(readCheckSources(root, exercise)))
  }
  return all
}
