/** Checks certificate files as node a of the cluster blue does at startup. */
import { expect } from 'vitest'
import { exitStatusOf } from '#key-value-service/process/exit-codes'
import type { TlsSettings } from '#networking/transport/tls-context.node'
import { verifyFiles } from '#production/tls/certificate-files.node'

export const OWN = { cluster: 'blue', from: 'a' }
export const NODE = { cluster: 'blue', kind: 'node', name: 'a' } as const

/** The line with which a node exits if it is started with these files. */
export async function rejectionOf(settings: TlsSettings, own = OWN): Promise<string | undefined> {
  try {
    await verifyFiles('/tls', settings, own)
    return undefined
  } catch (error) {
    const { exitCode, line } = exitStatusOf(error, '')
    expect(exitCode, line).toBe(7)
    return line
  }
}
