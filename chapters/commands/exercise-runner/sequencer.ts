/**
 * Runs test files in the order of their names, which is the order of the pages, instead of slowest or last failed
 * first. The `book` project and the smoke tests run first, because they are slow and would otherwise run alone at the end.
 */
import { BaseSequencer, type TestSpecification } from 'vitest/node'

/** The sequencer for all projects. */
export class PageOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const placeOf = ({ project, moduleId }: TestSpecification) =>
      `${project.name === 'book' || moduleId.includes('/test/smoke/') ? 0 : 1} ${moduleId.replace(/\.test\.ts$/, '')}`
    return files.toSorted((left, right) => (placeOf(left) < placeOf(right) ? -1 : 1))
  }
}
