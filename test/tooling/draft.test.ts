/** A draft of a file that both the page and another editor write. Neither side's text may be lost. */
import { beforeEach, describe, expect, test } from 'vitest'
import { Draft, type Unsaved } from '../../.vitepress/theme/editor/draft.ts'
import type { EarlierVersion, FileState, ReaderFiles } from '../../.vitepress/theme/editor/files.ts'

const path = 'chapters/01-message-passing/channel.ts'

/** An in-memory file. `write` simulates a save by another editor. */
class MemoryFiles implements ReaderFiles {
  readonly saved = 'in memory'
  readonly kept: string[] = []
  failure: string | undefined
  isReadOnly = false
  #state: FileState = { text: 'stub', version: '1' }

  write(text: string): void {
    this.#state = { text, version: `${Number(this.#state.version) + 1}` }
  }

  delete(): void {
    this.#state = { version: 'none', problem: 'it is missing' }
  }

  async read(): Promise<FileState> {
    if (this.failure !== undefined) throw new Error(this.failure)
    return this.#state
  }

  async replace(_path: string, seen: string, text: string): Promise<FileState> {
    const state = await this.read()
    if (state.version !== seen) return state
    if (this.isReadOnly) throw new Error('it is read-only')
    this.#state = { text, version: `${text.length} ${text}` }
    return this.#state
  }

  async keep(_path: string, text: string): Promise<string> {
    await this.read()
    this.kept.push(text)
    return `channel.ts.mine-backup-${this.kept.length}`
  }

  async earlier(): Promise<readonly EarlierVersion[]> {
    return this.kept.map((text) => ({ text }))
  }

  watch(): () => void {
    return () => {}
  }
}

const stash = new Map<string, Unsaved>()

async function open(files: ReaderFiles, stub?: string) {
  let save = () => {}
  const draft = new Draft(path, {
    files,
    stub,
    stash: {
      find: (of) => stash.get(of),
      put: (of, unsaved) => (unsaved === undefined ? stash.delete(of) : stash.set(of, unsaved)) !== undefined,
    },
    changed: () => {},
    whenQuiet: (work) => {
      save = work
    },
  })
  await draft.open()
  return { draft, pause: () => save() }
}

beforeEach(() => stash.clear())

describe('one writer', () => {
  test('a text is stored once the reader pauses', async () => {
    const files = new MemoryFiles()
    const { draft, pause } = await open(files)
    draft.typed('mine')
    expect(draft.saveState.kind).toBe('typing')
    expect((await files.read()).text).toBe('stub')
    await pause()
    expect(draft.saveState.kind).toBe('saved')
    expect((await files.read()).text).toBe('mine')
  })

  test('an external save appears if the draft is unchanged', async () => {
    const files = new MemoryFiles()
    const { draft } = await open(files)
    files.write('theirs')
    await draft.refresh()
    expect(draft).toMatchObject({ text: 'theirs', saveState: { kind: 'saved' } })
  })

  test('a failed save reports its cause, and is retried after the cause is gone', async () => {
    const files = new MemoryFiles()
    const { draft, pause } = await open(files)
    files.failure = 'the disk is full'
    draft.typed('mine')
    await pause()
    expect(draft.saveState).toEqual({ kind: 'unsaved', why: 'the disk is full' })
    files.failure = undefined
    await draft.refresh()
    expect(draft.saveState.kind).toBe('saved')
    expect((await files.read()).text).toBe('mine')
  })

  test('if the file cannot be read, the draft starts from the stub and stashes what the reader types', async () => {
    const files = new MemoryFiles()
    files.failure = 'the browser keeps nothing'
    const { draft, pause } = await open(files, 'stub')
    const saveState = { kind: 'unsaved', why: 'the browser keeps nothing' }
    expect(draft).toMatchObject({ text: 'stub', saveState })
    await draft.save()
    expect(draft.isAtRisk).toBe(false)
    expect([...stash]).toEqual([])
    draft.typed('mine')
    await pause()
    expect(draft.isAtRisk).toBe(false)
    expect((await open(files, 'stub')).draft).toMatchObject({ text: 'mine', saveState })
  })

  test('a reloaded page restores and saves the unsaved text', async () => {
    const files = new MemoryFiles()
    const before = await open(files)
    files.failure = 'the server has ended'
    before.draft.typed('mine')
    await before.pause()
    expect(before.draft.isAtRisk).toBe(false)
    files.failure = undefined
    const after = await open(files)
    expect(after.draft).toMatchObject({ text: 'mine', saveState: { kind: 'saved' } })
    expect((await files.read()).text).toBe('mine')
  })

  test.each(['pauses', 'leaves'])('a text that was undone does not come back when the reader %s', async (then) => {
    const files = new MemoryFiles()
    const before = await open(files)
    files.failure = 'the server has ended'
    before.draft.typed('mine')
    await before.pause()
    before.draft.typed('stub')
    if (then === 'pauses') await before.pause()
    else expect(before.draft.isAtRisk).toBe(false)
    files.failure = undefined
    expect((await open(files)).draft).toMatchObject({ text: 'stub', saveState: { kind: 'saved' } })
    expect((await files.read()).text).toBe('stub')
  })

  test('a restored text that still cannot be saved stays unsaved, and survives another reload', async () => {
    const files = new MemoryFiles()
    const before = await open(files)
    files.isReadOnly = true
    before.draft.typed('mine')
    await before.pause()
    for (let time = 0; time < 2; time++) {
      const { draft } = await open(files)
      expect(draft).toMatchObject({ text: 'mine', saveState: { kind: 'unsaved', why: 'it is read-only' } })
    }
  })

  test('a text that was saved while the page closed causes no conflict later', async () => {
    const files = new MemoryFiles()
    const before = await open(files)
    before.draft.typed('mine')
    expect(before.draft.isAtRisk).toBe(false)
    await before.pause()
    await open(files)
    files.write('theirs')
    expect((await open(files)).draft).toMatchObject({ text: 'theirs', saveState: { kind: 'saved' } })
  })

  test('replacing the text backs up the previous one', async () => {
    const files = new MemoryFiles()
    files.write('mine')
    const { draft } = await open(files)
    expect(await draft.replace('stub')).toBe('channel.ts.mine-backup-1')
    expect(files.kept).toEqual(['mine'])
    expect((await files.read()).text).toBe('stub')
    files.failure = 'no room'
    await expect(draft.replace('other')).rejects.toThrow('no room')
    expect(draft.text).toBe('stub')
  })

  test('a deleted file is recreated from the draft', async () => {
    const files = new MemoryFiles()
    files.write('mine')
    const { draft } = await open(files)
    files.delete()
    await draft.refresh()
    expect(draft.saveState).toEqual({ kind: 'closed', why: 'it is missing', isMissing: true })
    await draft.restore('stub')
    expect((await files.read()).text).toBe('mine')
  })
})

