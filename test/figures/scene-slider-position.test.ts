/** Tests which number a scene's slider shows during a drag. */
import { expect, test } from 'vitest'
import { useKnobPosition } from '../../.vitepress/theme/scenes/use-knob-position.ts'

const KNOB = { label: 'Timeout', pattern: /(timeoutMs = )([\d_]+)()/, values: [100, 200, 400, 1_000] }

test.each([
  ['at a notch', '200', 1, '400'],
  ['between two notches', '300', 1, '400'],
  ['below the first notch', '50', 0, '200'],
])('after a drag by one notch and back, the slider shows the source’s number %s', (_, typed, notch, next) => {
  const { literal, index, dragTo } = useKnobPosition(KNOB, () => `const timeoutMs = ${typed}`)
  dragTo(notch + 1)
  expect([literal.value, index.value]).toEqual([next, notch + 1])
  dragTo(notch)
  expect([literal.value, index.value]).toEqual([typed, notch])
})
