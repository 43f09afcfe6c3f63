/**
 * Reads and validates the files in the `--tls` folder: the node's certificate, its private key and the trusted CAs.
 * Validating up front reports a problem with the name of the file, before the problem can make a connection fail.
 */
import { X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createSecureContext } from 'node:tls'
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import type { Trust } from '#key-value-service/process/transports.node'
import { CertificateRefused } from '#networking/certificate'
import { certificateOf } from '#networking/transport/tls.node'
import type { TlsSettings } from '#networking/transport/tls-context.node'
import { type Hello, identityOf } from '#production/identity'
import { isIdentityOf } from '#production/tls/peer-authorization'
import { selfHandshake } from '#production/tls/self-handshake.node'
import { signingCapabilityOf } from '#production/tls/svid.node'

const FILES = { ca: 'ca.pem', cert: 'node.pem', key: 'node.key' } as const

/** Reads the three files. Rejects with `CertificateRefused` if one of them cannot be read. */
export async function readFiles(folder: string): Promise<TlsSettings> {
  const [ca, cert, key] = await Promise.all(
    [FILES.ca, FILES.cert, FILES.key].map((name) => readText(join(folder, name))),
  )
  return { ca: ca ?? '', cert: cert ?? '', key: key ?? '' }
}

async function readText(path: string): Promise<string> {
  const bytes = await readFile(path).catch((error: NodeJS.ErrnoException) => {
    const reason = error.code === 'ENOENT' ? 'does not exist' : `cannot be read (${error.code})`
    throw new CertificateRefused(`${path} ${reason}; the --tls folder must contain ${Object.values(FILES).join(', ')}`)
  })
  return legacyHookDecode(bytes)
}

/** Exceptions to the rules for a node's certificate. */
export interface Exemptions {
  /**
   * Whether to accept a CA certificate as the node's own certificate. Set this only for a node that has already been
   * running with a CA certificate.
   */
  readonly allowsCaAsLeaf?: boolean
}

/**
 * Checks that the node `own` can use these files now, and returns the CAs and expiry dates that they contain. Rejects
 * with `CertificateRefused` if the node cannot use the files. `folder` is only used in messages.
 */
export async function verifyFiles(
  folder: string,
  settings: TlsSettings,
  own: Hello,
  exemptions: Exemptions = {},
): Promise<Trust> {
  const nowMs = Date.now()
  const leaf = validateLeaf(folder, settings, own, nowMs, exemptions)
  const { chain, errorCode } = await selfHandshake(settings)
  const authorities = parseCertificates(settings.ca)
  const trusts = authorities.map(nameOf)
  const issuers = chain.slice(1)
  if (errorCode !== undefined) {
    if (errorCode === 'CERT_HAS_EXPIRED' || errorCode === 'CERT_NOT_YET_VALID') {
      for (const issuer of issuers) {
        const problem = validityProblem(issuer, nowMs)
        const file = trusts.includes(nameOf(issuer)) ? 'ca' : 'cert'
        if (problem !== undefined) throw refusal(folder, file, `contains a CA certificate that ${problem}`)
      }
    }
    const [file, reason] = CHAIN_ERRORS.get(errorCode) ?? ['cert', `fails a TLS handshake against ${FILES.ca}`]
    throw refusal(folder, file, `${reason} (${errorCode})`)
  }
  const expiryOf = (certificate: X509Certificate) => certificateOf(certificate).untilMs
  const shows = chain.map(nameOf).find((name) => trusts.includes(name)) ?? nameOf(leaf)
  const caUntilMs = Math.min(...(issuers.length > 0 ? issuers : [leaf]).map(expiryOf))
  return { shows, trusts, untilMs: expiryOf(leaf), caUntilMs }
}

const UNKNOWN_CA = ['cert', `was not issued by a CA in ${FILES.ca}; have the cluster's CA issue one`] as const

/** Explanations of OpenSSL's verification errors, with the file that needs to change. */
const CHAIN_ERRORS = new Map<string, readonly [keyof typeof FILES, string]>([
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', UNKNOWN_CA],
  ['UNABLE_TO_GET_ISSUER_CERT_LOCALLY', UNKNOWN_CA],
  ['SELF_SIGNED_CERT_IN_CHAIN', UNKNOWN_CA],
  ['CERT_SIGNATURE_FAILURE', UNKNOWN_CA],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', ['cert', "is self-signed; have the cluster's CA issue one"]],
  ['UNABLE_TO_GET_ISSUER_CERT', ['ca', 'contains an intermediate CA without its root; add the root certificate']],
])

