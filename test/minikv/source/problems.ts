/** Runs the compiler and the formatter on versions of our minikv, and maps what they find back to the marked source. */
import { spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../../../chapters/commands/files/root.ts'
import { readText } from '../../../chapters/commands/files/text-file.ts'
import { writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { CHECKPOINTS, type Step } from '../../../chapters/commands/minikv/steps.ts'
import { diffLines } from '../../../chapters/commands/minikv/versions/diff.ts'
import { isPresent, SOURCE, type SourceLine } from '../../../chapters/commands/minikv/versions/source.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const COLUMNS_MAX = 88
const COMPILER_ERROR = /^([^/\n]+)\/([\w-]+\.ts)\((\d+),\d+\): error (TS\d+): (.*(?:\n .*)*)/gm
/** The formatter joins a short union on one line. The listings keep a line for each case, as they do for long unions. */
const JOINED_UNION = /=\n {2}(\{.*\}) \| (\{.*\})$/gm

const SETTINGS = {
  'tsconfig.json': {
    extends: join(root, 'tsconfig.json'),
    compilerOptions: { typeRoots: [join(root, 'node_modules/@types')], noUnusedLocals: true },
    include: ['*/*.ts'],
  },
  'biome.json': {
    formatter: { indentStyle: 'space', lineWidth: COLUMNS_MAX },
    javascript: { formatter: { quoteStyle: 'single', semicolons: 'asNeeded' } },
  },
}

/** A file as it is after a checkpoint. */
interface Version {
  readonly id: string
  readonly file: string
  readonly lines: readonly SourceLine[]
}

interface Finding {
  readonly version: Version
  /** The line's index in the version. */
  readonly index: number
  /** Findings of one kind on one line of the source are the same problem. */
  readonly kind: string
  readonly message: string
}

/** Returns each type error, format error and long line once, with its line in the marked source. */
export function problemsOf(
  source: ReadonlyMap<string, readonly SourceLine[]>,
  checkpoints: readonly Step[],
): readonly string[] {
  const versions = checkpoints.flatMap((checkpoint) => versionsAt(source, checkpoint))
  const folder = temporaryFolder('minikv-versions')
  try {
    writeFiles(folder, new Map(Object.entries(SETTINGS).map(([name, value]) => [name, JSON.stringify(value)])))
    writeFiles(folder, new Map(versions.map((version) => [`${version.id}/${version.file}`, textOf(version)])))
    // The formatter rewrites the files, so the compiler runs first.
    return merged([...typeErrors(folder, versions), ...formatErrors(folder, versions), ...versions.flatMap(longLines)])
  } finally {
    rmSync(folder, { recursive: true })
  }
}

function versionsAt(source: ReadonlyMap<string, readonly SourceLine[]>, checkpoint: Step): readonly Version[] {
  const last = CHECKPOINTS.indexOf(checkpoint)
  return [...source].flatMap(([file, all]) => {
    const lines = all.filter((line) => isPresent(line, ({ position }) => position <= last))
    return lines.length === 0 ? [] : [{ id: checkpoint.id, file, lines }]
  })
}

function textOf({ lines }: Version): string {
  return lines.map(({ text }) => `${text}\n`).join('')
}

function run(folder: string, program: string, ...args: string[]): { isOk: boolean; output: string } {
  const command = [join(root, 'node_modules', program), ...args]
  const result = spawnSync(process.execPath, command, { cwd: folder, encoding: 'utf8', maxBuffer: 2 ** 28 })
  if (result.error !== undefined) throw result.error
  return { isOk: result.status === 0, output: result.stdout + result.stderr }
}

function typeErrors(folder: string, versions: readonly Version[]): readonly Finding[] {
  const { isOk, output } = run(folder, 'typescript-7/bin/tsc', '--pretty', 'false')
  const findings = [...output.matchAll(COMPILER_ERROR)].flatMap(([, id, file, line, kind = '', text = '']) => {
    const version = versions.find((each) => each.id === id && each.file === file)
    const message = `${kind}: ${text.replaceAll(`${folder.replaceAll('\\', '/')}/${id}`, '.')}`
    return version === undefined ? [] : [{ version, index: Number(line) - 1, kind, message }]
  })
  if (!isOk && findings.length === 0) throw new Error(`the compiler failed without naming a line:\n${output}`)
  return findings
}

function formatErrors(folder: string, versions: readonly Version[]): readonly Finding[] {
  const ids = new Set(versions.map(({ id }) => id))
  const options = ['--write', '--reporter=github', '--max-diagnostics=none']
  const { isOk, output } = run(folder, '@biomejs/biome/bin/biome', 'format', ...options, ...ids)
  const syntaxErrors = [...output.matchAll(/^::error title=parse,file=(.*?),line=(\d+),.*?::(.*)/gm)]
  if (!isOk && syntaxErrors.length === 0) throw new Error(`the formatter failed without naming a line:\n${output}`)
  return versions.flatMap((version) => {
    const path = `${version.id}/${version.file}`
    // Only a file's first syntax error is reported, because it usually causes the others.
    const [, , line, text] = syntaxErrors.find(([, file]) => file?.replaceAll('\\', '/').endsWith(path)) ?? []
    if (line !== undefined) return [{ version, index: Number(line) - 1, kind: 'syntax', message: `syntax: ${text}` }]
    return differences(version, readText(join(folder, path)).replaceAll(JOINED_UNION, '=\n  | $1\n  | $2'))
  })
}

/** Returns a finding for each run of lines that the formatter has changed. */
function differences(version: Version, formatted: string): readonly Finding[] {
  if (formatted === textOf(version)) return []
  const diff = diffLines(textOf(version), formatted)
  return diff.flatMap(({ kind, old }, start) => {
    if (kind === 'same' || (diff[start - 1]?.kind ?? 'same') !== 'same') return []
    const end = diff.findIndex((line, at) => at > start && line.kind === 'same')
    const change = diff.slice(start, end < 0 ? undefined : end)
    const shown = change.map((line) => `  ${line.kind === 'added' ? '+' : '-'} ${line.text}`)
    return [{ version, index: old, kind: 'format', message: ['the formatter would print:', ...shown].join('\n') }]
  })
}

function longLines(version: Version): readonly Finding[] {
  return version.lines.flatMap(({ text }, index) => {
    const message = `the line has ${text.length} columns; the limit is ${COLUMNS_MAX}`
    return text.length > COLUMNS_MAX ? [{ version, index, kind: 'length', message }] : []
  })
}

/** Formats each problem with the message of the first checkpoint that has it. */
function merged(findings: readonly Finding[]): readonly string[] {
  const problems = new Map<string, { place: string; message: string; ids: Set<string> }>()
  for (const { version, index, kind, message } of findings) {
    const line = version.lines[index] ?? version.lines.at(-1) // an error can be at the end of the file
    const place = `${SOURCE}/${version.file}.txt:${line?.number}`
    const problem = problems.get(`${place} ${kind}`) ?? { place, message, ids: new Set() }
    problem.ids.add(version.id)
    problems.set(`${place} ${kind}`, problem)
  }
  return [...problems.values()]
    .sort((a, b) => a.place.localeCompare(b.place, 'en', { numeric: true }))
    .map(({ place, message, ids }) => `${place} (${rangesOf(ids)}): ${message}`)
}

/** Returns a text such as `5a.4 to 5b.2, 7a.1`. */
function rangesOf(ids: ReadonlySet<string>): string {
  const has = (position: number) => ids.has(CHECKPOINTS[position]?.id ?? '')
  const parts = CHECKPOINTS.map(({ id }, position) => {
    if (!has(position)) return ''
    if (!has(position - 1)) return `, ${id}`
    return has(position + 1) ? '' : ` to ${id}`
  })
  return parts.join('').slice(', '.length)
}
