import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { UsageError } from '#key-value-service/address'
import { loadEventWorker } from '#streams-and-shards/workers/event-worker.node'

const rest = "log: 'orders', partitions: 4, decide: async () => ({ writes: new Map(), events: [] }), keyOf: () => ''"

beforeEach(() => {
  const { encodeInto } = TextEncoder.prototype
  return () => {
    TextEncoder.prototype.encodeInto = encodeInto
  }
})

async function written(text: string, name = 'billing.ts'): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'quorum-worker-'))
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  const file = join(folder, name)
  await writeFile(file, text)
  return file
}

test('the book’s billing module loads', async () => {
  const file = join(import.meta.dirname, '../../../../chapters/09-streams-and-shards/billing.ts')
  expect(await loadEventWorker(file)).toMatchObject({ group: 'billing', log: 'orders', partitions: 4 })
})

test.each(['billing.mjs', 'billing.js'])('%s is loaded directly from its own location', async (name) => {
  const file = await written(`export const worker = { group: import.meta.url.slice(0, 4), ${rest} }`, name)
  expect(await loadEventWorker(file)).toMatchObject({ group: 'file' })
})

test('JavaScript may import TypeScript', async () => {
  const file = await written(
    `import { group } from './group.ts'\nexport const worker = { group, ${rest} }`,
    'billing.js',
  )
  await writeFile(join(dirname(file), 'group.ts'), "export const group: string = 'billing'")
  expect(await loadEventWorker(file)).toMatchObject({ group: 'billing' })
})

describe('encodeInto', () => {
  /** Returns what a worker's `encodeInto` returns and writes, in a module that takes the method when it is loaded. */
  async function encodeInWorker(text: string, size: number): Promise<unknown> {
    const source = `
      const encoder = new TextEncoder()
      const encodeInto = encoder.encodeInto.bind(encoder)
      const bytes = new Uint8Array(${size + 2})
      const result = encodeInto(${JSON.stringify(text)}, bytes.subarray(1, -1))
      export const worker = { group: 'billing', ${rest}, ...result, text: new TextDecoder().decode(bytes) }`
    return loadEventWorker(await written(source, 'worker.mjs'))
  }

  test.each([
    ['Cyrillic', 'ж'.repeat(300)],
    ['Hebrew', 'ש'.repeat(300)],
    ['mostly ASCII', `${'a'.repeat(52)}ж`],
  ])('writes all of a %s text that fits exactly', async (_, text) => {
    const size = Buffer.byteLength(text)
    expect(await encodeInWorker(text, size)).toMatchObject({ read: text.length, written: size, text: `\0${text}\0` })
  })

  test('still writes the beginning of a text that does not fit', async () => {
    expect(await encodeInWorker('aжж', 4)).toMatchObject({ read: 2, written: 3, text: '\0aж\0\0' })
  })
})

test.each([
  ['export const worker = {', /can't be loaded: line 1: Expected identifier but found end of file$/],
  [
    "import { x } from './gone.ts'\nexport const worker = x",
    /can't be loaded: line 1: Could not resolve "\.\/gone\.ts"$/,
  ],
  ["throw new Error('no price list\\nat all')", /can't be loaded: Error: no price list$/],
  ['export const other = 1', /must export `worker`, an object with group, log, partitions, decide and keyOf$/],
  [`export const worker = { ${rest} }`, /`worker.group` must be a name of letters, digits, _ and -, but is missing$/],
  [`export const worker = { group: 'a b', ${rest} }`, /`worker.group` .*, but is "a b"$/],
  [
    `export const worker = { group: 'a', ${rest}, partitions: 0 }`,
    /`worker.partitions` must be .* from 1 to 64, but is 0$/,
  ],
  [
    `export const worker = { group: 'a', ${rest}, keyOf: undefined }`,
    /`worker.keyOf` must be a function .* is missing$/,
  ],
])('%j is rejected with one line that names the file and the reason', async (text, reason) => {
  const file = await written(text)
  const refusal = await loadEventWorker(file).catch((error: unknown) => error)
  expect(refusal).toBeInstanceOf(UsageError)
  expect(`${refusal}`).toContain(`--worker ${file}`)
  expect(`${refusal}`).toMatch(reason)
})
