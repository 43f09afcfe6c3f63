/** Finds functions and stubs in the text of the reader's files. */
import type { Place } from '#minikv-checks/report'
import type { Task } from '#minikv-checks/tasks/task'
import { placeOfTask } from '#minikv-checks/tasks/tasks'

/** A function that still has the line with which it was created. */
export interface Stub {
  readonly name: string
  readonly place: Place
}

/** Returns where a function or a method, such as `Channel.send`, is declared, or else the file's first line. */
export function declarationOf(text: string, file: string, name: string): Place {
  return placeOfTask({ file, names: [name] }, codeOf(text))
}

/** Returns a task's stubs. */
export function stubsOf(text: string, { checkpoint, file }: Task): readonly Stub[] {
  return codeOf(text)
    .split('\n')
    .flatMap((line, at) => {
      const [, id, name = ''] = /['"`]TODO (\S+): write (\S+) in /.exec(line) ?? []
      return id === checkpoint ? [{ name, place: { file, line: at + 1 } }] : []
    })
}

/** Returns an export of the file that differs from `name` only in case, and by a typo in one place. */
export function misspellingOf(text: string, name: string): string | undefined {
  const declarations = codeOf(text).matchAll(/^export (?:async )?(?:function\*?|const|class) (\w+)/gm)
  const variants = Array.from(name, (_, at) => `${name.slice(0, at)}.{0,3}${name.slice(at + 2)}`)
  const similar = new RegExp(`^(?:${variants.join('|')})$`, 'i')
  return Array.from(declarations, ([, each = '']) => each).find((each) => each !== name && similar.test(each))
}

/** Comments are left out. */
function codeOf(text: string): string {
  return text.replace(/\/\/.*|\/\*[\s\S]*?\*\//g, (comment) => comment.replace(/.+/g, ''))
}
