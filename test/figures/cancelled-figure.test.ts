/** Tests the cancelled-request figure's simulation, captions and links. */
import { describe, expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/cancelled/caption.ts'
import { type CancelledSetup, runCancelled } from '../../.vitepress/theme/figures/cancelled/run.ts'
import { readLink, writeLink } from '../../.vitepress/theme/figures/cancelled/url-state.ts'

const OPENING: CancelledSetup = { policy: 'forget', cancelled: [] }

/** Lists, for each response, the user who read it or otherwise its fate. */
async function fates(setup: CancelledSetup): Promise<string> {
  const answers = await runCancelled(setup)
  return answers.map(({ reader, fate }) => (fate === 'read' ? reader : fate)).join(' ')
}
async function sentence(setup: CancelledSetup): Promise<string> {
  return captionOf(setup, await runCancelled(setup))
}

describe('the response to a cancelled request', () => {
  test('goes to the next request if the client forgets the cancelled one, and shifts all later responses', async () => {
    expect(await fates(OPENING)).toBe('0 1 2 3 4')
    expect(await fates({ policy: 'forget', cancelled: [0] })).toBe('1 2 3 4 unread')
    expect(await fates({ policy: 'forget', cancelled: [1, 2] })).toBe('0 3 4 unread unread')
    expect(await sentence({ policy: 'forget', cancelled: [0] })).toContain('4 people see another user’s titles')
  })

  test('is discarded if the client keeps the request in its queue', async () => {
    expect(await fates({ policy: 'discard', cancelled: [0, 3] })).toBe('discarded 1 2 discarded 4')
  })

  test('is lost if the client closes the connection, and the other requests are resent', async () => {
    expect(await fates({ policy: 'close', cancelled: [0] })).toBe('lost 1 2 3 4')
    expect(await fates({ policy: 'close', cancelled: [0, 2, 4] })).toBe('lost 1 lost 3 lost')
  })

  test('stays buffered for the next request if the last user cancels', async () => {
    expect(await fates({ policy: 'forget', cancelled: [4] })).toBe('0 1 2 3 unread')
    expect(await sentence({ policy: 'forget', cancelled: [4] })).toContain('The next request will receive it.')
  })
})

test('a link encodes the cancelled requests and the policy, and invalid links are rejected', () => {
  const setup: CancelledSetup = { policy: 'discard', cancelled: [0, 3] }
  expect(readLink(writeLink(setup))).toEqual(setup)
  for (const text of ['', 'drop-0', 'forget-9', 'forget-0-0', 'forget-x']) expect(readLink(text), text).toBeUndefined()
})
