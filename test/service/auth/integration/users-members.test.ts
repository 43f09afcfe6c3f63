/** Tests that a node which joins a cluster with users requires authentication too. */
// @module-tag exhaustive
import { createHash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { ClusterCommand, freePort } from '../../cluster-command.ts'

const TOKEN = 'a-token-for-this-test'

test('a node joins a cluster with users only if it is started with --operator', async () => {
  const folder = temporaryFolder('members')
  const operator = join(folder, 'operator.sha256')
  writeFileSync(operator, createHash('sha256').update(TOKEN).digest('hex'))
  writeFileSync(join(folder, 'token'), TOKEN)
  const port = await freePort(2)
  const start = (flags: readonly string[], words: readonly string[] = []) => {
    const command = new ClusterCommand(join(folder, 'data'), port, flags, words)
    onTestFinished(() => command.kill())
    return command
  }
  await start(['--nodes', '1', '--operator', operator]).says('curl')

  const open = start(['--as', folder], ['add-node'])
  await open.readOn()
  expect(open.said.join('')).toContain(
    'the cluster requires authentication, and without --operator the new node would not',
  )

  await start(['--as', folder, '--operator', operator], ['add-node']).says('b has caught up')
  const answer = await fetch(`http://127.0.0.1:${port + 2001}/keys/a`)
  expect(answer.status).toBe(401)
}, 60_000)
