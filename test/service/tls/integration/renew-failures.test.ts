/** `renew` when nodes are down, certificates have expired, the command is interrupted, or it runs twice. */
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, test } from 'vitest'
import { createAuthority, parseCertificateHosts } from '#operations/deployment/certificate-authority.node'
import { readAuthority, saveAuthority } from '#operations/deployment/cluster-folder.node'
import { FolderCertificates } from '#operations/rollout/folder-certificates.node'
import { nameOf, parseCertificates, readFiles, verifyFiles } from '#production/tls/certificate-files.node'
import { gateRuns } from '../../../harness/exhaustive.ts'
import {
  captureOutput,
  contentsOf,
  DAY_MS,
  initializedFolder,
  interruptionsOf,
  reissue,
} from '../../deployment/cluster-folders.ts'
import { FakeHosts } from '../fake-hosts.ts'

const ROTATE = { authority: 'new' }
const CONFIRMED = 'All nodes use certificates that expire in more than 89 days'
const SLOW = { timeout: 120_000 }

let folder = ''
let output: string[] = []

beforeEach(async () => {
  output = captureOutput()
  folder = await initializedFolder()
  output.length = 0
})

/** Starts the nodes with certificates that expire in `days` days, or have expired if it is negative. */
async function hostsWithDaysLeft(days: number): Promise<FakeHosts> {
  await reissue(folder, await readAuthority(folder), { fromMs: Date.now() - 90 * DAY_MS, days: 90 + days })
  return new FakeHosts(folder)
}

/** Checks each node's files as the node would at startup, and returns how many CAs each node trusts. */
async function expectFreshFiles(place = folder): Promise<readonly number[]> {
  const counts: number[] = []
  for (const id of ['a', 'b', 'c']) {
    const trust = await verifyFiles(id, await readFiles(join(place, id)), { cluster: 'blue', from: id })
    expect(trust.untilMs, `the expiry of ${id}`).toBeGreaterThan(Date.now() + 89 * DAY_MS)
    counts.push(trust.trusts.length)
  }
  return counts
}

async function expectNoChange(command: () => Promise<void>, message: string | RegExp): Promise<void> {
  const before = contentsOf(folder)
  await expect(command()).rejects.toThrow(message)
  expect(contentsOf(folder)).toEqual(before)
}

function authoritiesIn(file: string): readonly string[] {
  return parseCertificates(readFileSync(file, 'utf8')).map(nameOf)
}

describe('renewing certificates', SLOW, () => {
  test('running nodes whose certificates are not valid yet get new ones, once', { tags: 'exhaustive' }, async () => {
    // They were issued by a machine whose clock was ahead.
    await reissue(folder, await readAuthority(folder), { fromMs: Date.now() + 110 * DAY_MS })
    const hosts = new FakeHosts(folder)
    await hosts.renew()
    await expectFreshFiles()
    expect(parseCertificateHosts(readFileSync(join(folder, 'b/node.pem'), 'utf8'))).toContain('10.0.0.2')
    if (process.platform !== 'win32') expect(statSync(join(folder, 'b/node.key')).mode & 0o777).toBe(0o600)
    expect(output.splice(0).at(-1)).toBe(CONFIRMED)
    const before = contentsOf(folder)
    await hosts.renew()
    expect(contentsOf(folder)).toEqual(before)
    expect(output).toEqual([CONFIRMED])
  })

  test('with all nodes down, all files are written and no node is confirmed', { tags: 'exhaustive' }, async () => {
    const hosts = await hostsWithDaysLeft(2)
    hosts.down.add('a').add('b').add('c')
    await hosts.renew()
    await expectFreshFiles()
    expect(output.at(-1)).toContain('Not confirmed: a, b, c.')
  })

  test('an interrupted renewal is completed by the next run', { tags: 'exhaustive' }, async () => {
    const hosts = await hostsWithDaysLeft(-1)
    const interruptions = await interruptionsOf(folder, output, () => hosts.renew())
    expect(interruptions.length).toBeGreaterThan(8)
    for (const { folder: copy } of interruptions) {
      await new FakeHosts(copy).renew()
      await expectFreshFiles(copy)
      expect(output.at(-1)).toBe(CONFIRMED)
      expect(Object.keys(contentsOf(copy))).toEqual(Object.keys(contentsOf(folder)))
    }
  })

  test('if one file cannot be written, none is replaced', async () => {
    const hosts = await hostsWithDaysLeft(2)
    mkdirSync(join(folder, 'c/node.pem.part'))
    await expectNoChange(() => hosts.renew(), 'nothing was changed')
  })

  test('a CA that the operator added to ca.pem survives a renewal and a rotation', { tags: 'exhaustive' }, async () => {
    const hosts = await hostsWithDaysLeft(2)
    const file = join(folder, 'a/ca.pem')
    const bundle = readFileSync(file, 'utf8') + (await createAuthority('clients')).certificate
    writeFileSync(file, `\ufeff${bundle.replaceAll('\n', '\r\n')}`)
    const [, extra] = authoritiesIn(file)
    for (const flags of [{}, ROTATE, ROTATE, ROTATE]) await hosts.renew(flags)
    expect(authoritiesIn(file)).toEqual([...authoritiesIn(join(folder, 'authority/ca.pem')), extra])
  })
})

