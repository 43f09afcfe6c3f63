/** Serves and publishes the files of our minikv as plain text, as they are after each checkpoint that changes them. */
import type { Plugin } from 'vite'
import { CHECKPOINTS } from '../chapters/commands/minikv/steps.ts'
import { programAfter, programBefore } from '../chapters/commands/minikv/versions/program.ts'

/** Returns the Vite plugin. `MinikvFile.vue` links to these addresses. */
export function minikvFiles(root: string): Plugin {
  return {
    name: 'quorum:minikv-files',
    configureServer(server) {
      server.middlewares.use((request, response, next) => {
        const [, id, name = ''] = /^\/minikv-files\/([^/]+)\/([^/]+)\.txt$/.exec(request.url ?? '') ?? []
        const checkpoint = CHECKPOINTS.find((each) => each.id === id)
        const text = checkpoint && programAfter(root, checkpoint.id).get(name)
        if (text === undefined) next()
        else response.writeHead(200, { 'content-type': 'text/plain; charset=utf-8' }).end(text)
      })
    },
    generateBundle() {
      if (this.environment.name !== 'client') return
      for (const { id } of CHECKPOINTS) {
        const before = programBefore(root, id)
        for (const [name, source] of programAfter(root, id))
          if (source !== before.get(name))
            this.emitFile({ type: 'asset', fileName: `minikv-files/${id}/${name}.txt`, source })
      }
    },
  }
}
