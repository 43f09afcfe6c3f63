/** `init` and `upgrade` when they fail, are interrupted, or run twice. They contact no node, so no node runs. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, test } from 'vitest'
import { createAuthority } from '#operations/deployment/certificate-authority.node'
import { saveAuthority } from '#operations/deployment/cluster-folder.node'
import { init } from '#operations/deployment/init.node'
import { upgrade } from '#operations/deployment/upgrade.node'
import { digestOf } from '#production/auth/token.node'
import { readFiles, verifyFiles } from '#production/tls/certificate-files.node'
import { gateRuns } from '../../../harness/exhaustive.ts'
import {
  captureOutput,
  contentsOf,
  DAY_MS,
  HOSTS,
  initializedFolder,
  interruptionsOf,
  newFolder,
  programOf,
  reissue,
} from '../cluster-folders.ts'

const SLOW = { timeout: 120_000 }

let folder = ''
let output: string[] = []

beforeEach(async () => {
  output = captureOutput()
  folder = await initializedFolder()
  output.length = 0
})

async function expectNoChange(command: () => Promise<void>, message: string): Promise<void> {
  const before = contentsOf(folder)
  await expect(command()).rejects.toThrow(message)
  expect(contentsOf(folder)).toEqual(before)
}

/** Checks that the nodes share the folder's CA and token, and are all listed. */
async function expectOneCluster(place: string, ids: readonly string[]): Promise<void> {
  const read = (path: string) => readFileSync(join(place, path), 'utf8')
  for (const id of ids) {
    await verifyFiles(id, await readFiles(join(place, id)), { cluster: 'blue', from: id })
    expect(read(`${id}/ca.pem`)).toBe(read('authority/ca.pem'))
    expect(read(`${id}/operator.sha256`).trim()).toBe(digestOf(read('operator/token').trim()))
  }
  expect(read('operator/ca.pem')).toBe(read('authority/ca.pem'))
  expect(read('operator/nodes').match(/\w+(?==)/g)).toEqual(ids)
}

describe('init', SLOW, () => {
  const addHost = (word = '10.0.0.4') => init([folder, word], programOf('one'))

  gateRuns().each(['authority', 'operator/token', 'operator'])('changes nothing if %s is missing', async (path) => {
    rmSync(join(folder, path), { recursive: true })
    await expectNoChange(addHost, 'is missing')
  })

  test('changes nothing if the CA has expired', async () => {
    rmSync(join(folder, 'authority'), { recursive: true })
    await saveAuthority(
      folder,
      'authority',
      await createAuthority('blue', { fromMs: Date.now() - 2 * DAY_MS, days: 1 }),
    )
    await expectNoChange(addHost, 'expired at')
  })

  gateRuns().each(['operator', 'Authority', 'next-authority'])('rejects the node name %s', async (name) => {
    folder = newFolder()
    await expectNoChange(() => addHost(`${name}=10.0.0.4`), `cannot name a node "${name}"`)
  })

  test('does not report an unrelated folder as the folder of a new node', async () => {
    mkdirSync(join(folder, 'd'))
    await expectNoChange(addHost, 'exists but contains no node.json')
  })

  test('warns if the cluster does not trust the CA that signed for the new node', async () => {
    await reissue(folder, await createAuthority('company'), {})
    await addHost()
    expect(output.at(-1)).toContain('the cluster probably uses another CA')
  })

  test('changes nothing when it runs twice', async () => {
    const before = contentsOf(folder)
    await init([folder, ...HOSTS], programOf('two'))
    expect(contentsOf(folder)).toEqual(before)
    expect(output).toEqual([expect.stringContaining('nothing was changed')])
  })

  test("keeps the operator's edits to the list of nodes", async () => {
    writeFileSync(join(folder, 'operator/nodes'), '\ufeffa=gateway:1\r\nc=gateway:3\r\n')
    await addHost()
    expect(readFileSync(join(folder, 'operator/nodes'), 'utf8')).toBe('a=gateway:1,c=gateway:3,d=10.0.0.4:8380\n')
  })

  test('creates the cluster from every point of interruption', { tags: 'exhaustive' }, async () => {
    folder = newFolder()
    const interruptions = await interruptionsOf(folder, output, () => init([folder, ...HOSTS], programOf('one')))
    const printed = output.splice(0).join('\n')
    expect(interruptions.length).toBeGreaterThan(20)
    for (const { folder: copy } of interruptions) {
      await init([copy, ...HOSTS], programOf('one'))
      await expectOneCluster(copy, ['a', 'b', 'c'])
      expect(Object.keys(contentsOf(copy))).toEqual(Object.keys(contentsOf(folder)))
      expect(output.splice(0).join('\n')).toBe(printed.replaceAll(folder, copy))
    }
  })

  test('adds a host and prints the join command from every point of interruption', { tags: 'exhaustive' }, async () => {
    const interruptions = await interruptionsOf(folder, output, addHost)
    expect(interruptions.length).toBeGreaterThan(5)
    for (const { folder: copy } of interruptions) {
      await init([copy, '10.0.0.4'], programOf('one'))
      await expectOneCluster(copy, ['a', 'b', 'c', 'd'])
      expect(output.at(-1)).toContain(`join ${join(copy, 'd')}`)
    }
  })
})

describe('upgrade', SLOW, () => {
  test('completes from every point of interruption, and never leaves a partial program', {
    tags: 'exhaustive',
  }, async () => {
    const interruptions = await interruptionsOf(folder, output, () => upgrade([folder], programOf('two')))
    expect(interruptions.length).toBeGreaterThan(5)
    for (const { folder: copy } of interruptions) {
      for (const id of ['a', 'b', 'c']) expect(readFileSync(join(copy, id, 'node.mjs'), 'utf8')).toMatch(/^(one|two)$/)
      await upgrade([copy], programOf('two'))
      expect(contentsOf(copy)).toEqual(contentsOf(folder))
    }
  })
})