/**
 * Checks everything except the chain: the file formats, and the validity period, usage, identity and key of the node's
 * certificate. Returns that certificate, or throws `CertificateRefused`.
 */
export function validateLeaf(
  folder: string,
  settings: TlsSettings,
  own: Hello,
  nowMs: number,
  { allowsCaAsLeaf = false }: Exemptions = {},
): X509Certificate {
  const [leaf] = parseCertificates(settings.cert)
  if (parseCertificates(settings.ca).length === 0) throw refusal(folder, 'ca', NO_CERTIFICATE)
  if (leaf === undefined) throw refusal(folder, 'cert', NO_CERTIFICATE)
  const problem =
    validityProblem(leaf, nowMs) ?? usageProblem(leaf, allowsCaAsLeaf) ?? identityProblem(leaf, own, nowMs)
  if (problem !== undefined) throw refusal(folder, 'cert', problem)
  const mismatch = keyProblem(settings)
  if (mismatch !== undefined) throw refusal(folder, ...mismatch)
  return leaf
}

const NO_CERTIFICATE = 'contains no PEM certificate (-----BEGIN CERTIFICATE-----)'

function refusal(folder: string, file: keyof typeof FILES, reason: string): CertificateRefused {
  return new CertificateRefused(`${join(folder, FILES[file])} ${reason}`)
}

function validityProblem(certificate: X509Certificate, nowMs: number): string | undefined {
  const { fromMs, untilMs } = certificateOf(certificate)
  if (nowMs > untilMs) return `expired at ${formatTime(untilMs)}; renew it`
  return nowMs < fromMs ? `is not valid until ${formatTime(fromMs)}; check this machine's clock` : undefined
}

/** serverAuth and clientAuth (RFC 5280, section 4.2.1.12). A certificate without extended key usages allows both. */
const PURPOSES = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2']

function usageProblem(leaf: X509Certificate, allowsCaAsLeaf: boolean): string | undefined {
  const capability = allowsCaAsLeaf ? undefined : signingCapabilityOf(leaf.raw)
  if (capability !== undefined) return `is a CA certificate (${capability}); a node needs a leaf certificate`
  if (PURPOSES.every((purpose) => leaf.keyUsage?.includes(purpose) ?? true)) return undefined
  return 'must allow both serverAuth and clientAuth, because a node accepts and opens connections'
}

function identityProblem(leaf: X509Certificate, own: Hello, nowMs: number): string | undefined {
  const identity = identityOf(certificateOf(leaf), nowMs)
  const expected = `spiffe://${own.cluster.toLowerCase()}/node/${own.from}`
  if (identity === undefined) return `must have exactly one URI name, ${expected}`
  if (isIdentityOf(identity, own)) return undefined
  return `was issued to spiffe://${identity.cluster}/${identity.kind}/${identity.name}, but this node is ${expected}`
}

function keyProblem(settings: TlsSettings): [keyof typeof FILES, string] | undefined {
  try {
    createSecureContext(settings)
    return undefined
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : ''
    if (code === 'ERR_OSSL_X509_KEY_VALUES_MISMATCH')
      return ['key', `does not match ${FILES.cert}; copy both files from the same source`]
    if (/ENCRYPTED/.test(settings.key)) return ['key', 'is encrypted with a passphrase; store it unencrypted']
    if (/TOO_SMALL|TOO_WEAK/.test(code)) return ['cert', `uses a key or signature that is too weak for TLS (${code})`]
    return ['key', `contains no PEM private key for ${FILES.cert} (${code})`]
  }
}

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g

/** Returns the certificates in a PEM file, or an empty list if any of them is malformed. */
export function parseCertificates(text: string): readonly X509Certificate[] {
  try {
    return Array.from(text.matchAll(PEM), ([part]) => new X509Certificate(part))
  } catch {
    return []
  }
}

/** The short fingerprint by which nodes report a CA. */
export function nameOf({ fingerprint256 }: X509Certificate): string {
  return fingerprint256.replaceAll(':', '').slice(0, 16).toLowerCase()
}

/** Formats a certificate's date, which has a resolution of one second. */
export function formatTime(ms: number): string {
  return new Date(ms).toISOString().replace('.000', '')
}
