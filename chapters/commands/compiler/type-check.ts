/** Type-checks a reader's files with a TypeScript compiler in its own process, and formats the errors. */

import { execFile } from 'node:child_process'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import pc from 'picocolors'
import { AwakeTimer } from '#sim/awake-time.node'
import type { TypeCheck, TypeDiagnostic } from '../exercise-runner/report.ts'
import { readText } from '../files/text-file.ts'
import { type Files, writeFiles } from '../minikv/folder.ts'
import { explainTypeError } from './explain-type-error.ts'

const TIMEOUT_MS = 60_000
const SHOWN_MAX = 8
/** An error that has no location, or is in a configuration file. The compiler then skips the type check. */
const SETUP_ERROR = /^(?:.*\.json\(\d+,\d+\): )?error TS\d+: (.*)/m
const UNRESOLVED_NAME = /error TS2307: Cannot find module '(?!\.)/

/** What to check. All paths are relative to the folder that has `tsconfig.json`. */
export interface TypeCheckOptions {
  readonly files: readonly string[]
  /** Texts to check in place of their files, by path. If they import a package or a `#` name, the files are checked. */
  readonly texts?: Files | undefined
  /** A pattern for the beginning of the paths whose errors count. */
  readonly own: string
  /** The conditions for the `imports` table. */
  readonly conditions?: readonly string[]
  /** The compiler's package. Default: the native one. */
  readonly compiler?: 'typescript-7' | 'typescript'
  readonly signal?: AbortSignal | undefined
}

/** Returns the type errors in the files, and in the reader's other files that they import. Never rejects. */
export async function typeCheck(root: string, options: TypeCheckOptions): Promise<TypeCheck> {
  // An error, with the indented lines that continue its message.
  const diagnostic = RegExp(
    String.raw`^(?:.*/)??(${options.own}.+?)\((\d+),(\d+)\): error TS\d+: (.*(?:\n +.*)*)`,
    'gm',
  )
  try {
    const output = await compile(root, options)
    // The copy of the texts is outside the project, where only relative imports resolve.
    if (options.texts && UNRESOLVED_NAME.test(output)) return await typeCheck(root, { ...options, texts: undefined })
    const [, setupError] = SETUP_ERROR.exec(output) ?? []
    if (setupError !== undefined) throw new Error(setupError)
    return { errors: [...output.matchAll(diagnostic)].map((match) => diagnosticOf(root, options, match)) }
  } catch (error) {
    return { errors: [], unavailable: (error instanceof Error ? error.message : String(error)).split('\n', 1).join('') }
  }
}

/** Returns the errors as they appear above the results, or an empty text. */
export function renderTypes({ errors, unavailable }: TypeCheck = { errors: [] }): string {
  if (unavailable !== undefined) return pc.dim(`  Types were not checked: ${unavailable}`)
  const indent = (text: string, columns: number) =>
    text.replace(/[^\P{Cc}\n]/gu, ' ').replaceAll(/^(?=.)/gm, ' '.repeat(columns))
  const lines = errors
    .slice(0, SHOWN_MAX)
    .flatMap(({ file, line, column, message, source }) => [
      pc.yellow(`  Type error at ${file}:${line}:${column}`),
      indent(message, 6),
      pc.dim(indent(source, 8)),
    ])
  const omitted = errors.length - SHOWN_MAX
  const rest = pc.dim(`  (${omitted} more type error${omitted === 1 ? '' : 's'} not shown)`)
  return [...lines, ...(omitted > 0 ? [rest] : [])].join('\n')
}

function diagnosticOf(root: string, { texts }: TypeCheckOptions, match: RegExpMatchArray): TypeDiagnostic {
  const [, file = '', line, column, message = ''] = match
  const source = (texts?.get(file) ?? readText(join(root, file))).split('\n')[Number(line) - 1] ?? ''
  return { file, line: Number(line), column: Number(column), message: explainTypeError(message), source: source.trim() }
}

/** Runs the compiler with the project's options, and returns its output. */
async function compile(root: string, options: TypeCheckOptions): Promise<string> {
  const { files, texts, conditions = [], compiler = 'typescript-7', signal } = options
  const program = join(packageFolder(root, compiler), 'bin/tsc')
  using folder = mkdtempDisposableSync(join(tmpdir(), 'types-'))
  if (texts !== undefined) writeFiles(folder.path, texts)
  const config = {
    extends: join(root, 'tsconfig.json'),
    compilerOptions: {
      customConditions: conditions,
      typeRoots: [dirname(packageFolder(root, '@types/node'))],
      ...(texts && { rootDirs: [folder.path, root] }),
    },
    files: files.map((file) => join(texts ? folder.path : root, file)),
    include: [],
  }
  writeFileSync(join(folder.path, 'tsconfig.json'), JSON.stringify(config))
  const output = await new Promise<string>((resolve, reject) => {
    const threads = compiler === 'typescript-7' ? ['--singleThreaded'] : []
    const args = [program, '--project', folder.path, '--pretty', 'false', ...threads]
    const settings = { cwd: root, signal, env: { ...process.env, NODE_OPTIONS: '' } }
    const child = execFile(process.execPath, args, settings, (error, stdout, stderr) => {
      timer.stop()
      if (error === null || stdout.includes('error TS')) resolve(stdout.replaceAll('\r\n', '\n'))
      else if (error.killed) reject(new Error(`the compiler did not finish within ${TIMEOUT_MS / 1000} s`))
      else reject(new Error(/^\w*Error: (.*)/m.exec(stderr)?.[1] ?? `the compiler exited with code ${error.code}`))
    })
    const timer = new AwakeTimer(TIMEOUT_MS, () => child.kill())
  })
  // A message may name a module by its absolute path, in quotes.
  return output.replaceAll(RegExp(`(?<=['"])${RegExp.escape(folder.path.replaceAll('\\', '/'))}/`, 'g'), '')
}

function packageFolder(root: string, name: string): string {
  try {
    return dirname(createRequire(join(root, 'package.json')).resolve(`${name}/package.json`))
  } catch (cause) {
    throw new Error(`the package ${name} is missing; npm ci installs it`, { cause })
  }
}
