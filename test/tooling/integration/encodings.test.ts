/** Exercise files in the encodings that editors produce are either checked, or rejected with instructions. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { encodingError, invalidUtf8Warning } from '#serialization/bytes/source-encoding'
import { findExercise, readBook } from '../../../chapters/commands/contents/exercises.ts'
import { CheckRunner } from '../../../chapters/commands/exercise-runner/runner.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

const remedy = 'save it as UTF-8 (in VS Code: Change File Encoding, Save with Encoding, UTF-8)'
const code = 'export const greeting = 1 // Grüße\n'

const littleEndian = (text: string) => Buffer.from(text, 'utf16le')
const bigEndian = (text: string) => Buffer.from(littleEndian(text)).swap16()
const wide = (text: string) => Buffer.from(Uint32Array.from([...text], (letter) => letter.codePointAt(0) ?? 0).buffer)

describe('an unsupported encoding is reported with instructions', () => {
  test.each([
    ['UTF-16', 'with a byte-order mark', littleEndian(`\uFEFF${code}`)],
    ['UTF-16', 'without a byte-order mark', littleEndian(code)],
    ['UTF-16', 'big-endian, with a byte-order mark', bigEndian(`\uFEFF${code}`)],
    ['UTF-16', 'big-endian, without a byte-order mark', bigEndian(code)],
    ['UTF-32', 'with a byte-order mark', wide(`\uFEFF${code}`)],
    ['UTF-32', 'without a byte-order mark', wide(code)],
  ])('%s %s', (encoding, _how, bytes) => {
    expect(encodingError('a.ts', bytes)).toBe(
      `a.ts is saved as ${encoding}, which TypeScript tools don't read: ${remedy}`,
    )
  })

  test.each([code, `\uFEFF${code}`, code.replace('\n', '\r\n'), 'a', ''])('UTF-8 is accepted: %j', (text) => {
    expect(encodingError('a.ts', Buffer.from(text))).toBeUndefined()
    expect(invalidUtf8Warning('a.ts', Buffer.from(text))).toBeUndefined()
  })
})

test('a character in a legacy code page is reported with its line', () => {
  const bytes = Buffer.from(`// one\n${code}`, 'latin1')
  expect(encodingError('a.ts', bytes)).toBeUndefined()
  expect(invalidUtf8Warning('a.ts', bytes)).toBe(
    `a.ts, line 2, has a character that isn't UTF-8, and will be misread: ${remedy}`,
  )
  expect(invalidUtf8Warning('a.ts', Buffer.from('// \uFFFD')), 'U+FFFD itself is valid UTF-8').toBeUndefined()
})

describe('the checks of an exercise', () => {
  const clone = new TemporaryClone({ without: ['docs'] })
  const exercise = findExercise(readBook(clone.root), '1.6')
  const mine = 'chapters/01-message-passing/lamport-clock.ts'
  const stub = clone.read(mine)
  const runner = new CheckRunner(clone.root)
  const save = (bytes: Buffer) => writeFileSync(join(clone.root, mine), bytes)
  afterAll(async () => {
    await runner.close()
    clone[Symbol.dispose]()
  })

  test('name the file that is saved as UTF-16', async () => {
    save(littleEndian(`\uFEFF${stub}`))
    const report = await runner.check(exercise)
    expect(report).toMatchObject({ state: 'broken', checks: [], tested: [] })
    expect(report.problem).toContain(`${mine} is saved as UTF-16`)
  })

  test('run on a file with a byte-order mark and CRLF line endings', { tags: 'exhaustive' }, async () => {
    for (const module of exercise.modules) clone.solve(module.reference)
    save(Buffer.from(`\uFEFF${clone.read(mine).replaceAll('\n', '\r\n')}`))
    expect(await runner.check(exercise)).toMatchObject({ state: 'passed' })
  })

  test('warn about invalid UTF-8 when a check fails', { tags: 'exhaustive' }, async () => {
    save(Buffer.from(`// Grüße\n${stub}`, 'latin1'))
    const report = await runner.check(exercise)
    expect(report.state).toBe('failed')
    expect(report.problem).toMatch(new RegExp(`^${mine}, line 1, has a character that isn't UTF-8`))
  })

  test('report invalid UTF-8 that prevents the file from loading', { tags: 'exhaustive' }, async () => {
    save(Buffer.from(`${stub}\nconst grüße = 1\n`, 'latin1'))
    const report = await runner.check(exercise)
    expect(report.state).toBe('broken')
    expect(report.problem).toMatch(new RegExp(`^${mine}, line \\d+, has a character that isn't UTF-8`))
  })
})
