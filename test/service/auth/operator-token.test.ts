/** The files that `npm run kv user operator` writes. */
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { AdminClient } from '#operations/admin/admin-client.node'
import { manageUsers } from '#operations/users/command.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { notOnWindows } from '../../harness/windows.ts'

describe('user operator', () => {
  let folder = ''
  const read = (name: string) => readFileSync(join(folder, name), 'utf8')
  const run = () => manageUsers(new AdminClient(1), `operator ${folder}`, {})
  const sha256 = (text: string) => `${createHash('sha256').update(text).digest('hex')}\n`

  beforeEach(() => {
    vi.spyOn(console, 'log').mockReturnValue()
    onTestFinished(() => void vi.restoreAllMocks())
    folder = temporaryFolder('operator')
    onTestFinished(() => rmSync(folder, { recursive: true }))
  })

  test('writes the SHA-256 of the token file, and changes nothing the second time', async () => {
    await run()
    const token = read('token')
    await expect(run()).rejects.toThrow('already exists, and nothing was changed')
    expect([read('token'), read('operator.sha256')]).toEqual([token, sha256(token)])
  })

  test('completes a run that was interrupted between the two files', async () => {
    writeFileSync(join(folder, 'token'), 'secret\r\n')
    await run()
    expect([read('token'), read('operator.sha256')]).toEqual(['secret\r\n', sha256('secret')])
  })

  test('writes no token beside the digest of another one', async () => {
    writeFileSync(join(folder, 'operator.sha256'), sha256('secret'))
    await expect(run()).rejects.toThrow('already exists')
    expect(readdirSync(folder)).toEqual(['operator.sha256'])
  })

  test('leaves no token if the digest cannot be written', async () => {
    mkdirSync(join(folder, 'operator.sha256.part'))
    await expect(run()).rejects.toThrow('nothing was changed')
    expect(readdirSync(folder)).toEqual(['operator.sha256.part'])
  })

  test('makes the token readable only by its owner', async (context) => {
    notOnWindows(context, 'has no file modes')
    await run()
    expect(['token', 'operator.sha256'].map((name) => statSync(join(folder, name)).mode & 0o777)).toEqual([
      0o600, 0o644,
    ])
  })
})
