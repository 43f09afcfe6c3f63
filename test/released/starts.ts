/**
 * `tsx test/released/starts.ts` records the fingerprint of each program that `npm run minikv start` wrote in a release,
 * so that `next` still recognizes it after minikv's source has changed. Run it when you add a release to `RELEASES`.
 */
import { execFileSync } from 'node:child_process'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../../chapters/commands/files/root.ts'
import { readText } from '../../chapters/commands/files/text-file.ts'
import { extractRelease } from './checkout.ts'
import { CORE_RELEASES } from './releases.ts'

const STARTS = join(root, 'chapters/commands/minikv/core/released-starts.json')

/** Runs in the release, on its own source and modules. */
const PRINT_STARTS = `
import { fingerprintOfFiles } from './chapters/commands/minikv/folder.ts'
import { CHECKPOINTS } from './chapters/commands/minikv/steps.ts'
import { programBefore } from './chapters/commands/minikv/versions/program.ts'

const starts = CHECKPOINTS.map(({ id }) => [id, fingerprintOfFiles(programBefore(process.cwd(), id))])
console.log(JSON.stringify(Object.fromEntries(starts)))
`

const starts: Record<string, unknown> = JSON.parse(readText(STARTS))
for (const { version, commit } of CORE_RELEASES.toReversed()) {
  if (version in starts) continue
  const release = extractRelease(commit, ['docs'])
  if (release === undefined) throw new Error(`the git history lacks the release ${commit}`)
  try {
    writeFileSync(join(release, 'starts.ts'), PRINT_STARTS)
    const args = ['--import', 'tsx', 'starts.ts']
    starts[version] = JSON.parse(execFileSync(process.execPath, args, { cwd: release, encoding: 'utf8' }))
    console.log(`Recorded ${version}.`)
  } finally {
    rmSync(release, { recursive: true })
  }
}
writeFileSync(STARTS, `${JSON.stringify(starts, undefined, 2)}\n`)
