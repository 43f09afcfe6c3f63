/** Builds the sites of the browser tests into the folder `SITE_BUILDS`. CI runs this while other tests run. */
import { resolve } from 'node:path'
import { buildSites } from './builds.ts'

if (!process.env.SITE_BUILDS) throw new Error('set SITE_BUILDS to a folder outside the project')
await buildSites(resolve(process.env.SITE_BUILDS))
