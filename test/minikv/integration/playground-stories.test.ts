/** Each cluster playground of the pages tells our program's run in a few sentences, and opens at its point. */
import { afterAll, expect, test } from 'vitest'
import type { RunRequest } from '#minikv-checks/playground/protocol'
import { playgroundsOfPages } from '../../../.vitepress/minikv-recordings.ts'
import { isStory } from '../../../.vitepress/theme/playground/story/is-story.ts'
import { storyOf } from '../../../.vitepress/theme/playground/story/story.ts'
import { timelineOf } from '../../../.vitepress/theme/playground/timeline.ts'
import { root } from '../../../chapters/commands/files/root.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { startPlaygroundSite } from '../playground-site.ts'

const site = await startPlaygroundSite()
afterAll(() => site.close())

/** The sentence with which each recording opens. A failure begins with `wrong: `. */
const POINTS: Readonly<Record<string, RegExp>> = {
  '5a.3 before': /^No message reaches c/,
  '5a.3 ours': /reaches c again/,
  '5a.6 ours': /^(?:9|10|11) elections have been won/,
  '5a.7 ours': /wins term 2, .* after c was killed/,
  '5b.2 ours': /Neither follower has the entry/,
  '5b.3 before': /^wrong: Node c told the client that SET x 2 was done/,
  '5b.3 ours': /That breaks no promise/,
  '5b.4 ours': /rejects a later append, because it lacks entry 1/,
  '5b.5 ours': /^wrong: .*with OK, although no other node has that write/,
  '5b.6 before': /^wrong: .*with OK, although no other node has that write/,
  '5b.6 ours': /None of its waiting clients gets an OK/,
  '5b.7 ours': /^Node b refuses its vote/,
  '5c ours': /x is back in its store/,
  '5d ours': /^At the follower a, SET x 1 returns OK/,
  '6a.1 ours': /The write that ended with an error has taken effect/,
  '6b ours': /^After two INCRs, GET n returns "2"/,
  '6c before': /^wrong: .*after SIGTERM its client got no reply/,
  '6c ours': /^GET n returns "1"/,
  '7a.3 ours': /replaces 3 entries with a snapshot/,
  '7a.4 before': /^wrong: The client sent INCR n once, but n is 2/,
  '7a.4 ours': /^The client sent INCR n once, and n is 1/,
  '7b.1 before': /^wrong: .*It needs entry 3, which the leader has deleted/,
  '7b.1 ours': /It now has a snapshot/,
  '7c.1 before': /The read has added an entry to the log/,
  '7c.1 ours': /instead of the stale value 1/,
  '7c.3 ours': /but no node leads/,
  '7c.4 before': /but no node leads/,
  '7c.4 ours': /^SET x 2 returns OK, after \d\d ms/,
  '7d.3 ours': /one of two members is no majority/,
  '7d.5 ours': /^Node d began with an empty log/,
  '7d.7 ours': /has committed its own removal, and steps down/,
}

const requests = new Map<string, RunRequest>(
  [...playgroundsOfPages(root).values()].flatMap(({ request }) =>
    isStory(request) ? [[`${request.step} ${request.program}`, request]] : [],
  ),
)

test('each recording of a cluster has its point in the list', () => {
  expect([...requests.keys()].sort()).toEqual(Object.keys(POINTS).sort())
})

gateRuns('7a.4 before').for(Object.entries(POINTS))('the story of %s opens at its point', async ([name, point]) => {
  const request = requests.get(name) ?? expect.unreachable()
  const run = (await site.run(request)).run ?? expect.unreachable()
  expect(run.notices).toEqual([])
  const timeline = timelineOf(run, request.situation)
  const { beats, pointMs } = storyOf(run, timeline.flights, timeline, true)
  const beat = beats.find(({ atMs }) => atMs === pointMs)
  expect(`${beat?.isWrong ? 'wrong: ' : ''}${beat?.text}`).toMatch(point)
  expect(beats.length).toBeLessThanOrEqual(8)
})
