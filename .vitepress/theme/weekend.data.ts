/** Lists, at build time, the files that a reader is given at the start of Raft in a weekend. */
import { fileURLToPath } from 'node:url'
import { programBefore } from '../../chapters/commands/minikv/versions/program.ts'
import { WEEKEND_START } from './page-links.ts'

/** A file of the program. */
export interface GivenFile {
  readonly name: string
  /** The first sentence of the comment at its top. */
  readonly summary: string
}

/** VitePress exports the result of `load` under this name. */
export declare const data: readonly GivenFile[]

const root = fileURLToPath(new URL('../..', import.meta.url))

export default {
  watch: ['../../solutions/minikv-source/*.txt'],
  load(): readonly GivenFile[] {
    return Array.from(programBefore(root, WEEKEND_START.id), ([name, text]) => {
      const comment = /^\/\*\*(.*?)\*\//s.exec(text)?.[1]?.replaceAll(/\n \*/g, '') ?? ''
      return { name, summary: /\S.*?\.(?= )/.exec(comment)?.[0] ?? '' }
    })
  },
}
