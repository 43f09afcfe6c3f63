/**
 * Importing this module ends the process on a Node that `engines` excludes. An entry point imports it first, so that no
 * other module runs there. Node still links the entry point's other imports, so they can't name a newer built-in export.
 *
 * This file is JavaScript because it runs before the TypeScript loader.
 */
import { readFileSync } from 'node:fs'

const { engines } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'))
const oldest = Number(engines?.node.replace('>=', ''))
const { node } = process.versions

if (Number.parseInt(node, 10) < oldest) {
  console.error(
    `This version of the book needs Node ${oldest} or later, but this is Node ${node}, so nothing was changed.`,
  )
  process.exit(1)
}
