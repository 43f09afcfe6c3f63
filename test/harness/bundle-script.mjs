/**
 * `node bundle-script.mjs SCRIPT FOLDER` bundles a script and the book's modules into `FOLDER/start.mjs`. Each module
 * keeps the `import.meta` of its source, so it finds the files next to it.
 *
 * This is a program of its own, because esbuild's plugins are asynchronous, and its callers are not.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { build, transform } from 'esbuild'

const [script, outdir] = process.argv.slice(2)
const TARGET = { format: 'esm', target: `node${process.versions.node}` }

async function withOwnMeta({ path }) {
  const source = readFileSync(path, 'utf8')
  if (!source.includes('import.meta')) return undefined
  const { code } = await transform(source, { ...TARGET, loader: 'ts', define: { 'import.meta': 'ownMeta' } })
  const paths = JSON.stringify({ url: pathToFileURL(path), filename: path, dirname: dirname(path) })
  const resolve = `(name) => {
    const require = process.getBuiltinModule('node:module').createRequire(ownMeta.url)
    return require('node:url').pathToFileURL(require.resolve(name)).href
  }`
  return { contents: `const ownMeta = { ...${paths}, resolve: ${resolve} }\n${code}` }
}

/** The commands of this book, but not those of an earlier release, share the node programs that they compile. */
function withSharedPrograms({ importer }) {
  const isOurs = importer.startsWith(join(import.meta.dirname, '../../solutions'))
  return isOurs ? { path: join(import.meta.dirname, 'bundled-node.ts') } : undefined
}

function setup({ onLoad, onResolve }) {
  onLoad({ filter: /\.ts$/ }, withOwnMeta)
  onResolve({ filter: /^#operations\/deployment\/bundle\.node$/ }, withSharedPrograms)
}

await build({
  ...{ ...TARGET, platform: 'node', bundle: true, splitting: true, packages: 'external', logLevel: 'error' },
  ...{ entryPoints: { script }, outdir, outExtension: { '.js': '.mjs' } },
  plugins: [{ name: 'test bundle', setup }],
})
writeFileSync(join(outdir, 'start.mjs'), `process.argv[1] = ${JSON.stringify(script)}\nawait import('./script.mjs')\n`)
