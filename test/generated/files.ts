/**
 * The files that are derived from other code. `npm run fix` runs this file to write them,
 * and `test/figures/integration/generated-files.test.ts` fails if one is out of date.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { root } from '../../chapters/commands/files/root.ts'
import { CHAPTER_READMES } from './chapter-readmes.ts'
import { asModule, writtenModules } from './exercise-modules.ts'
import { FIGURE_EVENTS } from './figure-events.ts'
import { FIGURE_STATES } from './figure-states.ts'
import { MINIKV_FILES } from './minikv.ts'
import { exampleRun } from './replay-example.ts'
import { VITEST_CONFIGS } from './vitest-configs.ts'

const figures = Object.entries({ ...FIGURE_STATES, ...FIGURE_EVENTS })

/** The generator of each file, by its path from the root. */
export const GENERATED_FILES: ReadonlyMap<string, () => Promise<string>> = new Map([
  ['solutions/operations/dashboard/exercise-modules.ts', async () => asModule(writtenModules(root))],
  ['.vitepress/theme/replay/golden/example.jsonl', exampleRun],
  ...[...MINIKV_FILES, ...CHAPTER_READMES, ...VITEST_CONFIGS].map(([file, text]) => [file, async () => text] as const),
  ...figures.map(([file, generate]) => [`.vitepress/theme/figures/${file}`, generate] as const),
])

if (process.argv[1] === import.meta.filename) {
  for (const [file, generate] of GENERATED_FILES) {
    const [path, text] = [join(root, file), await generate()]
    if (existsSync(path) && readFileSync(path, 'utf8') === text) continue
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
    console.log(`${file} written`)
  }
}
