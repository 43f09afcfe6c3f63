/** When a node loads new certificate files, and when it warns. The files are words, and no key is generated. */
import { beforeEach, expect, test, vi } from 'vitest'
import type { TlsContext, TlsSettings } from '#networking/transport/tls-context.node'
import { CertificateReloader } from '#production/tls/certificate-reloader.node'
import { virtualTimeouts } from '../http/virtual-timeouts.ts'

const DAY_MS = 86_400_000
const OLD = { ca: 'ca', cert: 'cert', key: 'key' }
const trustOf = (days: number, caDays = 1_000) => ({
  shows: '',
  trusts: [],
  untilMs: days * DAY_MS,
  caUntilMs: caDays * DAY_MS,
})
const setDay = (day: number) => void vi.spyOn(Date, 'now').mockReturnValue(day * DAY_MS)

beforeEach(() => {
  setDay(0)
  return () => vi.restoreAllMocks()
})

function start(trust = trustOf(90)) {
  const context = { settings: OLD, renew: (settings: TlsSettings) => Object.assign(context, { settings }) }
  const files: { now: TlsSettings | undefined; problem: string } = { now: OLD, problem: '' }
  // The reloader uses only `settings` and `renew`.
  const reloader = new CertificateReloader(context as unknown as TlsContext, trust, {
    read: async () => files.now ?? Promise.reject(new Error('node.key does not exist')),
    verify: async () => (files.problem === '' ? trustOf(180) : Promise.reject(new Error(files.problem))),
  })
  /** Returns the lines that these polls log. */
  const poll = async (count = 1) => {
    const lines: string[] = []
    for (let n = 0; n < count; n++) await reloader.poll((line) => lines.push(line))
    return lines
  }
  return { context, files, reloader, poll }
}

test.each(['ca', 'cert', 'key'])('a new %s file is loaded once two polls in a row have read it', async (file) => {
  const { context, files, reloader, poll } = start()
  files.now = { ...OLD, [file]: 'new' }
  expect([await poll(), context.settings]).toEqual([[], OLD])
  expect([await poll(), context.settings, reloader.trust]).toEqual([
    [expect.stringContaining('new certificate')],
    files.now,
    trustOf(180),
  ])
  expect(await poll(2)).toEqual([])
})

test('rejected files are not loaded, are reported once for each reason, and are checked until they are valid', async () => {
  const { context, files, reloader, poll } = start()
  const keeps = (reason: string) => [`${reason}. The node keeps its current certificate`]
  files.now = undefined
  expect(await poll(4)).toEqual(keeps('node.key does not exist'))
  Object.assign(files, { now: { ...OLD, cert: 'new' }, problem: 'not valid yet' })
  expect([await poll(4), context.settings, reloader.trust]).toEqual([keeps('not valid yet'), OLD, trustOf(90)])
  files.problem = ''
  await poll()
  expect(context.settings).toBe(files.now)
  Object.assign(files, { now: { ...OLD, cert: 'newer' }, problem: 'not valid yet' })
  expect(await poll(4), 'the next renewal has the same problem').toEqual(keeps('not valid yet'))
  Object.assign(files, { now: context.settings, problem: '' })
  expect(await poll(4), 'the files are restored').toEqual([expect.stringContaining('match the current')])
})

test.each([
  ['certificate', trustOf(90), 'renew it'],
  ['CA certificate', trustOf(200, 90), 'rotate the CA'],
])('a node warns daily in the last week of its %s, and is unreachable only afterwards', async (what, trust, remedy) => {
  const { reloader, poll } = start(trust)
  const warnings: string[] = []
  for (const day of [82.9, 83.1, 84, 84.2, 89.9]) {
    setDay(day)
    warnings.push(...(await poll()).map((line) => `${day}: ${line}`))
  }
  expect(warnings).toEqual(
    [83.1, 84.2, 89.9].map((day) => `${day}: this node's ${what} expires at 1970-04-01T00:00:00Z; ${remedy}`),
  )
  expect(reloader.expiry).toBeUndefined()
  setDay(90.001)
  expect(reloader.expiry).toContain(`this node's ${what} expired at`)
  setDay(91)
  expect(await poll(2)).toEqual([reloader.expiry])
})

test.each([0, 85, 91])(
  'on day %i of a 90-day certificate, the files are read every second, even after an error',
  async (day) => {
    const clock = virtualTimeouts()
    const { context, files, reloader } = start()
    setDay(day)
    files.now = undefined
    reloader.start(() => {})
    await clock.advance(3_000)
    for (const cert of ['new', 'newer']) {
      files.now = { ...OLD, cert }
      await clock.advance(1_999)
      expect(context.settings.cert).not.toBe(cert)
      await clock.advance(1)
      expect([context.settings.cert, reloader.expiry]).toEqual([cert, undefined])
    }
  },
)