gateRuns().describe.each([{}, ROTATE])('renew with the flags %j changes nothing', SLOW, (flags) => {
  test('if the cluster uses an external CA', async () => {
    await reissue(folder, await createAuthority('company'), { days: 30 })
    await expectNoChange(() => new FakeHosts(folder).renew(flags), /operator.ca\.pem does not contain the CA/)
  })

  test('if only the nodes use an external CA', { tags: 'exhaustive' }, async () => {
    const own = readFileSync(join(folder, 'operator/ca.pem'), 'utf8')
    await reissue(folder, await createAuthority('company'), { days: 30 })
    writeFileSync(join(folder, 'operator/ca.pem'), own)
    await expectNoChange(() => new FakeHosts(folder).renew(flags), /a.ca\.pem does not contain the CA/)
  })

  test("if the CA's key belongs to another CA", async () => {
    writeFileSync(join(folder, 'authority/ca.key'), (await createAuthority('blue')).key)
    await expectNoChange(() => new FakeHosts(folder).renew(flags), 'ca.key does not match ca.pem')
  })

  test('if the CA was moved away between two steps of a rotation', { tags: 'exhaustive' }, async () => {
    const hosts = new FakeHosts(folder)
    await hosts.renew(ROTATE)
    renameSync(join(folder, 'authority'), join(folder, '../safe'))
    await expectNoChange(() => hosts.renew(flags), 'authority is missing')
  })
})

