/**
 * Type-checks the reader's files of one exercise with the native TypeScript compiler. It runs in its own process, in
 * parallel with the checks. Its result is advice: it never changes the state of a report.
 */
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { EXACT_CONDITION, type Exercise } from '../exercises.ts'
import { findFileError } from '../preflight.ts'
import { readText } from '../text-file.ts'
import type { CheckReport, TypeCheck, TypeDiagnostic } from './report.ts'

const TIMEOUT_MS = 60_000

/** An error in a chapter's folder, with the indented lines that continue its message. */
const DIAGNOSTIC = /^(?:.*\/)?(chapters\/\d\d-.+?)\((\d+),(\d+)\): error TS\d+: (.*(?:\n +.*)*)/gm

/** An error that has no location, or is in a configuration file. The compiler then skips the type check. */
const SETUP_ERROR = /^(?:.*\.json\(\d+,\d+\): )?error TS\d+: (.*)/m

/** Type-checks the exercise while `run` is in progress, and adds the result to its report. Never rejects. */
export async function withTypeCheck(root: string, exercise: Exercise, run: Promise<CheckReport>): Promise<CheckReport> {
  if (findFileError(root, exercise) !== undefined) return run
  const [report, types] = await Promise.all([run, checkTypes(root, exercise)])
  return report.problem?.startsWith('a syntax error') ? report : { ...report, types } // it would be reported twice
}

/** Returns the type errors in the exercise's files, and in the reader's other files that they import. */
export async function checkTypes(root: string, exercise: Exercise): Promise<TypeCheck> {
  try {
    const output = await compile(root, exercise)
    const [, setupError] = SETUP_ERROR.exec(output) ?? []
    if (setupError !== undefined) throw new Error(setupError)
    return { errors: [...output.matchAll(DIAGNOSTIC)].map((match) => diagnosticOf(root, match)) }
  } catch (error) {
    return { errors: [], unavailable: (error instanceof Error ? error.message : String(error)).split('\n', 1).join('') }
  }
}

function diagnosticOf(root: string, [, file = '', line, column, message = '']: RegExpMatchArray): TypeDiagnostic {
  const source = readText(join(root, file)).split('\n')[Number(line) - 1] ?? ''
  return { file, line: Number(line), column: Number(column), message, source: source.trim() }
}

/** Runs the compiler with the book's options and the checks' import conditions, and returns its output. */
async function compile(root: string, exercise: Exercise): Promise<string> {
  const compiler = join(packageFolder(root, 'typescript-7'), 'bin/tsc')
  const config = {
    extends: join(root, 'tsconfig.json'),
    compilerOptions: {
      customConditions: [exercise.condition, EXACT_CONDITION],
      typeRoots: [dirname(packageFolder(root, '@types/node'))],
    },
    files: exercise.modules.map(({ mine }) => join(root, mine)),
    include: [],
  }
  const folder = mkdtempSync(join(tmpdir(), 'types-'))
  try {
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config))
    return await new Promise((resolve, reject) => {
      const args = [compiler, '--project', folder, '--pretty', 'false', '--singleThreaded']
      const options = { cwd: root, timeout: TIMEOUT_MS, env: { ...process.env, NODE_OPTIONS: '' } }
      execFile(process.execPath, args, options, (error, stdout, stderr) => {
        if (error === null || stdout.includes('error TS')) resolve(stdout.replaceAll('\r\n', '\n'))
        else if (error.killed) reject(new Error(`the compiler did not finish within ${TIMEOUT_MS / 1000} s`))
        else reject(new Error(/^\w*Error: (.*)/m.exec(stderr)?.[1] ?? `the compiler exited with code ${error.code}`))
      })
    })
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

function packageFolder(root: string, name: string): string {
  try {
    return dirname(createRequire(join(root, 'package.json')).resolve(`${name}/package.json`))
  } catch (cause) {
    throw new Error(`the package ${name} is missing; npm ci installs it`, { cause })
  }
}
