/** Tests the mutual TLS figure: which of the two protections keeps the stranger out. */
import { expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/mutual-tls/caption.ts'
import { runStranger } from '../../.vitepress/theme/figures/mutual-tls/run.ts'
import { gateRuns } from '../harness/exhaustive.ts'

gateRuns('disk 3', 'rejected').each([
  [false, false, 'cluster theatre, directory of c: disk 3', 'is sold twice'],
  [true, false, null, 'is sold twice'],
  [true, true, null, 'The stranger is rejected: it claims to be c, but has the certificate of user ada'],
])('encryption: %s, identity check: %s', async (isEncrypted, asksNames, heard, said) => {
  const run = await runStranger({ isEncrypted, asksNames })
  expect(run.heard).toBe(heard)
  expect(captionOf(run)).toContain(said)
})

async function transcriptOf(isEncrypted: boolean, asksNames: boolean): Promise<readonly string[]> {
  const { messages } = await runStranger({ isEncrypted, asksNames })
  return messages.map(({ sender, text, verdict }) => `${sender}> ${text}${verdict ? ` (${verdict})` : ''}`)
}

const CERTIFICATES = ['stranger> certificate: user ada (signed by the CA)', 'a> certificate: node a']

test('without the identity check, the stranger is accepted and votes, with or without certificates', async () => {
  const accepted = [
    'stranger> hello: I am c (name not checked)',
    'stranger> my directory is disk 3 (accepted as c)',
    'a> hello: I am a',
    'a> my directory is disk 1',
    'a> vote for me in term 2',
    'stranger> vote granted (2 of 3 votes)',
    'a> append Ada’s order',
    'stranger> appended (2 of 3 acks)',
  ]
  expect(await transcriptOf(false, false)).toEqual(accepted)
  expect(await transcriptOf(true, false)).toEqual([...CERTIFICATES, ...accepted])
})

test('with the identity check, node a rejects the stranger’s hello and closes the connection', async () => {
  expect(await transcriptOf(true, true)).toEqual([
    ...CERTIFICATES,
    'stranger> hello: I am c (rejected: not c’s certificate)',
    'stranger> my directory is disk 3 (ignored)',
    'a> connection closed',
  ])
})
