/** The provided parts of the framing exercise: validation of frame lengths and line limits. */
import { expect, test } from 'vitest'
import { Frames, frameHeader } from '#networking/framing'
import { Lines } from '#networking/lines'

test.each([-1, 1.5, 2 ** 32, Number.NaN])('a frame length of %d is rejected', (length) => {
  expect(() => frameHeader(length)).toThrow(`not ${length}`)
  expect(() => new Frames({ frameBytesMax: length })).toThrow(`not ${length}`)
})

test.each([-1, 1.5, Number.NaN, Infinity])('a line limit of %d bytes is rejected', (lineBytesMax) => {
  expect(() => new Lines({ lineBytesMax })).toThrow(`not ${lineBytesMax}`)
})
