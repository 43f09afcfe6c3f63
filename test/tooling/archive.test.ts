/** The ZIP archives in which a published copy of the book exports and imports the reader's files. */
import { strToU8, zipSync } from 'fflate'
import { expect, test } from 'vitest'
import { pack, unpack } from '../../.vitepress/theme/editor/archive.ts'
import { gateRuns } from '../harness/exhaustive.ts'

const files = [{ path: 'chapters/a.ts', text: '// Zoë\n' }]
const MIB = 1_024 * 1_024

test('an exported archive is imported unchanged', async () => {
  expect(unpack(new Uint8Array(await pack(files, new Date(2026, 0, 1)).arrayBuffer()))).toEqual(files)
})

test('an archive exported by a released version is imported', () => {
  const released = [
    'UEsDBBQAAAgAAAAAIVzKdwRUCAAAAAgAAAANAAAAY2hhcHRlcnMvYS50cy8vIFpvw6sKUEsBAhQAFAAACAAAAAAhXMp3BFQIAAAA',
    'CAAAAA0AAAAAAAAAAAAAAAAAAAAAAGNoYXB0ZXJzL2EudHNQSwUGAAAAAAEAAQA7AAAAMwAAAAAA',
  ]
  expect(unpack(Buffer.from(released.join(''), 'base64'))).toEqual(files)
})

gateRuns().each([0, 6] as const)('an entry above 1 MiB is skipped at compression level %i', (level) => {
  const archive = zipSync({ fits: new Uint8Array(MIB), large: new Uint8Array(MIB + 1) }, { level })
  expect(unpack(archive).map(({ path }) => path)).toEqual(['fits'])
})

test('an entry that understates its size is rejected', () => {
  const archive = Buffer.from(zipSync({ large: new Uint8Array(2 * MIB) }))
  archive.writeUInt32LE(10, archive.lastIndexOf('PK\x01\x02') + 24) // the uncompressed size in the central directory
  expect(() => unpack(archive)).toThrow('damaged')
})

test('an archive with a flipped bit in a file is rejected', async () => {
  const archive = Buffer.from(await pack(files, new Date(2026, 0, 1)).arrayBuffer())
  archive.write('X', archive.indexOf('Zo'))
  expect(() => unpack(archive)).toThrow('damaged')
})

test.each(['', 'export const notAnArchive = true'])('the text "%s" is rejected as an archive', (text) => {
  expect(() => unpack(strToU8(text))).toThrow('not a ZIP archive')
})
