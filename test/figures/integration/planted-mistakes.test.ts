/** If a planted mistake can't be applied, the local site shows the reason in the figure, and a build fails. */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { mutatedModulesPlugin } from '../../../.vitepress/mutant-workers.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

const figure = '.vitepress/theme/figures/cluster'
const election = 'solutions/05-raft/core/election.ts'
const twoVotes = `${figure}/cluster.worker.two-votes.ts`
const gone = ['const isFree = state.votedFor === undefined', 'const isFree = state.votedFor == undefined'] as const

let bench: TemporaryClone
beforeEach(() => {
  bench = new TemporaryClone({ without: ['docs'] })
  cpSync(join(import.meta.dirname, '../../..', figure), join(bench.root, figure), { recursive: true })
})
afterEach(() => bench[Symbol.dispose]())

/** Returns the code that the plugin loads for a file under `vite serve` or `vite build`. */
async function loaded(command: 'serve' | 'build', file: string): Promise<unknown> {
  const { configResolved, load } = mutatedModulesPlugin(bench.root)
  if (typeof configResolved !== 'function' || typeof load !== 'function')
    throw new Error('configResolved and load must be functions')
  await Reflect.apply(configResolved, {}, [{ command }])
  return Reflect.apply(load, { addWatchFile: () => {} }, [join(bench.root, file)])
}

/** Runs worker code, and returns its response to a run request. */
function answerOf(code: unknown): unknown {
  const answers: unknown[] = []
  const self = { onmessage: (_event: object) => {}, postMessage: (answer: unknown) => answers.push(answer) }
  new Function('self', String(code))(self)
  self.onmessage({ data: { run: 7 } })
  return answers[0]
}

test('if a mistake’s text is missing, its worker reports the file, and other mistakes still work', async () => {
  bench.edit(election, ...gone)
  const sentence =
    'This mistake can’t be planted: “grants two votes in one term”: its text occurs 0 times in solutions/05-raft/core/election.ts.'
  expect(answerOf(await loaded('serve', twoVotes))).toEqual({
    run: 7,
    events: [],
    reachedMs: 0,
    trouble: { atMs: 0, sentence },
  })
  expect(await loaded('serve', twoVotes.replace('two-votes', 'any-log'))).toContain('cluster.worker.ts?mistake=any-log')
})

test('an unparsable list of mistakes is reported by the worker too', { tags: 'exhaustive' }, async () => {
  bench.write('test/mutants/05-raft/5.1-election.ts', 'export const mutants = [')
  const answer = JSON.stringify(answerOf(await loaded('serve', twoVotes)))
  expect(answer).toContain('This mistake can’t be planted: ')
})

test('a build fails instead, because its author would not see the message', { tags: 'exhaustive' }, async () => {
  bench.edit(election, ...gone)
  expect(await loaded('build', twoVotes)).toContain('cluster.worker.ts?mistake=two-votes')
  const reason = `its text occurs 0 times in ${election}`
  await expect(loaded('build', `${election}?mistake=two-votes`)).rejects.toThrow(reason)
})
