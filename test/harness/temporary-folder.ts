/** Folders for tests that write files. */
import { mkdtempSync, realpathSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/**
 * Creates a temporary folder, and returns its real path. On macOS the temporary directory is behind a symlink, and
 * programs that run there report the resolved path.
 */
export function temporaryFolder(name: string, parent: string = tmpdir()): string {
  return realpathSync(mkdtempSync(join(parent, `quorum-${name}-`)))
}
