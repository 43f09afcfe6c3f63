import { expect, test } from 'vitest'
import { ReaderModules } from '../../.vitepress/dev-server/reader-modules.ts'
import { fingerprintOf } from '../../chapters/commands/progress/progress.ts'
import { TemporaryClone } from '../harness/temporary-clone.ts'

const CHANNEL = 'chapters/01-message-passing/channel.ts'
const passed = { state: 'passed', passed: 30, failed: 0 } as const

test('after a pass without a fingerprint, the figures adopt an edit only once it has passed too', () => {
  using clone = new TemporaryClone({ without: ['docs', 'test'] })
  const modules = new ReaderModules(clone.root)
  const revisionAfter = (text: string, record = {}) => {
    clone.write(CHANNEL, text)
    modules.follow({ progress: { '1.1': { ...passed, ...record } }, running: [] })
    return modules.revision
  }
  expect(revisionAfter('// passed')).toBe(1)
  expect(revisionAfter('// edited')).toBe(1)
  expect(revisionAfter('// edited', { files: fingerprintOf(['// edited']) })).toBe(2)
})
