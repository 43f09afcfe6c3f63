/**
 * A node's credentials for etcd, from the folder that `--etcd-as` names. `ca.pem` is the CA of etcd's servers. `user.pem` and
 * `user.key` are an optional client certificate, and `login` is an optional name and password, as in `ada:secret`.
 *
 * The files are read again for each new connection and each login, so an operator can replace them while the node runs.
 *
 * systemd credentials and Kubernetes Secrets have no subfolders. If the folder `etcd` does not exist, the files are therefore read
 * as `etcd_ca.pem` and so on, which is how systemd names the files of a folder.
 */
import { X509Certificate } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { createSecureContext } from 'node:tls'
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import { UsageError } from '#key-value-service/address'
import { errorMessage } from '#message-passing/error-message'
import type { EtcdClientOptions } from '#production/etcd/client.node'
import { EtcdTls, type TlsFiles } from '#production/etcd/tls.node'
import type { Login } from '#production/etcd/token-cache'

/**
 * Loads the etcd credentials from a folder. If a file is missing or invalid, throws a `UsageError` that names the file.
 * Files that become invalid later are reported to `log`.
 */
export function loadEtcdCredentials(
  folder: string | undefined,
  log: (line: string) => void = () => {},
): Pick<EtcdClientOptions, 'encryption' | 'login'> {
  if (folder === undefined) return {}
  const login = keepingLastValid(() => readLogin(folder), log)
  return { login, encryption: new EtcdTls(keepingLastValid(() => readTlsFiles(folder), log)) }
}

/**
 * Returns the text of each credential file that exists, by file name. Throws a `UsageError` if a node could not start
 * with these files.
 */
export function readCredentialFiles(folder: string): Readonly<Record<string, string>> {
  const [login, { ca, cert, key }] = [readLogin(folder), readTlsFiles(folder)]
  return {
    ...(ca && { 'ca.pem': ca }),
    ...(cert && key && { 'user.pem': cert, 'user.key': key }),
    ...(login && { login: `${login.name}:${login.password}\n` }),
  }
}

/**
 * Calls `read` now, and returns a function that calls `read` again on each use. If a later `read` throws, for example
 * while files are being replaced, the returned function falls back to the last valid result.
 */
function keepingLastValid<T>(read: () => T, log: (line: string) => void): () => T {
  let valid = read()
  let reported: string | undefined
  return () => {
    try {
      valid = read()
      reported = undefined
    } catch (error) {
      const message = errorMessage(error)
      if (message !== reported) log(`${message}; the previous credentials for etcd stay in use`)
      reported = message
    }
    return valid
  }
}

function readTlsFiles(folder: string): TlsFiles {
  const [ca, cert, key] = ['ca.pem', 'user.pem', 'user.key'].map((name) => readOptionalFile(folder, name))
  if (ca === undefined)
    throw new UsageError(`--etcd-as ${folder} has no ca.pem; copy the CA certificate of etcd's servers there`)
  if ((cert === undefined) !== (key === undefined))
    throw new UsageError(`--etcd-as ${folder} needs both user.pem and user.key, or neither`)
  const check = (names: string, parse: () => unknown) => {
    try {
      parse()
    } catch (error) {
      throw new UsageError(
        `--etcd-as ${folder} has a certificate or key that can't be read (${names}): ${errorMessage(error)}`,
      )
    }
  }
  check('ca.pem', () => new X509Certificate(ca))
  if (cert === undefined) return { ca }
  check('user.pem', () => new X509Certificate(cert))
  check('user.key', () => createSecureContext({ cert, key: key || '\n' })) // Node would ignore an empty key
  return { ca, cert, key }
}

/** Reads the name and password from the `login` file, if there is one. Errors never contain the password. */
function readLogin(folder: string): Login | undefined {
  const text = readOptionalFile(folder, 'login')
  if (text === undefined) return undefined
  const [, name, password] = /^([^:\r\n]+):([^\r\n]+)\s*$/.exec(text) ?? []
  if (name !== undefined && password !== undefined) return { name, password }
  throw new UsageError(`${pathOf(folder, 'login')} must have one line like ada:secret`)
}

function pathOf(folder: string, name: string): string {
  return existsSync(folder) ? join(folder, name) : `${resolve(folder)}_${name}`
}

function readOptionalFile(folder: string, name: string): string | undefined {
  const path = pathOf(folder, name)
  try {
    return legacyHookDecode(readFileSync(path))
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined
    throw new UsageError(`${path} can't be read: ${errorMessage(error)}`)
  }
}
