/** What all demos have in common. Each chapter's own test compares its demo's output with the golden files. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { VirtualClock } from '#message-passing/virtual-clock'
import { sceneOf } from '../../.vitepress/markdown/demos.ts'
import { readFence } from '../../.vitepress/markdown/fences.ts'
import { readBook } from '../../chapters/commands/contents/exercises.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { readText } from '../../chapters/commands/files/text-file.ts'
import { untilOver } from '../../chapters/commands/play.ts'
import { withMine } from '../../chapters/commands/reader-files/mine.ts'
import { editedScene } from '../harness/edited-demo.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { outputOf } from '../harness/program.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

describe.each(readBook(root))('the demo of chapter $number', ({ number, folder }) => {
  const golden = (name: string) => readText(join(root, 'test', folder, 'golden', name))
  const file = `chapters/${folder}/demo.ts`

  test('names its source file, which can be run directly', () => {
    expect(golden('demo.txt')).toContain(file)
    expect(readText(join(root, file))).toContain(`\nrunIfMain(${number}, import.meta.url)\n`)
  })

  test('suggests each command on a line of its own, which can be pasted', () => {
    const commands = golden('demo.txt').match(/^ +npm run .*/gm) ?? []
    expect(commands).not.toEqual([])
    expect(commands.filter((line) => /\S {2}/.test(line))).toEqual([])
  })

  test('fits 80 columns, also with mine and after its edit', () => {
    const lines = (golden('demo.txt') + golden('demo-edited.txt')).split('\n').map(withMine)
    expect(lines.filter((line) => line.length > 80)).toEqual([])
  })
})

test('a scene is quoted by words that are in only its heading', () => {
  const output = '\n1. A call\n---------\nlegend\n\n  a pool\n\n2. A pool\n---------\n  two\n\nTry next: more\n'
  expect(sceneOf(output, 'call')).toBe('1. A call\n---------\nlegend\n\n  a pool')
  expect(sceneOf(output, 'pool')).toBe('2. A pool\n---------\n  two')
  for (const words of ['A', 'legend']) expect(() => sceneOf(output, words)).toThrow('1. A call; 2. A pool')
})

test('a page gives the line number of the edit, and still opens after the reader has made it', () => {
  const book = temporaryFolder('edit')
  onTestFinished(() => rmSync(book, { recursive: true }))
  mkdirSync(join(book, 'chapters/04-actors'), { recursive: true })
  const placeIn = (source: string) => {
    writeFileSync(join(book, 'chapters/04-actors/demo.ts'), source)
    return readFence(book, 'diff demo-edit 04-actors')?.info
  }
  expect(placeIn('{\r\n  waiting.unshift(...left)\r\n}')).toContain('Delete+line+2')
  expect(placeIn('{\n}')).toContain('Delete+this+line')
})

gateRuns('05-raft', 'isSilent', '08-observability', '12-eventual').each([
  ['03-networking', 'done += 1', '', 'commands each'],
  ['05-raft', 'show.repair()', '', 'partition heals'],
  ['06-resilience', 'const CALLS_MAX = 20', 'const CALLS_MAX = 0', 'clients call'],
  [
    '06-resilience',
    'return sleep(clock, isSilent ? 60_000 : 10, signal)',
    'return sleep(clock, 999, signal)',
    'breaker',
  ],
  ['07-key-value-service', 'show.world.crash(first)', 'for (const id of NODES) show.world.crash(id)', 'crashes'],
  ['08-observability', "world.crash('c')", "world.crash('b'); world.crash('c')", 'Where a put'],
  ['12-eventual-consistency', "await nodes.replace('c')", '', 'killed'],
])('in %s, a scene that is impossible without `%s` ends with a message', async (folder, line, instead, scene) => {
  expect(await editedScene(folder, { line, replacement: [instead], scene })).toContain("The scene can't finish")
})

test('a scene that waits in an endless loop of its own ends with a message', async () => {
  const clock = new VirtualClock()
  const poll = async () => {
    for (;;) await sleep(clock, 10_000)
  }
  const output = await outputOf(({ clock: real, print }) =>
    untilOver(clock, poll(), () => 0, real).catch((error: Error) => print(error.message)),
  )
  expect(output).toBe("The scene can't finish: it has printed nothing for 90 seconds.\n")
})
