/**
 * The `imports` table sends an exercise's name here in a Vitest that lacks the book's configuration. That Vitest can't
 * tell which exercises the reader has begun, so their tests would pass on the reference code.
 */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'

const root = resolve(import.meta.dirname, '../../..')

const lines = [
  "Vitest is running without the book's configuration, so an exercise's #… name would lead to our reference code.",
  `Run npx vitest in ${root}, without --config.`,
]
// Beside a package.json, node_modules has installed packages too.
if (!existsSync('package.json'))
  lines.push(`Also delete ${resolve('node_modules')}. This run leaves its cache there, which breaks npm run.`)

throw new Error(lines.join('\n'))
