/** The fence ` ```diff fix #raft/yard.node ` shows an incident's solution as a diff from its faulty service. */
import { existsSync } from 'node:fs'
import { join, posix } from 'node:path'
import { readText } from '../../chapters/commands/files/text-file.ts'
import { type DiffLine, diffLines, hunksOf } from '../../chapters/commands/minikv/versions/diff.ts'
import { faultyFileOf } from '../../chapters/commands/reader-files/faulty.ts'
import { fileWithoutExerciseTags } from './comments.ts'
import { ROW_LETTERS } from './minikv.ts'
import type { Quoted } from './quoted.ts'

/** Returns the lines of both versions. `file` is the solution's path. Throws if it has no faulty service beside it. */
export function readFix(root: string, file: string): readonly DiffLine[] {
  const faulty = faultyFileOf(file)
  if (!existsSync(join(root, faulty))) throw new Error(`${file} is not an incident's solution: there is no ${faulty}`)
  return diffLines(readText(join(root, faulty)), fileWithoutExerciseTags(readText(join(root, file))))
}

/**
 * Returns the content of the fence. Interleaved lines would get the wrong colours, as when both end a template literal.
 * So the highlighter receives one whole version after the other, and `selectedRows` keeps the rows that `info` lists.
 */
export function quoteFix(root: string, file: string): Quoted {
  const lines = readFix(root, file)
  const before = lines.filter(({ kind }) => kind !== 'added')
  const after = lines.filter(({ kind }) => kind !== 'removed')
  const shown = new Set([...hunksOf(lines).flat(), ...changedInnerFunctions(lines).flat()])
  const rows: string[] = []
  let previous: number | undefined
  for (const [index, line] of lines.entries()) {
    if (!shown.has(line)) continue
    const skipped = lines.slice((previous ?? index) + 1, index)
    if (skipped.some(({ text }) => text !== '')) rows.push('g')
    else rows.push(...skipped.map((blank) => `${ROW_LETTERS.same}${blank.old}`))
    rows.push(ROW_LETTERS[line.kind] + (line.kind === 'added' ? before.length + line.new : line.old))
    previous = index
  }
  return {
    file,
    text: [...before, ...after].map(({ text }) => text).join('\n'),
    kind: 'step',
    caption: `<code>${posix.basename(file)}</code> · changes from the faulty service`,
    info: `ts rows=${rows.join('_')}`,
  }
}

/** A service is one long function with short ones inside. Returns those that have a change, found by their indentation. */
function changedInnerFunctions(lines: readonly DiffLine[]): readonly (readonly DiffLine[])[] {
  return lines
    .flatMap(({ text }, start) => {
      if (!/^ {2}(?:async )?function /.test(text)) return []
      const end = lines.findIndex((line, index) => index > start && line.text === '  }')
      return [lines.slice(start, end + 1)]
    })
    .filter((body) => body.some(({ kind }) => kind !== 'same'))
}
