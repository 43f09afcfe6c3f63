/** The handbook's procedure for a deployment that has lost all of its disks. */
import { X509Certificate } from 'node:crypto'
import { cpSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { settingsAt } from '#operations/deployment/cluster-folder.node'
import { OPERATOR_FILE } from '#operations/deployment/hosts'
import { init } from '#operations/deployment/init.node'
import { captureOutput, initializedFolder, newFolder, programOf } from '../deployment/cluster-folders.ts'

test('init with the old CA and operator folders creates new founders, and keeps the clients’ credentials valid', async () => {
  captureOutput()
  const [lost, folder] = [await initializedFolder(), newFolder()]
  for (const name of ['authority', 'operator']) cpSync(join(lost, name), join(folder, name), { recursive: true })
  rmSync(join(folder, 'operator/nodes'))
  await init([folder, 'x=10.0.0.9'], programOf('two'))
  const read = (...path: string[]) => readFileSync(join(...path), 'utf8')
  for (const name of ['ca.pem', OPERATOR_FILE]) expect(read(folder, 'x', name), name).toBe(read(lost, 'a', name))
  const { publicKey } = new X509Certificate(read(lost, 'operator/ca.pem'))
  expect(new X509Certificate(read(folder, 'x/node.pem')).verify(publicKey)).toBe(true)
  expect(settingsAt(join(folder, 'x'))).toMatchObject({ cluster: 'blue', founders: ['x'] })
  expect(read(folder, 'operator/nodes').trim()).toBe('x=10.0.0.9:8380')
})
