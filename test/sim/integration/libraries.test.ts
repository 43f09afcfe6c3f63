/** Keeps the table of libraries in `docs/sim.md` true, and runs the box office example. */
import { readFileSync } from 'node:fs'
import { simulate } from 'quorum/sim'
import { describe, expect, test } from 'vitest'
import { gateRuns } from '../../harness/exhaustive.ts'
import { BOX_OFFICE, boxOffice, WITHOUT_IDEMPOTENCE } from '../box-office.ts'
import { LIBRARIES } from '../libraries.ts'
import { failureOf } from '../support.ts'

/** More seeds make a longer campaign: `SIM_SEEDS=1000 npx vitest run --project reference FILE`. */
const seeds = Number(process.env.SIM_SEEDS ?? 4)
const options = { seeds, quiet: true, allow: ['shared-modules'] } as const

describe('an unchanged library', { timeout: 60_000 + seeds * 2_000 }, () => {
  gateRuns('express', 'undici', "'ws'", 'ioredis').each(Object.entries(LIBRARIES))(
    'gives the right answers under faults, twice in the same way: %s',
    async (_, setup) => {
      await expect(simulate({ ...options, settleMs: 0 }, setup)).resolves.toMatchObject({ warnings: [] })
    },
  )

  test('is in the table of the reference page if and only if it is tested, with the tested version', () => {
    const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')
    const { dependencies, devDependencies } = JSON.parse(read('package.json'))
    const lessons = JSON.parse(read('chapters/commands/lesson-packages/package.json')).dependencies
    const versions: Readonly<Record<string, string>> = { ...dependencies, ...lessons, ...devDependencies }
    const section = read('docs/sim.md').split('\n## Libraries')[1]?.split('\n## ')[0] ?? ''
    const rows = Array.from(section.matchAll(/^\| `([^`]+)` \|([^|]*)\|/gm), ([, name, version]) => [
      name,
      version?.trim(),
    ])
    expect(rows).toEqual(Object.keys(LIBRARIES).map((name) => [name, versions[name]?.split('.')[0] ?? '']))
  })
})

describe('the box office', { timeout: 60_000 + seeds * 2_000 }, () => {
  test('sells each seat once under faults', { tags: 'exhaustive' }, async () => {
    await expect(simulate(options, boxOffice(BOX_OFFICE))).resolves.toMatchObject({ warnings: [] })
  })

  test('fails if it tells a buyer who retries that their own seat is sold', { tags: 'exhaustive' }, async () => {
    const failure = await failureOf({ seeds: 100 }, boxOffice(WITHOUT_IDEMPOTENCE))
    expect(failure.invariant).toBe('the list of seats matches what the buyers were told')
    expect(failure.faults).not.toEqual([])
  })
})
