import { expect, test } from 'vitest'
import { formatJsonLine, formatTextLine, type LogRecord } from '#key-value-service/log-record'

const record: LogRecord = { timestamp: '2026-01-02T03:04:05.006Z', level: 'warn', node: 'a', body: 'set took 484 ms' }

test('a text line has the time, the level, the text and the fields that are set', () => {
  expect(formatTextLine({ ...record, tookMs: 484, shard: undefined, from: '10.0.0.7', target: 'x user=ada' })).toBe(
    '2026-01-02T03:04:05.006Z WARN  set took 484 ms  tookMs=484 from=10.0.0.7 target="x user=ada"',
  )
})

test('neither format lets user text start a line or control a terminal', () => {
  const text = 'a\nb\rc\x1b[2J\x85\u2028\u202e\u{e0041}'
  const hostile = { ...record, body: text, target: text }
  for (const line of [formatTextLine(hostile), formatJsonLine(hostile)]) expect(line).toMatch(/^[ -~]+$/)
  expect(formatTextLine({ ...record, body: text }), 'a line without fields').toMatch(/^[ -~]+$/)
  expect(JSON.parse(formatJsonLine(hostile))).toEqual(hostile)
})
