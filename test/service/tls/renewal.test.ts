/** What `kv renew` writes. `integration/renew-failures.test.ts` also interrupts it at every point. */
import { X509Certificate } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { parseCertificateHosts } from '#operations/deployment/certificate-authority.node'
import { readAuthority } from '#operations/deployment/cluster-folder.node'
import { captureOutput, contentsOf, DAY_MS, initializedFolder } from '../deployment/cluster-folders.ts'
import { FakeHosts } from './fake-hosts.ts'

test('renew replaces certificates that are over a day old, except those of removed nodes', async ({
  onTestFinished,
}) => {
  const output = captureOutput()
  const folder = await initializedFolder()
  const [hosts, before] = [new FakeHosts(folder), contentsOf(folder)]
  const changed = () =>
    Object.entries(contentsOf(folder)).flatMap(([path, hash]) => (hash === before[path] ? [] : path))
  const beganMs = Date.now()
  const now = vi.spyOn(Date, 'now').mockReturnValue(beganMs + 0.9 * DAY_MS)
  onTestFinished(() => now.mockRestore())
  await hosts.renew()
  expect([changed(), output.at(-1)]).toEqual([[], 'All nodes use certificates that expire in more than 89 days'])

  now.mockReturnValue(beganMs + 1.1 * DAY_MS)
  hosts.down.add('b').add('c')
  Object.assign(hosts, { members: ['a', 'b', 'd'], retired: ['c'] })
  await hosts.renew()
  const renewed = ['a/node', 'b/node', 'operator/user'].flatMap((name) => [join(`${name}.key`), join(`${name}.pem`)])
  expect(changed()).toEqual(renewed)
  expect(output.slice(-2)).toEqual([
    expect.stringMatching(/^Not renewed: d\./),
    expect.stringMatching(/^Not confirmed: b\./),
  ])
  const certificate = readFileSync(join(folder, 'b/node.pem'), 'utf8')
  expect(parseCertificateHosts(certificate)).toContain('10.0.0.2')
  expect((Date.parse(new X509Certificate(certificate).validTo) - Date.now()) / DAY_MS).toBeCloseTo(90)
  if (process.platform !== 'win32') expect(statSync(join(folder, 'b/node.key')).mode & 0o777).toBe(0o600)
})

test('a CA rotation takes three steps, and a step starts only if every member responds', async () => {
  captureOutput()
  const folder = await initializedFolder()
  const [hosts, oldCa] = [new FakeHosts(folder), await readAuthority(folder)]
  const old = hosts.loaded.get('c')?.shows
  const step = async () => {
    await hosts.renew({ authority: 'new' })
    const { shows, trusts = [] } = hosts.loaded.get('c') ?? {}
    return [shows, ...trusts].map((ca) => (ca === old ? 'old' : 'new')).join(' ')
  }
  expect(await step(), 'the CA that a node presents, and those that it trusts').toBe('old old new')
  const before = contentsOf(folder)
  hosts.down.add('c')
  await expect(step()).rejects.toThrow('step 2 of the CA rotation was not started')
  expect(contentsOf(folder)).toEqual(before)
  hosts.down.clear()
  expect([await step(), await step()]).toEqual(['new old new', 'new new'])
  expect(await readAuthority(folder, 'former-authority')).toEqual(oldCa)
})
