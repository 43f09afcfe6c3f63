/** `npm run kv user operator FOLDER` creates the operator's token, and the file with its digest that the nodes read. */

import { existsSync } from 'node:fs'
import { mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import { UsageError } from '#key-value-service/address'
import { commandHint } from '#key-value-service/config/command-hint.node'
import { errorMessage } from '#message-passing/error-message'
import { report } from '#operations/cli/report.node'
import { OPERATOR_FILE } from '#operations/deployment/hosts'
import { replaceFiles } from '#operations/deployment/replace-files.node'
import { digestOf, newToken } from '#production/auth/token.node'

/**
 * Creates the token file and its digest file. Never replaces an existing file. If an interrupted run left only the
 * token file, this function adds the digest file for that token.
 */
export async function createOperatorToken(folder: string): Promise<void> {
  const [tokenFile, digestFile] = [join(folder, 'token'), join(folder, OPERATOR_FILE)]
  if (existsSync(digestFile))
    throw new UsageError(`${digestFile} already exists, and nothing was changed. Choose another folder for a new token`)
  const hasToken = existsSync(tokenFile)
  try {
    const token = hasToken ? await readToken(tokenFile) : newToken()
    await mkdir(folder, { recursive: true, mode: 0o700 })
    await replaceFiles([
      // The token has no line ending, so that `sha256sum token` prints the digest.
      ...(hasToken ? [] : [{ path: tokenFile, content: token, isSecret: true }]),
      { path: digestFile, content: `${digestOf(token)}\n` },
    ])
  } catch (error) {
    throw new UsageError(`cannot create a token in ${folder}: ${errorMessage(error)}`)
  }
  if (hasToken) console.log(`${tokenFile} already existed and was kept. ${digestFile} now contains its SHA-256.`)
  report(
    { tokenFile, digestFile },
    `${commandHint('', `--operator ${digestFile}`)} starts a cluster that requires authentication,
and ${commandHint('user add ada', `--read order: --as ${folder}`)} adds a user.`,
  )
}

async function readToken(file: string): Promise<string> {
  const token = legacyHookDecode(await readFile(file)).trim()
  if (/^[\x21-\x7e]+$/.test(token)) return token
  throw new Error(
    `${file} exists, but is not a valid token (printable ASCII characters, no spaces). Delete it to get a new token`,
  )
}
