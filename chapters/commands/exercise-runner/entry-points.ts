/**
 * Names the package's entry points for Vitest. Keep them out of `settings.ts`, or `--changed` takes a change of any
 * module below them for a change of every test's set-up.
 */
import { join } from 'node:path'

/** In the checkout, the package's entry points are their sources, as in the `paths` of tsconfig.json. */
export function entryPoints(root: string): Record<string, string> {
  return { 'quorum/client': join(root, 'chapters/client.ts'), 'quorum/sim': join(root, 'chapters/sim.ts') }
}
