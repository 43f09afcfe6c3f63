/** The local site records the verdicts that a challenge's page posts, and nothing else. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { summarizeChallenges } from '../../../.vitepress/challenges.ts'
import { progressMiddleware } from '../../../.vitepress/dev-server/challenge-progress.ts'
import { fingerprintOf, type Progress, readProgress } from '../../../chapters/commands/progress/progress.ts'
import { VersionFolder } from '../../../chapters/commands/reader-files/version-folder.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const run = JSON.stringify({ text: 'mine', verdicts: [1, 99].map((level) => ({ level, isPassed: true })) })

/** Posts to a new server, and returns the status and the progress afterwards. */
async function post(
  name: string,
  body: string,
  origin?: string,
  root = temporaryFolder('progress'),
): Promise<readonly [number, Progress]> {
  const handle = progressMiddleware(root, summarizeChallenges())
  const server = createServer((request, response) => handle(request, response, () => response.writeHead(418).end()))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const own = `http://127.0.0.1:${(server.address() as AddressInfo).port}` // a listening server has one
  const response = await fetch(`${own}/@progress/${name}`, { method: 'POST', body, headers: { origin: origin ?? own } })
  await response.text()
  return [response.status, readProgress(root)]
}

test('the verdicts on the levels that exist are recorded', async () => {
  expect(await post('echo', run)).toMatchObject([200, { echo: { state: 'failed', passed: 1, levels: [1] } }])
})

test('the record has the fingerprint of the helper that the page ran', async () => {
  const helpers = { 'chapters/challenges/reply.ts': '// as it ran' }
  const body = JSON.stringify({ text: "import './reply.ts'", helpers, verdicts: [] })
  expect(await post('echo', body)).toMatchObject([200, { echo: { helpers: fingerprintOf(['// as it ran']) } }])
})

test('a text that passes all levels is kept as an earlier version', async () => {
  const root = temporaryFolder('progress')
  const verdicts = Array.from({ length: 20 }, (_, index) => ({ level: index + 1, isPassed: true }))
  await post('echo', run, undefined, root)
  await post('echo', JSON.stringify({ text: 'solved', verdicts }), undefined, root)
  expect(new VersionFolder(root, 'chapters/challenges/echo.ts').list()).toMatchObject([
    { text: 'solved', hasPassed: true },
  ])
})

test.each([
  ['from another origin', 'echo', run, 'http://book.example', 403],
  ['for an exercise', '1.1', run, undefined, 404],
  ['that is not JSON', 'echo', '{', undefined, 400],
  ['with a malformed helper', 'echo', '{"text":"","helpers":{"a.ts":1},"verdicts":[]}', undefined, 400],
  ['with a malformed verdict', 'echo', '{"text":"","verdicts":[null]}', undefined, 400],
])('a request %s records nothing', async (_, name, body, origin, status) => {
  expect(await post(name, body, origin)).toEqual([status, {}])
})
