/** A process that runs seeds and searches beside the command's own. It ends when its parent disconnects or ends. */
import { once } from 'node:events'
import { CHALLENGES } from '#challenges/catalog'
import { type LevelResult, runLevel } from '#challenges/harness/level'
import { loadFile, startLoopWatchdog } from './simulated.ts'
import type { Job, Solution } from './thorough.ts'

process.on('disconnect', () => process.exit(0))
const { name, path, texts }: Solution = (await once(process, 'message'))[0]
const challenge = CHALLENGES.find((each) => each.name === name)
if (challenge === undefined) throw new Error(`there is no challenge ${name}`)
const program = await loadFile(name, path, texts)
const onProgress = startLoopWatchdog()
const reply = (message: LevelResult | false | 'ready'): void =>
  void process.send?.(message, (error: unknown) => error && process.exit(0))

process.on('message', async ({ level, seed, search }: Job) => {
  const result = await runLevel(challenge, level, program, { seed, search, shrinks: false, onProgress })
  reply(result.failure === undefined && result)
})
reply('ready')
