/** Finds functions and stubs in the text of the reader's files. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Place } from '#minikv-checks/report'
import type { Task } from '#minikv-checks/tasks/task'
import { placeOfTask } from '#minikv-checks/tasks/tasks'

/** A function that still has the line with which it was created. */
export interface Stub {
  readonly name: string
  readonly place: Place
}

/** Returns where a function or a method, such as `Channel.send`, is declared, or else the file's first line. */
export function declarationOf(folder: string, file: string, name: string): Place {
  return placeOfTask({ file, names: [name] }, codeOf(folder, file))
}

/** Returns a task's stubs. */
export function stubsOf(folder: string, { checkpoint, file }: Task): readonly Stub[] {
  return codeOf(folder, file)
    .split('\n')
    .flatMap((line, at) => {
      const [, id, name = ''] = /['"`]TODO (\S+): write (\S+) in /.exec(line) ?? []
      return id === checkpoint ? [{ name, place: { file, line: at + 1 } }] : []
    })
}

/** Returns an export of the file that differs from `name` only in case, and by a typo in one place. */
export function misspellingOf(folder: string, file: string, name: string): string | undefined {
  const declarations = codeOf(folder, file).matchAll(/^export (?:async )?(?:function\*?|const|class) (\w+)/gm)
  const variants = Array.from(name, (_, at) => `${name.slice(0, at)}.{0,3}${name.slice(at + 2)}`)
  const similar = new RegExp(`^(?:${variants.join('|')})$`, 'i')
  return Array.from(declarations, ([, each = '']) => each).find((each) => each !== name && similar.test(each))
}

/** Comments are left out. An editor may have removed the file since it was compiled. */
function codeOf(folder: string, file: string): string {
  const text = existsSync(join(folder, file)) ? readFileSync(join(folder, file), 'utf8') : ''
  return text.replace(/\/\/.*|\/\*[\s\S]*?\*\//g, (comment) => comment.replace(/.+/g, ''))
}
