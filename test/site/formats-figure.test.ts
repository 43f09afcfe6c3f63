/** Browser tests for the formats figure on the built site: mouse, screen widths, no scripts, and print. */
import { describe, expect, test } from 'vitest'
import { violations } from './axe.ts'
import { builtFigures } from './built-sites.ts'
import { byte, field, openFigure, places, press, readBack, sentence, status, strip } from './formats-reader.ts'
import { inBrowser } from './in-browser.ts'

const book = inBrowser(builtFigures)

describe('the formats figure', () => {
  test('shows one value in three formats, and no buttons, without scripts', { tags: 'exhaustive' }, async () => {
    for (const width of [390, 1280]) {
      const { page } = await book.open({ javaScriptEnabled: false, viewport: { width, height: 900 } })
      await page.goto(`${book.site.address}/formats.html`)
      expect(await sentence(page)).toMatch(/^One value takes 105 bytes as JSON, 30 .*, 35 in Protobuf\. Flip a bit/)
      expect(await page.locator('.formats-cell').count()).toBe(105 + 30 + 35)
      expect(await page.getByRole('button').filter({ visible: true }).count()).toBe(0)
    }
  })

  test('highlights a field’s bytes in all formats on hover', { tags: 'exhaustive' }, async () => {
    const page = await openFigure(book)
    await field(page, 'ttlMs').hover()
    const lit = () =>
      page.locator('.formats-bytes').evaluateAll((strips) =>
        strips.map((each) => {
          const cells = [...each.querySelectorAll('.formats-cell')]
          return cells.filter((cell) => getComputedStyle(cell).backgroundColor !== 'rgba(0, 0, 0, 0)').length
        }),
      )
    await expect.poll(lit).toEqual(['"ttlMs":60000'.length, 4, 4])
    await byte(page, 'Protobuf', 12).hover()
    await expect.poll(lit).toEqual(['"value":"QWRh"'.length, 4, 5])
    expect(await page.locator('.formats-pointed').textContent()).toBe('Protobuf, offset 12, hex 03, in value')
  })

  test('flips a bit of a clicked byte, shows the decoded result, and restores the byte', async () => {
    const page = await openFigure(book)
    await byte(page, 'Compact', 4).click()
    await press(page, 'Flip bit 4, which is 0')
    expect(await sentence(page)).toBe(
      'Accepted, but wrong: key was "user:17" and is "usur:17". Only a checksum would detect this.',
    )
    expect(await readBack(page, 'key')).toBe('≠changed: "usur:17"')
    expect(await status(page, 1)).toBe('accepted, wrong')
    const verdict = page.getByText('accepted, wrong', { exact: true })
    expect(await verdict.evaluate((each) => each.scrollWidth - each.clientWidth), 'the pixels cut off').toBe(0)
    await press(page, 'Restore the bytes')
    expect(await sentence(page)).toContain('One value takes')
    expect(await status(page, 1)).toBe('')
  })

  test('marks where decoding failed', { tags: 'exhaustive' }, async () => {
    const page = await openFigure(book)
    await byte(page, 'JSON', 0).click()
    await press(page, 'Flip bit 0')
    expect(await sentence(page)).toBe('JSON rejects the bytes. Offset 0: expected "{", found "z\\"operation\\"".')
    expect(await page.locator('.formats-cell.is-fault').getAttribute('aria-label')).toContain('rejected here')
    await press(page, 'Restore the bytes')
    await byte(page, 'JSON', 104).click()
    await page.getByRole('textbox', { name: 'two hexadecimal digits' }).fill('20')
    expect(await page.locator('.formats-end.is-fault').count()).toBe(1)
  })

  test('encodes a new value, which discards the byte edits', { tags: 'exhaustive' }, async () => {
    const page = await openFigure(book)
    await byte(page, 'Compact', 4).click()
    await press(page, 'Flip bit 4')
    await field(page, 'tags').fill('')
    expect(await sentence(page)).toContain('95 bytes as JSON, 23 in the compact format, 26 in Protobuf.')
    await page.getByRole('combobox', { name: 'operation' }).selectOption('get')
    expect(await sentence(page)).toContain('24 in Protobuf')
    expect(await page.getByRole('button', { name: 'Restore the bytes' }).isDisabled()).toBe(true)
  })

  test('names the field that doesn’t match the schema', { tags: 'exhaustive' }, async () => {
    const page = await openFigure(book)
    await field(page, 'ttlMs').fill('-1')
    expect(await sentence(page)).toBe(
      'No format can encode this value. ttlMs: expected an integer from 0 to 2^32 - 1, found -1.',
    )
    expect(await field(page, 'ttlMs').getAttribute('aria-invalid')).toBe('true')
    expect(
      await page
        .getByRole('button', { name: /Flip bit/ })
        .first()
        .isDisabled(),
    ).toBe(true)
    await field(page, 'ttlMs').fill('1')
    expect(await sentence(page)).toContain('28 in the compact format')
  })

  test('reports a field that is too long to display, and keeps the previous bytes', {
    tags: 'exhaustive',
  }, async () => {
    const page = await openFigure(book)
    await field(page, 'key').fill('x'.repeat(100))
    expect(await sentence(page)).toContain('123 in the compact format')
    await field(page, 'key').fill('x'.repeat(3_000))
    expect(await sentence(page)).toBe(
      'These bytes encode the previous value: key has 3000 characters, and this figure shows at most 100.',
    )
    expect(await field(page, 'key').getAttribute('aria-invalid')).toBe('true')
    expect(await field(page, 'key').inputValue(), 'the input keeps the typed text').toHaveLength(3_000)
    expect(await page.locator('.formats-cell').count()).toBeLessThan(600)
  })

  test('treats -0 as 0, as the schema does', { tags: 'exhaustive' }, async () => {
    const page = await openFigure(book)
    await field(page, 'session').fill('-0')
    expect(await sentence(page)).toContain('One value takes')
    expect(await readBack(page, 'session')).toBe('0')
  })
})

