/**
 * Plays a demo's scenes and minikv's, in the order that suits the reader. minikv's modules are imported only when they
 * are needed, so that they neither delay the first line nor count as calls of the reader's code.
 */
import { RAFT_CHAPTER } from '#minikv-checks/demo/scene-job'
import type { DemoContext } from '../../demo-context.ts'
import { COLUMNS } from '../../demo-scenes.ts'
import type { Chapter, Exercise } from '../contents/exercises.ts'
import type { Reach } from '../minikv/demo/reached.ts'
import { type DemoModule, play } from '../play.ts'
import type { Progress } from '../progress/progress.ts'
import { describeModuleSources, withMine } from '../reader-files/mine.ts'
import { forShell } from '../terminal/for-shell.ts'
import { wrap } from '../terminal/wrap.ts'
import { callCounts, describeCalls } from './call-counts.ts'
import type { OwnWork } from './own-work.ts'

const NOT_COUNTED = 'Calls of your code are not counted, because the nodes ran in other processes.'
const RAFT_VARIATIONS = `
Try next:
  npm run chapter 5 mine -- --seed 7
      other timeouts
  npm run chapter 5 mine -- --loss 20
      one packet in five is lost
  npm run chapter 5 mine -- --servers 3
      the smallest cluster`

interface CheckedWork extends OwnWork {
  readonly progress: Progress
  /** The exercises whose modules this process takes from the reader. */
  readonly exercises: readonly Exercise[]
}

/** One run of `npm run chapter N`. */
export interface Performance extends Pick<DemoContext, 'seed' | 'options'> {
  readonly root: string
  readonly book: readonly Chapter[]
  readonly chapter: Chapter
  readonly demo: DemoModule
  /** Whether the command line has `--seed` or one of the demo's flags. */
  readonly hasFlags: boolean
  /** Whether the reader has run a demo's file, which they may have edited. */
  readonly isFile: boolean
  /** Set by the word `mine`. */
  readonly own: CheckedWork | undefined
}

/** Returns the exit code. A wrong minikv doesn't fail the demo. */
export async function perform(performance: Performance): Promise<number> {
  const { book, chapter, own } = performance
  if (own?.isOnRoute) return performOnRoute(performance, own)
  if (own !== undefined) print(describeModuleSources(book, chapter, own.exercises, own.progress))
  return playDemo(performance, { endsWithMinikv: true })
}

/** Leads with the reader's minikv, and then plays only the scenes that call their lessons. If they have neither, plays ours. */
async function performOnRoute(performance: Performance, own: CheckedWork): Promise<number> {
  const { chapter, hasFlags, isFile } = performance
  const { minikv, exercises, progress } = own
  const isRaft = chapter.number === RAFT_CHAPTER
  if (minikv !== undefined && (await playMinikv(performance, minikv))) print(RAFT_VARIATIONS)
  const playsAll = isFile || (hasFlags && !isRaft) // only Raft's flags apply to minikv
  const lessons = playsAll || exercises.length === 0 ? undefined : exercises.map(({ number }) => number)
  const playsDemo = playsAll || minikv === undefined || exercises.length > 0

  const { describeAbsentMinikv, describeLessons } = await import('./own-work.ts')
  const notes = [
    ...(minikv === undefined ? describeAbsentMinikv(chapter) : []),
    ...describeLessons(own, chapter, progress),
    ...(playsDemo && exercises.length === 0 ? ['The following scenes run on our code.'] : []),
    ...(playsDemo || isRaft ? [] : [`The other scenes run on our code: npm run chapter ${chapter.number}`]),
  ]
  if (notes.length > 0) print(`${minikv === undefined ? '' : '\n'}${wrap(notes.join('\n'), COLUMNS)}`)
  return playsDemo ? playDemo(performance, { lessons, endsWithMinikv: minikv === undefined }) : 0
}

async function playDemo(
  performance: Performance,
  { lessons, endsWithMinikv }: Pick<DemoContext, 'lessons'> & { readonly endsWithMinikv: boolean },
): Promise<number> {
  const { root, book, demo, seed, options, own } = performance
  const variations: string[] = []
  const rewrite = own === undefined ? (text: string) => text : withMine
  const printVariation = (text: string) => void variations.push(rewrite(text))
  const code = await play(root, book, demo, { seed, options, lessons, rewrite, printVariation })
  if (code !== 0) return code

  const counts = callCounts()
  if (endsWithMinikv) await playMinikv(performance, own?.minikv, '\n')
  if (counts !== undefined)
    print(`\n${options.engine === 'processes' ? NOT_COUNTED : describeCalls(root, own?.exercises ?? [], counts)}`)
  if (variations.length > 0) print(variations.join('\n'))
  return 0
}

/** Returns whether the reader's minikv has got through Raft's scenes. `gap` precedes the output, if there is any. */
async function playMinikv(performance: Performance, minikv: Reach | undefined, gap = ''): Promise<boolean> {
  const { root, chapter, seed, options, own } = performance
  if (minikv !== undefined && chapter.number === RAFT_CHAPTER) {
    const { raftDemo } = await import('../minikv/demo/raft-demo.ts')
    process.stdout.write(gap)
    return raftDemo(root, minikv, { seed, options, print })
  }
  const { stageDemo } = await import('../minikv/demo/stage-demo.ts')
  const stage = await stageDemo(root, chapter.number, own !== undefined)
  if (stage !== undefined) print(gap + stage)
  return false
}

function print(text: string): void {
  console.log(forShell(text))
}
