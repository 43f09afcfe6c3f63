/** Redirects `/run/NAME`, the address that a report of minikv prints. The page's own address wouldn't fit on a line. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Plugin } from 'vite'
import { CHECKPOINTS, STEPS } from '../../chapters/commands/minikv/steps.ts'

/** Returns the page that shows a saved run: its checkpoint's playground if that can repeat it, or else the replay. */
export function pageOfRun(root: string, name: string): string {
  const step = [...CHECKPOINTS, ...STEPS].find(({ id }) => name.startsWith(`minikv-${id}-`))
  const canPlay = step !== undefined && existsSync(join(root, '.data/replays', `${name}.run.json`))
  return canPlay ? `/${step.page}.html?check=${name}` : `/replay.html?run=${name}`
}

/** Returns the Vite plugin. */
export function runLinks(root: string): Plugin {
  return {
    name: 'quorum:run-links',
    configureServer(server) {
      server.middlewares.use((request, response, next) => {
        const name = /^\/run\/([a-z0-9.-]{1,150})$/.exec(request.url ?? '')?.[1]
        if (name === undefined) next()
        else response.writeHead(302, { location: pageOfRun(root, name) }).end()
      })
    },
  }
}
