/** Compares code regardless of how it is formatted. */
import { type Files, fingerprintOfFiles } from '../folder.ts'

/** Returns the lines that have code, without comments and without the characters that formatters disagree on. */
export function bareLines(text: string): readonly string[] {
  const lines = text
    .replace(/\/\/.*|\/\*[\s\S]*?\*\//g, '')
    .split('\n')
    .map((line) => line.replace(/^\s*\/?\*.*/, '').replace(/[\s;,'"\\(){}|]/g, ''))
  return lines.filter((line) => line !== '')
}

/** It ignores brackets too, so never use it to decide that a file needs no backup. */
export function isSameCode(left: string = '', right: string = ''): boolean {
  return bareLines(left).join('') === bareLines(right).join('')
}

/** Returns a hash of one file's bare lines, or of the whole program's. */
export function fingerprintOfCode(sources: Files, file?: string): string {
  const chosen = [...sources].filter(([name]) => file === undefined || name === file)
  return fingerprintOfFiles(new Map(chosen.map(([name, text]) => [name, bareLines(text).join('')])))
}
