/** Every line that a step of minikv adds is on that stage's page, and so is every line of the finished program. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readStepChange } from '../../.vitepress/markdown/minikv.ts'
import { pageOf } from '../../chapters/commands/minikv/find-step.ts'
import { programAfter, programBefore } from '../../chapters/commands/minikv/program.ts'
import { STEPS } from '../../chapters/commands/minikv/steps.ts'
import { readText } from '../../chapters/commands/text-file.ts'
import { fenceLines } from '../lint/markdown.ts'

const root = join(import.meta.dirname, '../..')

test.each(STEPS)('the page of step $id shows every line that the step adds or removes', (step) => {
  const page = join(root, `docs/${pageOf(step)}.md`)
  const fences = fenceLines(existsSync(page) ? readText(page) : '').map(({ text }) => text.split(/\s+/))
  const changesIn = (words: readonly string[]) =>
    readStepChange(root, words)
      .hunks.flat()
      .filter(({ kind, text }) => kind !== 'same' && text !== '')
      .map((line) => `${words[1]}:${line.new + 1} ${line.kind} ${line.text}`)
  const own = fences.filter(([, kind, id]) => kind === 'minikv' && id === step.id)
  const shown = new Set(own.flatMap((words) => changesIn(words.slice(2))))
  const before = programBefore(root, step.id)
  const changed = [...programAfter(root, step.id)].filter(([file, text]) => before.get(file) !== text)
  expect(changed.flatMap(([file]) => changesIn([step.id, file])).filter((line) => !shown.has(line))).toEqual([])
})