describe('rotating the CA', { ...SLOW, tags: 'exhaustive' }, () => {
  const RESULTS = ['Step 1 of 3 is done. Give', 'Step 2 of 3 is done. If clients', 'now contains the new CA']

  test('a step is repeated until it has been reported, even if all nodes have its files', async () => {
    const hosts = new FakeHosts(folder)
    hosts.remote.add('c')
    for (const result of RESULTS) {
      await expect(hosts.renew(ROTATE)).rejects.toThrow('c did not load the new files')
      hosts.down.add('c')
      await expect(hosts.renew(ROTATE)).rejects.toThrow('is not complete: no response from c')
      hosts.down.clear()
      hosts.copy('c')
      await hosts.renew(ROTATE)
      expect(output.at(-1)).toContain(result)
    }
  })

  test('each step resumes from every point of interruption with the same new CA', { tags: 'exhaustive' }, async () => {
    const hosts = new FakeHosts(folder)
    for (const [index, result] of RESULTS.entries()) {
      const interruptions = await interruptionsOf(folder, output, () => hosts.renew(ROTATE))
      expect(interruptions.length).toBeGreaterThan(8)
      for (const { folder: copy } of interruptions) {
        const hasNewAuthority = existsSync(join(copy, 'next-authority')) || index > 0
        await new FakeHosts(copy).renew(ROTATE)
        expect(output.at(-1)).toContain(result)
        expect(await expectFreshFiles(copy)).toEqual(index === 2 ? [1, 1, 1] : [2, 2, 2])
        expect(Object.keys(contentsOf(copy))).toEqual(Object.keys(contentsOf(folder)))
        if (hasNewAuthority)
          expect(authoritiesIn(join(copy, 'c/ca.pem'))).toEqual(authoritiesIn(join(folder, 'c/ca.pem')))
      }
    }
  })

  test('certificates that expire between two steps are renewed without advancing the rotation', async () => {
    const hosts = new FakeHosts(folder)
    await hosts.renew(ROTATE)
    const bundle = readFileSync(join(folder, 'a/ca.pem'))
    await hostsWithDaysLeft(-1)
    for (const name of ['a', 'b', 'c', 'operator']) writeFileSync(join(folder, name, 'ca.pem'), bundle)
    await expectNoChange(() => hosts.renew(ROTATE), 'renew expired certificates without --authority')
    await hosts.renew()
    expect(await expectFreshFiles()).toEqual([2, 2, 2])
    expect([hosts.loaded.get('a')?.shows]).toEqual(authoritiesIn(join(folder, 'authority/ca.pem')))
    await hosts.renew(ROTATE)
    expect(output.at(-1)).toContain(RESULTS[1])
  })

  gateRuns().each([1, 2, 3])(
    'a rotation without a progress file repeats step %i, which it had reached',
    async (step) => {
      const certificates = await FolderCertificates.open(folder)
      certificates.rotateTo(await createAuthority('blue'))
      await certificates.write([await certificates.operator(), ...(await certificates.nodes())], step)
      await new FakeHosts(folder).renew(ROTATE)
      expect(output.at(-1)).toContain(RESULTS[step - 1])
    },
  )

  test('a rotation without a progress file that stopped between its last two renames is finished', async () => {
    const next = await createAuthority('blue')
    await saveAuthority(folder, 'next-authority', next)
    await reissue(folder, next, {})
    renameSync(join(folder, 'authority'), join(folder, 'former-authority'))
    await new FakeHosts(folder).renew(ROTATE)
    expect(await readAuthority(folder)).toEqual(next)
    expect(existsSync(join(folder, 'next-authority'))).toBe(false)
  })

  test('a node that missed a step gets it before the rotation advances', async () => {
    const hosts = new FakeHosts(folder)
    cpSync(join(folder, 'c'), join(folder, '../c'), { recursive: true })
    await hosts.renew(ROTATE)
    cpSync(join(folder, '../c'), join(folder, 'c'), { recursive: true })
    await hosts.renew(ROTATE)
    expect(output.at(-1)).toContain(RESULTS[0])
    expect(await expectFreshFiles()).toEqual([2, 2, 2])
  })
})

describe('a CA at the end of its life', SLOW, () => {
  async function hostsWithAuthorityDaysLeft(days: number): Promise<FakeHosts> {
    const authority = await createAuthority('blue', { fromMs: Date.now() - 100 * DAY_MS, days: 100 + days })
    rmSync(join(folder, 'authority'), { recursive: true })
    await saveAuthority(folder, 'authority', authority)
    await reissue(folder, authority, {})
    return new FakeHosts(folder)
  }

  test('renew warns if the CA expires before the certificates', async () => {
    await (await hostsWithAuthorityDaysLeft(30)).renew()
    expect(output).toContainEqual(expect.stringContaining('Warning: the CA expires at'))
  })

  test('an expired CA is replaced in one step, from every point of interruption', { tags: 'exhaustive' }, async () => {
    const hosts = await hostsWithAuthorityDaysLeft(-1)
    await expectNoChange(() => hosts.renew(), /expired at .* --authority new/)
    const interruptions = await interruptionsOf(folder, output, () => hosts.renew(ROTATE))
    expect(interruptions.length).toBeGreaterThan(8)
    for (const { folder: copy } of interruptions) {
      await new FakeHosts(copy).renew(ROTATE)
      expect(await expectFreshFiles(copy)).toEqual([1, 1, 1])
      expect(authoritiesIn(join(copy, 'c/ca.pem'))).toEqual(authoritiesIn(join(copy, 'authority/ca.pem')))
      expect(output.slice(-2)).toEqual([CONFIRMED, expect.stringContaining('now contains the new CA')])
      expect(Object.keys(contentsOf(copy))).toEqual(Object.keys(contentsOf(folder)))
    }
  })
})
