/** Measures the contrast of a figure's shapes, which axe does only for text. */
import type { Locator } from 'playwright-core'

/** What WCAG requires of a graphic that carries meaning. */
export const GRAPHIC_CONTRAST_MIN = 3

/** Returns the contrast ratio between a shape's fill or stroke, at the shape's opacity, and its figure's background. */
export async function contrastOf(shape: Locator, paint: 'fill' | 'stroke'): Promise<number> {
  const colours = await shape.evaluate((element, property) => {
    const canvas = new OffscreenCanvas(1, 1).getContext('2d', { willReadFrequently: true })
    const figure = element.closest('.figure')
    if (canvas === null || figure === null) throw new Error('the shape is not in a figure, or there is no canvas')
    const paintOver = (colour: string, opacity: number) => {
      canvas.fillStyle = colour
      canvas.globalAlpha = opacity
      canvas.fillRect(0, 0, 1, 1)
      return [...canvas.getImageData(0, 0, 1, 1).data]
    }
    const style = getComputedStyle(element)
    return [paintOver(getComputedStyle(figure).backgroundColor, 1), paintOver(style[property], Number(style.opacity))]
  }, paint)
  const luminances = colours.map(luminanceOf)
  return (Math.max(...luminances) + 0.05) / (Math.min(...luminances) + 0.05)
}

function luminanceOf([red = 0, green = 0, blue = 0]: readonly number[]): number {
  const linear = (byte: number) => (byte <= 10 ? byte / 255 / 12.92 : ((byte / 255 + 0.055) / 1.055) ** 2.4)
  return 0.2126 * linear(red) + 0.7152 * linear(green) + 0.0722 * linear(blue)
}
