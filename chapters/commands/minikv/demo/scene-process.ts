/**
 * `scene-process.ts STAGE FOLDER FILE` prints the scene of a stage, for the program in that folder, which `compileProgram`
 * has compiled to that file. It is a process of its own, because the simulator replaces Node's timers and sockets, and
 * must not run on a reader's exercises. It runs as a bundle, like the checks' workers. Its working directory must be
 * empty: the simulated disks take its place.
 */
import { describeFailure } from '#minikv-checks/diagnosis/describe-failure.node'
import { simulated } from '#minikv-checks/harness/check'
import { runJob } from '#minikv-checks/harness/run-job.node'
import { interception } from '#sim/intercept/interception.node'
import { runMain } from '../../command-line.ts'
import { LAST_STEP } from '../find-step.ts'
import { HOSTS, SCENES } from './scenes.ts'

runMain(async () => {
  const [stage, folder = '', file = ''] = process.argv.slice(2)
  const scene = SCENES[Number(stage) - 1]
  if (scene === undefined) throw new RangeError(`minikv has no stage ${stage}`)
  const lines: string[] = []
  const check = simulated({ name: 'scene', hosts: HOSTS, run: (lab) => scene(lab, (line) => lines.push(line)) })
  const job = { file, folder, index: 0, seeds: [1], replayFolder: undefined }
  const shrunk = await interception.during(
    () => {},
    (shared) => runJob({ shared, beat: () => {} }, check, job, LAST_STEP.id),
  )
  if (shrunk !== undefined) throw new Error(describeFailure(shrunk, check, job, LAST_STEP.id).text)
  console.log(lines.join('\n'))
  return 0
})
