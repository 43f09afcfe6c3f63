/** Generates the `npm run kv` output that the handbook's page on a local cluster shows, with example pids. */
import { stripVTControlCharacters } from 'node:util'
import { expect, test } from 'vitest'
import { DIRECTORY, membersAt } from '#operations/local-cluster/options'
import { formatBanner, formatEvent } from '#operations/local-cluster/output.node'

test('the output of a cluster whose leader is killed matches the page', async () => {
  const nodes = membersAt(6_380, ['a', 'b', 'c']).map((member, index) => ({ ...member, pid: 4_101 + index }))
  const lines = [
    formatBanner('a', nodes, DIRECTORY),
    formatEvent({ kind: 'killed', id: 'a', signal: 'SIGKILL' }, new Map()),
    formatEvent({ kind: 'leads', leader: 'c' }, new Map()),
    formatEvent({ kind: 'back', id: 'a' }, new Map([['a', 4_122]])),
  ]
  await expect(`${stripVTControlCharacters(lines.join('\n'))}\n`).toMatchFileSnapshot('../golden/killed-leader.txt')
})
