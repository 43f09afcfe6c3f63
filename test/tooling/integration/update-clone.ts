/** A small book in a git repository, for the tests of `npm run update`. */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { fingerprint } from '../../../chapters/commands/reader-files/fingerprint.ts'
import { updateToCommit } from '../../../chapters/update/take.ts'

export const manifest = JSON.stringify({
  imports: { '#a/one': { 'mine-1.1': './chapters/01-message-passing/one.ts', default: './solutions/one.ts' } },
})
export const one = 'chapters/01-message-passing/one.ts'
export const two = 'chapters/01-message-passing/two.ts'

/** Returns a stub with two parts, `a` and `b`, and one provided line. */
export function stub(sentences: readonly string[], given = 'const step = 1'): string {
  const functions = sentences.map((what, index) => {
    const name = 'ab'[index]
    const body = `  throw unimplemented('1.1${name}', '${what}')`
    return `/** @exercise 1.1${name} ${what} */\nexport function ${name}(): number {\n${body}\n}\n`
  })
  const text = `// Stub 00000000: untouched.\n\n${given}\n\n${functions.join('\n')}`
  return text.replace('00000000', fingerprint(text))
}

export const written = (text: string, part: string, body = 'return step') =>
  text.replace(new RegExp(`throw unimplemented\\('1\\.1${part}'.*`), body)

/** A git repository in a temporary folder. */
export class Clone {
  readonly root = mkdtempSync(join(tmpdir(), 'quorum-clone-'))

  /** Commits the versions `older` and `newer`, and checks out the older one. */
  begin(older: Readonly<Record<string, string>>, newer: Readonly<Record<string, string>>): void {
    this.git('init', '--quiet', '--template=', '--initial-branch=main')
    for (const [setting, value] of Object.entries({ name: 'reader', email: 'reader@example.org' })) {
      this.git('config', `user.${setting}`, value)
    }
    this.git('config', 'core.autocrlf', 'false')
    for (const [name, files] of Object.entries({ older, newer })) {
      this.git('rm', '-r', '--quiet', '--ignore-unmatch', '.')
      for (const [file, text] of Object.entries({
        'package.json': manifest,
        '.gitignore': '*.mine-backup*\n',
        ...files,
      })) {
        this.write(file, text)
      }
      this.commit(name)
      this.git('tag', name)
    }
    this.git('reset', '--quiet', '--hard', 'older')
  }

  copy(): Clone {
    const copy = new Clone()
    cpSync(this.root, copy.root, { recursive: true })
    return copy
  }

  git(...args: readonly string[]): string {
    return execFileSync('git', args, { cwd: this.root, encoding: 'utf8', stdio: 'pipe' }).trim()
  }

  remove(): void {
    rmSync(this.root, { recursive: true, force: true })
  }

  commit(message: string): void {
    this.git('add', '--all')
    this.git('commit', '--quiet', '--message', message)
  }

  read(file: string): string {
    return readFileSync(join(this.root, file), 'utf8')
  }

  write(file: string, text: string | Uint8Array): void {
    mkdirSync(dirname(join(this.root, file)), { recursive: true })
    writeFileSync(join(this.root, file), text)
  }

  /** Updates to the newer version, and returns the output. */
  update(): string {
    return stripVTControlCharacters(updateToCommit(this.root, this.git('rev-parse', 'newer')))
  }

  /** The uncommitted changes, including ignored files. */
  get state(): readonly string[] {
    const lines = this.git('status', '--porcelain', '--ignored', '--untracked-files=all').split('\n')
    return lines.map((line) => line.trim())
  }
}
