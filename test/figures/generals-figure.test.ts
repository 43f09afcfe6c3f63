/** Tests the two generals figure: whatever the number of messages, losing the last one lets a general attack alone. */
import { expect, test } from 'vitest'
import { captionOf, loneAttacker } from '../../.vitepress/theme/figures/two-generals/caption.ts'
import { type GeneralsSetup, runGenerals } from '../../.vitepress/theme/figures/two-generals/run.ts'

const OPENING: GeneralsSetup = { protocol: 'acknowledge', messages: 4, captured: [] }

test.each([1, 2, 3, 4, 5, 6])('with %i messages, the sender of a lost last one attacks alone', async (messages) => {
  const [first, second] = await runGenerals({ ...OPENING, messages, captured: [messages] })
  const sender = messages % 2 === 1 ? 'A' : 'B'
  expect(first.decisions).toMatchObject({ A: { attacks: true }, B: { attacks: true } })
  expect(loneAttacker(second)).toBe(sender)
  expect(second.decisions[sender]).toEqual(first.decisions[sender])
})

test.each([1, 2, 3])('neither general attacks if message %i of four is lost', async (lost) => {
  const [, { sent, decisions }] = await runGenerals({ ...OPENING, captured: [lost] })
  expect(sent).toHaveLength(lost)
  expect(decisions).toMatchObject({ A: { attacks: false }, B: { attacks: false } })
})

test.each([
  [[1], 'Both attack, because one order got through'],
  [[2, 4], 'B receives the order 3 times'],
  [[1, 3, 5], 'A attacks alone'],
])('if A repeats the order and the messages %j are lost: %s', async (captured, caption) => {
  const setup: GeneralsSetup = { protocol: 'repeat', messages: 6, captured }
  expect(captionOf(setup, await runGenerals(setup))).toContain(caption)
})
