/**
 * Makes the figures run the reader's modules under `npm start`. They run the text that last passed its checks, because
 * a file that is being edited may be broken at any moment.
 */
import { join } from 'node:path'
import { type DevEnvironment, type EnvironmentModuleNode, normalizePath, type Plugin } from 'vite'
import {
  type Exercise,
  type ExerciseModule,
  readBook,
  runsInBrowser,
} from '../../chapters/commands/contents/exercises.ts'
import { fingerprintOf, textsOf } from '../../chapters/commands/progress/progress.ts'
import type { LiveState } from './state.ts'

/** The components that run exercise modules. */
const FIGURE_COMPONENT = /\/theme\/(figures|replay)\/.*\.vue$/

export class ReaderModules {
  readonly #root: string
  readonly #exercises: readonly Exercise[]
  /** The text that last passed, by Vite's id for the reader's file. */
  readonly #passed = new Map<string, string>()
  #environment: DevEnvironment | undefined
  #revision = 0

  constructor(root: string) {
    this.#root = root
    this.#exercises = readBook(root)
      .flatMap((chapter) => chapter.exercises)
      .filter(runsInBrowser)
  }

  /** The exercises whose modules run in the figures. */
  get exercises(): readonly string[] {
    return this.#exercises
      .filter(({ modules }) => modules.every((module) => this.#runs(module)))
      .map(({ number }) => number)
  }

  /** Increases whenever the code that the figures run changes. */
  get revision(): number {
    return this.#revision
  }

  /** Adopts the texts that have passed since the last call, and drops those of exercises that were reset. */
  follow({ progress, running }: Pick<LiveState, 'progress' | 'running'>): void {
    const changed = this.#exercises
      .filter(({ number }) => !running.includes(number))
      .flatMap((exercise) => {
        const outcome = progress[exercise.number]
        if (outcome === undefined) return exercise.modules.filter((module) => this.#passed.delete(this.#fileOf(module)))
        return outcome.state === 'passed' ? this.#adopt(exercise, outcome.files) : []
      })
    if (changed.length === 0) return
    this.#revision += 1
    this.#updateFigures(changed)
  }

  plugin(): Plugin {
    const bySpecifier = new Map(
      this.#exercises.flatMap(({ modules }) => modules.map((module) => [module.specifier, module] as const)),
    )
    return {
      name: 'quorum:reader-modules',
      apply: 'serve',
      enforce: 'pre',
      configureServer: (server) => {
        this.#environment = server.environments.client
      },
      resolveId: (specifier) => {
        const module = bySpecifier.get(specifier)
        return module !== undefined && this.#runs(module) ? this.#fileOf(module) : undefined
      },
      load: (id) => this.#passed.get(id.replace(/\?.*$/, '')),
      hotUpdate: ({ file }) => (this.#passed.has(file) ? [] : undefined), // applied only after its checks pass
    }
  }

  #fileOf({ mine }: ExerciseModule): string {
    return normalizePath(join(this.#root, mine))
  }

  #runs(module: ExerciseModule): boolean {
    return this.#passed.has(this.#fileOf(module))
  }

  /**
   * Stores a passed exercise's texts, and returns the modules that changed. Returns none if a file was edited after the
   * run. An old record has no fingerprint, so it counts only for the first texts that are read.
   */
  #adopt({ modules }: Exercise, checked: string | undefined): readonly ExerciseModule[] {
    const texts = textsOf(
      this.#root,
      modules.map((module) => module.mine),
    )
    if (checked === undefined && modules.every((module) => this.#runs(module))) return []
    if (checked !== undefined && fingerprintOf(texts) !== checked) return []
    return modules.filter((module, index) => {
      const [file, text = ''] = [this.#fileOf(module), texts[index]]
      if (text === '') return false // the panel reports the missing file
      const isNew = this.#passed.get(file) !== text
      this.#passed.set(file, text)
      return isNew
    })
  }

  /**
   * Hot-updates the figures that import one of these modules, or its reference. Other importers are only invalidated:
   * a worker cannot accept a hot update, so Vite would reload the whole page, with the editor in it. A figure restarts
   * its worker when `revision` changes.
   */
  #updateFigures(modules: readonly ExerciseModule[]): void {
    if (this.#environment === undefined) return
    const { moduleGraph } = this.#environment
    const files = modules.flatMap((module) => [this.#fileOf(module), normalizePath(join(this.#root, module.reference))])
    const loaded = files.flatMap((file) => [...(moduleGraph.getModulesByFile(file) ?? [])])
    const direct = loaded.flatMap((module) => [...module.importers]).filter(({ file }) => !file?.endsWith('.md')) // a page only quotes the file
    // A hot invalidation gives a module and its importers new URLs, so the browser evaluates them again.
    // Direct importers are named too, because their import may now resolve to another file.
    for (const module of [...loaded, ...direct]) moduleGraph.invalidateModule(module, new Set(), undefined, true)
    for (const figure of figuresAbove(direct)) void this.#environment.reloadModule(figure)
  }
}

/** Returns the nearest figure components among these modules and their transitive importers. */
function figuresAbove(modules: readonly EnvironmentModuleNode[]): readonly EnvironmentModuleNode[] {
  const reached = new Set(modules)
  for (const module of reached) {
    if (!module.isSelfAccepting) for (const importer of module.importers) reached.add(importer)
  }
  return [...reached].filter(({ file, isSelfAccepting }) => isSelfAccepting && FIGURE_COMPONENT.test(file ?? ''))
}
