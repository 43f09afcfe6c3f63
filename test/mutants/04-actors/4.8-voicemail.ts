/** Tempting fixes of the voicemail worker, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/04-actors/voicemail.node.ts'
const MOVE_TO_FAILED = "await redis.multi().lrem('active', 1, entry).rpush('failed', entry).exec()"
const RECOVERY = `  for (const entry of await redis.lrange('active', 0, -1)) {
    const recoveries = await redis.hincrby('recoveries', entry, 1)
    if (recoveries <= ATTEMPTS_MAX) await handle(entry)
    else ${MOVE_TO_FAILED}
    await redis.hdel('recoveries', entry)
  }
`
const ACTIVE = "(await redis.lrange('active', 0, -1))"

export const mutants: readonly Mutant[] = [
  {
    name: 'handles uncaught exceptions, and resumes every voicemail',
    file,
    find: RECOVERY,
    replace: `process.on('uncaughtException', console.error)\nawait Promise.all(${ACTIVE}.map(handle))\n`,
    caughtBy: 'the night of the complaint',
    sources: ['sidekiq/sidekiq#4633'],
  },
  {
    name: 'moves interrupted voicemails to the back of the queue',
    file,
    find: RECOVERY,
    replace: "while (await redis.lmove('active', 'waiting', 'LEFT', 'RIGHT'));\n",
    caughtBy: 'the night of the complaint',
  },
  {
    name: 'gives up on every interrupted voicemail',
    file,
    find: 'recoveries <= ATTEMPTS_MAX',
    replace: 'recoveries <= 0',
    caughtBy: 'the night of the complaint',
  },
  {
    name: 'gives an interrupted voicemail only one run alone',
    file,
    find: 'recoveries <= ATTEMPTS_MAX',
    replace: 'recoveries <= 1',
    caughtBy: 'a deploy on the night of the complaint',
  },
  {
    name: 'runs interrupted voicemails alone, but charges each an attempt',
    file,
    find: RECOVERY,
    replace: `for (const entry of ${ACTIVE}) {
      const job: Job = JSON.parse(entry)
      const next = JSON.stringify({ ...job, attempt: job.attempt + 1 })
      await redis.multi().lrem('active', 1, entry).rpush(job.attempt < ATTEMPTS_MAX ? 'suspects' : 'failed', next).exec()
    }
    for (let entry; (entry = await redis.lmove('suspects', 'active', 'LEFT', 'RIGHT')); ) await handle(entry)\n`,
    caughtBy: 'two errors from the carrier on such a night',
  },
  {
    name: 'counts the restarts of voicemails that still run together',
    file,
    find: RECOVERY,
    replace: `await Promise.all(${ACTIVE}.map(async (entry) => {
      if ((await redis.hincrby('starts', entry, 1)) <= ATTEMPTS_MAX) await handle(entry)
      else ${MOVE_TO_FAILED}
    }))\n`,
    caughtBy: 'the night of the complaint',
  },
  {
    name: 'charges an attempt to every interrupted voicemail, and queues it again',
    file,
    find: RECOVERY,
    replace: `for (const entry of ${ACTIVE}) {
      const job: Job = JSON.parse(entry)
      const next = JSON.stringify({ ...job, attempt: job.attempt + 1 })
      await redis.multi().lrem('active', 1, entry).rpush(job.attempt < ATTEMPTS_MAX ? 'waiting' : 'failed', next).exec()
    }\n`,
    caughtBy: 'other nights',
  },
  {
    name: 'marks two voicemails at once as being transcribed',
    file,
    find: RECOVERY,
    replace: `deliver = async ({ id, to }) => {
      const recording = await callCarrier('/recordings/' + id)
      if ((await redis.hincrby('marks', id, 1)) > ATTEMPTS_MAX) throw new Error('it kills the worker')
      const body = await Promise.resolve(recording).then(setup.transcribe).finally(() => redis.hdel('marks', id))
      await callCarrier('/texts/' + to, { method: 'POST', body })
    }
    await Promise.all(${ACTIVE}.map(handle))\n`,
    caughtBy: 'other nights',
  },
  {
    name: 'remembers a voicemail as sent before it sends the text',
    file,
    find: 'const text = setup.transcribe(recording)\n',
    replace: "const text = setup.transcribe(recording)\nif ((await redis.sadd('sent', id)) === 0) return\n",
    caughtBy: 'still gets three attempts',
  },
  {
    name: 'moves a voicemail to the failed list in two steps',
    file,
    find: MOVE_TO_FAILED,
    replace: "await redis.lrem('active', 1, entry).then(() => redis.rpush('failed', entry))",
    caughtBy: 'a deploy still loses no voicemail',
  },
  {
    name: 'always handles one voicemail at a time',
    file,
    find: 'BATCH_SIZE = 2',
    replace: 'BATCH_SIZE = 1',
    caughtBy: 'still keeps up',
  },
  {
    name: 'counts a voicemail’s transcriptions, even those that the worker survives',
    file,
    find: RECOVERY,
    replace: `deliver = async ({ id, to }) => {
      const recording = await callCarrier('/recordings/' + id)
      if ((await redis.incr('transcriptions:' + id)) > ATTEMPTS_MAX) throw new Error('too many transcriptions')
      await callCarrier('/texts/' + to, { method: 'POST', body: setup.transcribe(recording) })
    }
    for (const entry of ${ACTIVE}) await handle(entry)\n`,
    caughtBy: 'two errors from the carrier on such a night',
  },
]
