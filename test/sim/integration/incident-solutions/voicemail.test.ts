import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'
import { expect, test } from 'vitest'
import { runWorker } from '#actors/voicemail.hardened.node'
import { runWorker as runSolution } from '#actors/voicemail.node'
import { atSwitchboard, type RunWorker } from '../../../04-actors/fixtures/switchboard.ts'
import { expectToPass } from '../../../harness/incident.ts'
import { involving, testFaults } from './message-faults.ts'

testFaults('each voicemail is sent, or is in "failed" once', {
  scenario: (endStep) =>
    atSwitchboard(runWorker, 'faults', async (switchboard) => {
      await switchboard.leave([{ to: 'Ada' }, { to: 'Ben', defect: 'segfaults' }])
      await endStep()
      const leaving = switchboard.leave([{ to: 'Grace', defect: 'throws' }])
      await sleep(20) // so that a late LMOVE finds a job
      await endStep()
      await leaving
      await endStep()
      await endStep() // delivers a late message about Grace's job
      const failed = await new Redis('queue:6379').lrange('failed', 0, -1)
      expect(failed.map((entry) => JSON.parse(entry).to)).toEqual(['Ben', 'Grace'])
    }),
  at: involving('worker'),
  // The reply that hands over Grace's job, a command that moves it to "failed", and Ada's downloads.
  inGate: ({ from, type, text }) =>
    (type.startsWith('LMOVE') && text.includes('"Grace","attempt":1')) ||
    (from === 'worker' && text.includes('failed') && text.includes('Grace')) ||
    text.startsWith('GET /recordings/vm-101'),
})

test.each([
  ['solution', runSolution],
  ['hardened version', runWorker],
])('the %s sets a job aside that is not JSON, and sends the others', (_, run) => {
  const entry = '{"id":"vm-100","to":"Ben "B" Smith","attempt":1}'
  // As in Node, a rejection ends the process.
  const runOrExit: RunWorker = (setup) => run(setup).catch(() => process.exit(1))
  return expectToPass(
    atSwitchboard(runOrExit, 'not-json', async (switchboard) => {
      const redis = new Redis('queue:6379')
      await redis.rpush('waiting', entry)
      await switchboard.leave([{ to: 'Grace' }, { to: 'Ada' }])
      expect(await redis.lrange('failed', 0, -1)).toEqual([entry])
    }),
  )
})
