import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import { ABLATIONS, NO_SYNCS } from '../../../bench/key-value/ablation.ts'
import { programIn } from '../../../bench/key-value/program.ts'
import { gateRuns } from '../../../harness/exhaustive.ts'

const variants = [...ABLATIONS, { instead: 'no syncs', changes: NO_SYNCS }]

gateRuns().each(variants)('the benchmark can build the program with $instead', ({ changes }) => {
  const folder = mkdtempSync(join(tmpdir(), 'quorum-ideas-'))
  try {
    expect(programIn(folder, changes)).toContain(folder)
  } finally {
    rmSync(folder, { recursive: true })
  }
})
