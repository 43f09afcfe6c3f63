/** A Vitest reporter that appends each file's duration to `$CI_PLAN.times`. Vitest's JSON report leaves out the hooks. */
import { appendFileSync } from 'node:fs'
import { relative } from 'node:path'
import type { Reporter, TestModule } from 'vitest/node'

// biome-ignore lint/style/noDefaultExport: Vitest loads a reporter's default export
export default class TimeReporter implements Reporter {
  onTestModuleEnd(module: TestModule): void {
    const line = JSON.stringify([relative('.', module.moduleId), module.diagnostic().duration])
    appendFileSync(`${process.env.CI_PLAN}.times`, `${line}\n`)
  }
}