describe('two writers', () => {
  async function openWithConflict() {
    const files = new MemoryFiles()
    const { draft, pause } = await open(files)
    draft.typed('mine')
    files.write('theirs')
    await pause()
    expect(draft).toMatchObject({ text: 'mine', saveState: { kind: 'conflict', theirs: 'theirs' } })
    expect((await files.read()).text).toBe('theirs')
    return { files, draft, pause }
  }

  test.each([
    ['mine', 'theirs'],
    ['theirs', 'mine'],
  ] as const)('choosing %s saves that text, and backs up the other', async (chosen, other) => {
    const { files, draft } = await openWithConflict()
    expect(await draft.choose(chosen)).toBe('channel.ts.mine-backup-1')
    expect(draft).toMatchObject({ text: chosen, saveState: { kind: 'saved' } })
    expect((await files.read()).text).toBe(chosen)
    expect(files.kept).toEqual([other])
  })

  test('nothing is saved until the reader chooses, and the conflict shows the latest external text', async () => {
    const { files, draft, pause } = await openWithConflict()
    draft.typed('mine, and more')
    await pause()
    files.write('theirs, and more')
    await draft.refresh()
    expect(draft).toMatchObject({ text: 'mine, and more', saveState: { kind: 'conflict', theirs: 'theirs, and more' } })
    expect((await files.read()).text).toBe('theirs, and more')
  })

  test('an editor that closes during a conflict backs up its text, once', async () => {
    const { files, draft } = await openWithConflict()
    await draft.close()
    await (await open(files)).draft.close()
    expect(files.kept).toEqual(['mine'])
    expect(stash.get(path)).toMatchObject({ text: 'mine', isBackedUp: true })
    expect((await files.read()).text).toBe('theirs')
  })

  test('if that backup fails too, the stash has the only copy', async () => {
    const { files, draft } = await openWithConflict()
    files.failure = 'the server has ended'
    await draft.close()
    expect(stash.get(path)).toEqual({ text: 'mine', seen: 'undecided' })
  })

  test('only a replacement that the reader asked for counts as their edit', async () => {
    const files = new MemoryFiles()
    const { draft } = await open(files)
    await draft.replaceBy(async () => files.write('ours'))
    expect(draft).toMatchObject({ text: 'ours', source: 'reader' })
    files.write('theirs')
    await draft.refresh()
    expect(draft).toMatchObject({ text: 'theirs', source: 'storage' })
  })

  test('an unresolved conflict survives a reload', async () => {
    const { files, draft } = await openWithConflict()
    expect(draft.isAtRisk).toBe(false)
    const again = await open(files)
    expect(again.draft).toMatchObject({ text: 'mine', saveState: { kind: 'conflict', theirs: 'theirs' } })
    expect((await files.read()).text).toBe('theirs')
  })

  test('identical texts do not conflict', async () => {
    const files = new MemoryFiles()
    const { draft, pause } = await open(files)
    draft.typed('same')
    files.write('same')
    await pause()
    expect(draft.saveState.kind).toBe('saved')
  })

  test('the conflict remains if the backup fails', async () => {
    const { files, draft } = await openWithConflict()
    files.failure = 'no room'
    await expect(draft.choose('mine')).rejects.toThrow('no room')
    expect(draft).toMatchObject({ text: 'mine', saveState: { kind: 'conflict', theirs: 'theirs' } })
  })
})

describe('a request that is repeated before it has ended, as by a double click', () => {
  test('replaces the text with one backup', async () => {
    const files = new MemoryFiles()
    const { draft } = await open(files)
    await Promise.all([draft.replace('earlier'), draft.replace('earlier')])
    expect(files.kept).toEqual(['stub'])
    expect((await files.read()).text).toBe('earlier')
  })

  test.each([
    ['mine', 'theirs'],
    ['theirs', 'mine'],
  ] as const)('resolves a conflict in favour of %s with one backup', async (chosen, other) => {
    const files = new MemoryFiles()
    const { draft } = await open(files)
    draft.typed('mine')
    files.write('theirs')
    await draft.refresh()
    await Promise.all([draft.choose(chosen), draft.choose(chosen)])
    expect(files.kept).toEqual([other])
    expect((await files.read()).text).toBe(chosen)
  })
})
