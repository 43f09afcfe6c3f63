import { expect, test } from 'vitest'
import type { Output } from '#minikv-checks/harness/output'
import { Console } from '#minikv-checks/playground/console.node'

const places = [{ file: 'follower.ts', line: 16 }]

test.each<[Output['origin'], string, object | undefined]>([
  ['thrown', 'throws TypeError: no entry', { error: 'TypeError', place: 'follower.ts:16', caughtBy: 'program' }],
  ['uncaught', 'uncaught 7', { error: undefined, place: 'follower.ts:16', caughtBy: 'nobody' }],
  [
    'printed',
    'minikv: restarting from the log after Error: the logs differ',
    { error: 'Error', place: 'follower.ts:16', caughtBy: 'supervisor' },
  ],
  ['printed', 'Error: connection refused', undefined],
])('the console describes the %s output "%s" with fields', (origin, text, fields) => {
  const output: Output = { atMs: 0, kind: 'log', host: 'c', text, bare: text, origin, places, isMistake: false }
  const [line] = new Console(Object({ world: { recording: [output] } }), ['c']).lines()
  expect(line?.fact).toEqual(fields && { kind: 'throw', node: 'c', ...fields })
})
