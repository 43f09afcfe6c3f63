/** Browser tests for chapter 10's figures, by mouse and by keyboard. */
import { expect, test } from 'vitest'
import { builtFigures } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'
import { pressFirst } from './press-first.ts'

const book = inBrowser(builtFigures)

async function openFigure(name: 'stranger' | 'rollout', on = 'production') {
  const { page } = await book.open()
  await page.goto(`${book.site.address}/${on}.html`)
  const figure = page.locator(`.figure.${name}`)
  await figure.scrollIntoViewIfNeeded()
  const caption = () => figure.locator('.figure-sentence').textContent()
  return { page, figure, caption }
}

test('encryption alone lets the stranger vote, and the identity check keeps it out', async () => {
  const { page, figure, caption } = await openFigure('stranger')
  const [encrypt, names] = ['encrypt', 'check the peer'].map((name) => figure.getByRole('checkbox', { name }))
  const heard = () => figure.locator('.stranger-heard').textContent()
  expect(await heard()).toContain('cluster theatre')
  await expect
    .poll(async () => {
      await encrypt?.setChecked(true) // has no effect before hydration
      return heard()
    })
    .toContain('nothing')
  const finish = async () => {
    const timeline = figure.getByRole('slider', { name: 'Time' })
    await timeline.fill((await timeline.getAttribute('max')) ?? '')
    return caption()
  }
  expect(await finish()).toContain('seat 7 is sold twice')
  await names?.click()
  await expect.poll(finish).toContain('The stranger is rejected')

  await figure.focus()
  await page.keyboard.press('e')
  await expect.poll(finish).toContain('seat 7 is sold twice')
  expect(await names?.isChecked(), 'disabling encryption disables the identity check').toBe(false)
  await page.keyboard.press('n')
  await expect.poll(finish).toContain('The stranger is rejected')
  expect(await encrypt?.isChecked(), 'the identity check enables encryption').toBe(true)
})

test('the stranger’s handshake plays message by message, and its hello is rejected when it arrives', {
  tags: 'exhaustive',
}, async () => {
  const { page, figure, caption } = await openFigure('stranger')
  await pressFirst(figure, 'Step back')
  await figure.focus()
  await page.keyboard.press('n')
  await expect.poll(caption).toContain('The stranger presents the certificate')
  await figure.getByRole('slider', { name: 'Time' }).fill('4600')
  expect(await caption()).toBe('The stranger claims to be node c.')
  expect(await figure.locator('.stranger-message:visible').count()).toBe(3)
  expect(await figure.locator('.traffic-token').getAttribute('style')).toMatch(/--at: ?0\.5;/)
  expect(await figure.locator('.is-rejected').count()).toBe(0)
  await figure.getByRole('button', { name: 'Step forward' }).click()
  await figure.getByRole('listitem').filter({ hasText: 'hello: I am c' }).locator('.is-rejected').waitFor()
})

test('requests are drawn failing in a rollout without health checks', { tags: 'exhaustive' }, async () => {
  const { figure, caption } = await openFigure('rollout')
  await pressFirst(figure, 'Deploy release 2')
  await figure.getByRole('checkbox', { name: 'check health' }).click()
  await figure.locator('.traffic-tokens .is-failed').first().waitFor()
  await expect.poll(caption).toMatch(/\d+ requests have failed/)
})

test('a good release reaches all nodes, and a faulty one halts the rollout', { tags: 'exhaustive' }, async () => {
  const { page, figure, caption } = await openFigure('rollout')
  await expect
    .poll(async () => {
      await figure.getByRole('button', { name: 'Start over' }).click() // has no effect before hydration
      await figure.getByRole('button', { name: 'Deploy release 2' }).click()
      return caption()
    })
    .toContain('Release 2 is rolling out')
  await expect.poll(caption, { timeout: 60_000 }).toContain('All nodes have release 2. No request has failed.')

  await figure.focus()
  for (const key of ['x', 'n']) await page.keyboard.press(key)
  await expect.poll(caption, { timeout: 60_000 }).toContain('The rollout is halted')
  for (const key of ['x', 'n', 'e']) await page.keyboard.press(key)
  await expect.poll(() => figure.locator('.traffic-node').last().textContent()).toContain('broken')
})

test('a faulty file crashes all nodes, or only the first if the rollout is checked', {
  tags: 'exhaustive',
}, async () => {
  const { page, figure, caption } = await openFigure('rollout', 'outages')
  await pressFirst(figure, 'Send file 2, with a bug')
  await expect.poll(caption).toContain('5 nodes crash')
  await figure.getByRole('button', { name: 'Send file 3' }).click()
  await expect.poll(caption).toContain('repair a, b, c, d, e')
  for (const name of ['a', 'b', 'c', 'd', 'e']) await figure.getByRole('button', { name: `repair ${name}` }).click()
  await expect.poll(caption, { timeout: 60_000 }).toContain('All nodes have file 3')

  await figure.focus()
  for (const key of ['r', 'l', 'n']) await page.keyboard.press(key)
  await expect.poll(caption, { timeout: 60_000 }).toContain('The rollout is halted: a has file 2')
})
