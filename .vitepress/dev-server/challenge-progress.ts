/** Records in `.progress.json` the verdicts on a challenge's levels, which run in the page under `npm start` too. */
import type { IncomingMessage } from 'node:http'
import type { Connect, Plugin } from 'vite'
import type { LevelVerdict } from '../../chapters/commands/progress/level-progress.ts'
import { recordChallenge } from '../../chapters/commands/progress/record-challenge.ts'
import { type ChallengeSummary, summarizeChallenges } from '../challenges.ts'
import { progressAddress, type RecordedRun } from './file-address.ts'
import { textOf } from './files.ts'
import { isSameOrigin, privateHeaders, refusalOf } from './loopback.ts'

/** Returns the Vite plugin. */
export function challengeProgress(root: string): Plugin {
  return {
    name: 'quorum:challenge-progress',
    apply: 'serve',
    configureServer(server) {
      server.middlewares.use(progressMiddleware(root, summarizeChallenges()))
    },
  }
}

/** Handles requests under `/@progress/`, and passes others on. A response is empty, or says what went wrong. */
export function progressMiddleware(root: string, challenges: readonly ChallengeSummary[]): Connect.NextHandleFunction {
  return (request, response, next) => {
    if (!request.url?.startsWith(progressAddress)) return next()
    const challenge = challenges.find(({ name }) => request.url === progressAddress + name)
    handle(root, request, challenge).then(([status, text]) => {
      response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8', ...privateHeaders }).end(text)
    }, next)
  }
}

async function handle(
  root: string,
  request: IncomingMessage,
  challenge: ChallengeSummary | undefined,
): Promise<readonly [status: number, text: string]> {
  if (!isSameOrigin(request)) return [403, refusalOf(request, 'record progress')]
  if (request.method !== 'POST') return [405, 'the method must be POST']
  if (challenge === undefined) return [404, 'there is no such challenge']
  const run = parseRun((await textOf(request)) ?? '')
  if (run === undefined) return [400, 'the body must be JSON of at most 1 MB, with a text and its verdicts']
  const warnings: string[] = []
  const levelCount = challenge.levels.length
  recordChallenge(root, { ...run, name: challenge.name, levelCount }, (warning) => warnings.push(warning))
  return [200, warnings.join('\n')]
}

function parseRun(body: string): RecordedRun | undefined {
  const isVerdict = (each: Partial<LevelVerdict>): boolean =>
    Number.isInteger(each.level) && typeof each.isPassed === 'boolean'
  try {
    const { text, helpers = {}, verdicts } = JSON.parse(body)
    const hasTexts = [text, ...Object.values(helpers)].every((each) => typeof each === 'string')
    return hasTexts && verdicts.every(isVerdict) ? { text, helpers, verdicts } : undefined
  } catch {
    return undefined
  }
}
