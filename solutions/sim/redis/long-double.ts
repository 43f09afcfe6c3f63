/**
 * The arithmetic of `INCRBYFLOAT`. Redis uses C's `long double`, which has a significand of 64 bits on x86-64, and prints 17
 * decimal places. So 0.1 + 0.2 is 0.3, but 1000.1 is 1000.09999999999999998.
 */

const SIGNIFICAND_BITS = 64
const PLACES = 17
/** A number other than 0 must be between these powers of two. */
const [POWER_MIN, POWER_MAX] = [-16_446, 16_384]
const LENGTH_MAX = 5_119
const DECIMAL = /^([+-]?)(?=\.?\d)(\d*)\.?(\d*)(?:e([+-]?\d{1,5}))?$/i
const HEXADECIMAL = /^([+-]?)0x(?=\.?[\da-f])([\da-f]*)\.?([\da-f]*)(?:p([+-]?\d{1,5}))?$/i

/** A number as an exact fraction. The denominator is positive. */
export type LongDouble = readonly [numerator: bigint, denominator: bigint]

/** Returns undefined unless the text is a finite number within the range of the type. */
export function parseLongDouble(text: string): LongDouble | undefined {
  const hexadecimal = HEXADECIMAL.exec(text)
  const [, sign, whole = '', part = '', power = '0'] = hexadecimal ?? DECIMAL.exec(text) ?? []
  if (sign === undefined || text.length > LENGTH_MAX) return undefined
  const digits = BigInt(`${hexadecimal ? '0x' : ''}${whole}${part}`) * (sign === '-' ? -1n : 1n)
  return round(
    hexadecimal
      ? scale([digits, 1n], 2n, Number(power) - 4 * part.length)
      : scale([digits, 1n], 10n, Number(power) - part.length),
  )
}

/** Returns the sum as Redis prints it, or undefined if it overflows. */
export function formatSum(left: LongDouble, right: LongDouble): string | undefined {
  const sum = round([left[0] * right[1] + right[0] * left[1], left[1] * right[1]])
  if (sum === undefined) return undefined
  const units = nearestInteger(scale(sum, 10n, PLACES))
  const digits = String(absolute(units)).padStart(PLACES + 1, '0')
  const part = digits.slice(-PLACES).replace(/0+$/, '')
  return `${units < 0n ? '-' : ''}${digits.slice(0, -PLACES)}${part && `.${part}`}`
}

/** Returns the nearest number that the type can hold, or undefined outside its range. */
function round(value: LongDouble): LongDouble | undefined {
  if (value[0] === 0n) return [0n, 1n]
  const estimate = absolute(value[0]).toString(2).length - value[1].toString(2).length
  const [numerator, denominator] = scale(value, 2n, -estimate)
  const power = absolute(numerator) < denominator ? estimate - 1 : estimate // of the highest bit
  if (power < POWER_MIN || power >= POWER_MAX) return undefined
  const shift = SIGNIFICAND_BITS - 1 - power
  return scale([nearestInteger(scale(value, 2n, shift)), 1n], 2n, -shift)
}

function scale([numerator, denominator]: LongDouble, base: bigint, power: number): LongDouble {
  const factor = base ** BigInt(Math.abs(power))
  return power < 0 ? [numerator, denominator * factor] : [numerator * factor, denominator]
}

/** A tie goes to the even integer. */
function nearestInteger([numerator, denominator]: LongDouble): bigint {
  const [floor, twiceRest] = [absolute(numerator) / denominator, 2n * (absolute(numerator) % denominator)]
  const nearest = twiceRest > denominator || (twiceRest === denominator && floor % 2n === 1n) ? floor + 1n : floor
  return numerator < 0n ? -nearest : nearest
}

function absolute(value: bigint): bigint {
  return value < 0n ? -value : value
}
