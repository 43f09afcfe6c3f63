/** Planted mistakes in checksums and log records, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const folder = 'solutions/02-serialization'

export const mutants: readonly Mutant[] = [
  {
    name: 'uses the Ethernet and zip polynomial',
    file: `${folder}/log/checksum.ts`,
    find: 'const CASTAGNOLI = 0x82f63b78',
    replace: 'const CASTAGNOLI = 0xedb88320',
    caughtBy: 'the text 123456789',
  },
  {
    name: 'omits the final complement',
    file: `${folder}/log/checksum.ts`,
    find: 'return ~remainder >>> 0',
    replace: 'return remainder >>> 0',
    caughtBy: 'the text 123456789',
  },
  {
    name: 'returns a signed checksum',
    file: `${folder}/log/checksum.ts`,
    find: 'return ~remainder >>> 0',
    replace: 'return ~remainder',
    caughtBy: 'the text 123456789',
  },
  {
    name: 'verifies the payload’s checksum but not the header’s',
    file: `${folder}/log/record.ts`,
    find: 'if (crc32c(file.subarray(offset, offset + 8)) !== view.getUint32(8, true)) return undefined',
    replace: '',
    caughtBy: 'in a length is not mistaken for a truncated record',
  },
  {
    name: 'returns a payload without verifying its checksum',
    file: `${folder}/log/record.ts`,
    find: 'return crc32c(payload) === header.payloadSum ? { offset, payload } : undefined',
    replace: 'return { offset, payload }',
    caughtBy: 'for any bit, with small records: the damaged record is corrupt',
  },
  {
    name: 'treats all damage as a torn write, and drops the records after it',
    file: `${folder}/log/record.ts`,
    find: "if (!hasUnwrittenSector(file, offset, end)) return { kind: 'corrupt', offset, reason: wrong }",
    replace: "if (!hasUnwrittenSector(file, offset, end)) return { kind: 'torn', offset, reason: wrong }",
    caughtBy: 'for any bit, with small records: the damaged record is corrupt',
  },
  {
    name: 'treats all damage as corruption, so it cannot restart after a power cut',
    file: `${folder}/log/record.ts`,
    find: 'if (!hasUnwrittenSector(file, offset, end)) return',
    replace: 'if (end > 0) return',
    caughtBy: 'is torn where the zeros start, because that space was preallocated but never written',
  },
  {
    name: 'reports a truncated record as corrupt',
    file: `${folder}/log/record.ts`,
    find: "if (end > file.length) return { kind: 'torn',",
    replace: "if (end > file.length) return { kind: 'corrupt',",
    caughtBy: 'returns the complete records, and reports the truncated one as torn',
  },
  {
    name: 'counts sectors from the start of the record instead of the file',
    file: `${folder}/log/record.ts`,
    find: 'at - (at % SECTOR_BYTES) + SECTOR_BYTES',
    replace: 'at + SECTOR_BYTES',
    caughtBy: 'is never corruption, whichever sectors were written and wherever the file ends',
  },
  {
    name: 'truncates the log at a zeroed sector in the middle',
    file: `${folder}/log/record.ts`,
    find: 'const later = nextHeader(file, end)',
    replace: 'const later = undefined',
    caughtBy: 'is corrupt: sector 1 of the middle record',
  },
  {
    name: 'skips the last bytes of a long input',
    file: `${folder}/log/checksum.ts`,
    find: '    }\n  }\n  for (; index + 4',
    replace: '    }\n    return ~remainder >>> 0\n  }\n  for (; index + 4',
    caughtBy: 'is the same for long input',
  },
]
