// @module-tag exhaustive
import { execFileSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'

describe('a run', { timeout: 60_000 }, () => {
  test('leaves nothing in memory, although its servers crash with connections open', () => {
    const program = new URL('../heap-growth.ts', import.meta.url)
    const args = ['--expose-gc', '--import', 'tsx', '--eval', `import(${JSON.stringify(program.href)})`]
    expect(execFileSync(process.execPath, args, { encoding: 'utf8' })).toMatch(/^[0-3] runs are still in memory\n$/)
  }, 180_000)
})
