/**
 * The entry point of `npm start`. It loads `start.ts` with Vite, which the site needs anyway. Under tsx, all of Vite's
 * and VitePress's own modules would be transformed as well, which adds seconds to the start.
 */
import { join } from 'node:path'
import { runnerImport } from 'vite'

const resolve = { preserveSymlinks: process.execArgv.includes('--preserve-symlinks') }
const { module } = await runnerImport(join(import.meta.dirname, './start.ts'), { resolve })
module.main(process.argv.slice(2), () => import('vitepress'))
