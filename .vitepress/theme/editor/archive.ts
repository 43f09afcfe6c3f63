/** Packs text files into a ZIP archive and unpacks them. Few readers need it, so it loads on demand. */
import { strToU8, type UnzipFileInfo, unzipSync, zipSync } from 'fflate'
import type { NamedText } from './browser-files.ts'
import { crc32 } from './fingerprint.ts'

const [STORED, DEFLATED] = [0, 8]
/** The central directory's file header, from section 4.3.12 of PKWARE's APPNOTE. */
const HEADER = { signature: 0x02014b50, crcOffset: 16 } as const

/** Entries larger than this are skipped when an archive is unpacked. */
const TEXT_BYTES_MAX = 1_024 * 1_024

/** Returns an archive of the files. They are small, so they are stored without compression. */
export function pack(files: readonly NamedText[], now: Date): Blob {
  const entries = Object.fromEntries(files.map(({ path, text }) => [path, strToU8(text)]))
  return new Blob([zipSync(entries, { level: 0, mtime: now })], { type: 'application/zip' })
}

/** Returns the text files in an archive made by any tool. Throws if `bytes` is not a ZIP archive or is damaged. */
export function unpack(bytes: Uint8Array): readonly NamedText[] {
  try {
    const entries = Object.entries(unzipSync(bytes, { filter: isReadable }))
    const checksums = checksumsIn(bytes)
    const [damaged] = entries.find(([, content]) => !checksums.has(crc32(content))) ?? []
    if (damaged !== undefined) throw new Error(`${damaged} does not match its checksum`)
    return entries.map(([path, content]) => ({ path, text: new TextDecoder().decode(content) }))
  } catch (cause) {
    throw new Error('the file is not a ZIP archive, or it is damaged', { cause })
  }
}

/** Runs before an entry is inflated. fflate allocates `originalSize` bytes for the entry, even if it inflates to more. */
function isReadable({ compression, size, originalSize }: UnzipFileInfo): boolean {
  if (compression === STORED) return size <= TEXT_BYTES_MAX
  return compression === DEFLATED && originalSize <= TEXT_BYTES_MAX
}

/** Returns the CRC-32 in each header of the archive's central directory. fflate neither checks nor exposes them. */
function checksumsIn(bytes: Uint8Array): ReadonlySet<number> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const checksums = new Set<number>()
  for (let at = 0; at + HEADER.crcOffset + 4 <= bytes.length; at++) {
    if (view.getUint32(at, true) === HEADER.signature) checksums.add(view.getUint32(at + HEADER.crcOffset, true))
  }
  return checksums
}
