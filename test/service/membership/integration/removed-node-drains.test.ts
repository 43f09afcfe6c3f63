/** A removed node exits by itself, but first answers or passes on the request that removed it. */
// @module-tag exhaustive
import { expect, onTestFinished, test } from 'vitest'
import { askUntil, NodeProcesses } from '../../node-processes.ts'

test('with shards, removing a node succeeds if that node forwards the request, and if it leads', async () => {
  const ids = ['a', 'b', 'c']
  const cluster = await NodeProcesses.plan(ids)
  onTestFinished(() => cluster.close())
  const programs = new Map(ids.map((id) => [id, cluster.start(id, ['--shards', '2', '--copies', '1'])]))
  for (const id of ids) await cluster.untilOk(id, '/ready')
  const { leader }: { leader: string } = JSON.parse(await (await cluster.untilOk('a', '/ready')).text())
  const [follower = '', last = ''] = ids.filter((id) => id !== leader)
  for (const [removed, asked] of Object.entries({ [follower]: follower, [leader]: last })) {
    const remove = async (): Promise<number> => {
      const response = await cluster.fetch(asked, `/cluster/members/${removed}`, { method: 'DELETE' })
      if (response.status === 202) return remove()
      expect(response.status, await response.text()).not.toBe(503)
      return response.status
    }
    expect(await askUntil(remove), `removing ${removed} through ${asked}`).toBe(204)
    await programs.get(removed)?.exitCode
    expect(programs.get(removed)?.output).toContain('removed')
  }
}, 180_000)
