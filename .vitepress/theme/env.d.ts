/// <reference types="vite/client" />
declare module '*.vue' {
  import type { DefineComponent } from 'vue'

  const component: DefineComponent
  export default component
}

declare module 'virtual:search-index' {
  export const indexUrl: string
}

declare module 'virtual:exercise-checks' {
  /** Returns the URL of the modules that an exercise's checks need, apart from the reader's files. */
  export function addressOf(exercise: string): string
}

/** The part of the API that the site uses, so that type checking also works before the package is installed. */
declare module 'sucrase' {
  export interface Options {
    readonly transforms: readonly ('typescript' | 'imports')[]
    readonly disableESTransforms?: boolean
    readonly keepUnusedImports?: boolean
    readonly filePath?: string
  }
  export function transform(code: string, options: Options): { readonly code: string }
}

declare module 'virtual:editor-assets' {
  /** Returns the URL of a file that `editor-assets/plugin.ts` provides, such as `'book.json'`. */
  export function assetUrl(name: string): string
}

declare module 'virtual:stubs' {
  import type { StubFile } from '../stub-files.ts'

  /** The stubs by exercise number or challenge name. Each is downloaded on demand. */
  export const stubs: Readonly<Record<string, () => Promise<{ readonly default: readonly StubFile[] }>>>
}

declare module 'virtual:puzzles' {
  type Versions = import('./puzzles/version.ts').CompiledVersions
  type PuzzleId = import('./puzzles/catalog.ts').PuzzleId

  /** The versions of our minikv that each puzzle runs. Each puzzle's are downloaded on demand. */
  export const loaders: Readonly<Record<PuzzleId, () => Promise<{ readonly default: Versions }>>>
}