describe('the layout and accessibility of the formats figure', { tags: 'exhaustive' }, () => {
  test.each([390, 720, 1280])('rejected bytes cause no layout shift, at %i pixels', async (width) => {
    const page = await openFigure(book, { viewport: { width, height: 900 } })
    const before = await places(page)
    const longest = [
      ['JSON', 14, '00'],
      ['Protobuf', 28, 'ff'],
      ['Compact', 22, 'ff'],
      ['JSON', 40, '00'],
    ] as const
    for (const [format, at, digits] of longest) {
      await byte(page, format, at).click()
      await page.getByRole('textbox', { name: 'two hexadecimal digits' }).fill(digits)
      expect(await sentence(page)).toContain('rejects')
      expect(await places(page)).toEqual(before)
    }
    await field(page, 'session').fill('2^53')
    expect(await places(page)).toEqual(before)
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(width)
  })

  test('the figure and all bit buttons fit a width of 320 pixels', async () => {
    const page = await openFigure(book, { viewport: { width: 320, height: 800 } })
    await byte(page, 'Compact', 4).click()
    await page.getByRole('button', { name: 'Flip bit 4' }).click()
    const rights = await page
      .locator('.formats-editor button, .formats-size em')
      .evaluateAll((all) => all.map((each) => each.getBoundingClientRect().right))
    expect(Math.max(...rights)).toBeLessThan(320 - 20)
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(320)
  })

  test('a byte and its bits fit in one window at 200 % zoom', async () => {
    const page = await openFigure(book, { viewport: { width: 640, height: 450 } })
    const top = (selector: string) =>
      page
        .locator(selector)
        .first()
        .evaluate((each) => each.getBoundingClientRect().top)
    expect((await top('.formats-bits')) - (await top('.formats-cell'))).toBeLessThan(400)
  })

  test.each(['light', 'dark'] as const)('axe reports no violations in %s', async (colorScheme) => {
    const page = await openFigure(book, { colorScheme })
    expect(await violations(page, { within: '.figure' })).toEqual([])
    await byte(page, 'Compact', 4).click()
    await page.keyboard.press('4')
    expect(await violations(page, { within: '.figure' }), 'a byte decodes to a wrong value').toEqual([])
    await byte(page, 'JSON', 14).click()
    await page.keyboard.press('4')
    expect(await violations(page, { within: '.figure' }), 'a byte is rejected').toEqual([])
    await field(page, 'ttlMs').fill('-1')
    expect(await violations(page, { within: '.figure' }), 'the value is outside its schema').toEqual([])
  })

  test.each(['light', 'dark'] as const)('highlighted bytes have enough contrast in %s', async (colorScheme) => {
    const page = await openFigure(book, { colorScheme })
    for (const name of ['operation', 'key', 'value', 'ttlMs', 'tags', 'session']) {
      await page.locator('.formats-form .formats-name').filter({ hasText: name }).hover()
      expect(
        await violations(page, { within: '.figure', rules: ['color-contrast'] }),
        `${name} is highlighted`,
      ).toEqual([])
    }
  })

  test('the print view shows the value and its bytes, and no controls', async () => {
    const page = await openFigure(book)
    await page.emulateMedia({ media: 'print' })
    expect(await strip(page, 'Protobuf').isVisible()).toBe(true)
    expect(await page.locator('.formats-form').isVisible()).toBe(true)
    expect(await page.locator('.formats-editor').isVisible()).toBe(false)
  })
})
