/** Tests the reused-flag figure: how the old and the new program interpret the same order. */
import { expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/reused-flag/caption.ts'
import { type FlagNumber, Servers } from '../../.vitepress/theme/figures/reused-flag/servers.ts'

/** Switches the servers in `exchanged` to the other program, sends each server an order, and runs for a second. */
function after(flagNumber: FlagNumber, exchanged: readonly number[] = []) {
  const servers = new Servers(flagNumber)
  for (const at of exchanged) servers.exchange(at)
  servers.send()
  servers.pass(1_000)
  return { servers, bought: servers.picture.servers.map(({ bought }) => bought) }
}

const ASKED = [100, 100, 100, 100, 100, 100, 100, 100]

test('a server with the old program keeps buying if the flag reuses a field that it knows', () => {
  const { servers, bought } = after(3)
  expect(bought).toEqual([100, 100, 100, 100, 100, 100, 100, 5_100])
  servers.pass(5_000)
  expect(captionOf(servers.picture)).toBe(
    'Server 8 reads field 3 as an instruction to keep buying, and does. 6 seconds of this cost Knight 1.0 million dollars.',
  )
  servers.exchange(7)
  servers.pass(1_000)
  expect(captionOf(servers.picture)).toBe('The buying has stopped. 30,000 shares were bought without an order.')
})

test('servers that are rolled back to the old program keep buying too', () => {
  const { servers, bought } = after(3, [0, 1, 2])
  expect(bought.filter((shares) => shares > 100)).toHaveLength(4)
  expect(captionOf(servers.picture)).toContain('4 servers read field 3')
})

test('the old program skips an unused field, so each server buys only what was ordered', () => {
  const { servers, bought } = after(4, [0])
  expect(bought).toEqual(ASKED)
  expect(servers.picture.servers.map(({ flag }) => flag)).toEqual([null, ...Array(6).fill('retail'), null])
  expect(captionOf(servers.picture)).toBe(
    'Servers 1 and 8 don’t know field 4, and skip it. Every server has bought what was ordered.',
  )
})

test('reusing the field is harmless if all servers have the new program', () => {
  expect(after(3, [7]).bought).toEqual(ASKED)
})
